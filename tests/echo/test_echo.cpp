#include "tests/testing/catch.hpp"
#include "tests/testing/errors.hpp"
#include "tests/testing/programs.hpp"

using namespace glomers;

TEST_CASE("the binary prints its help and answers init") {
  check_startup("echo");
}

TEST_CASE("echo replies with the value that it receives") {
  SingleNode echo("echo/echo");
  for (const Json& value : {Json("hello"), Json(1), Json(), Json({{"a", {1, 2.5}}})})
    CHECK(echo.request({{"type", "echo"}, {"echo", value}}) ==
          Json({{"type", "echo_ok"}, {"echo", value}, {"in_reply_to", 1}}));
  CHECK(error_code(echo.request({{"type", "echo"}})) == ErrorCode::malformed_request);
}

#include "tests/catch.hpp"
#include "tests/errors.hpp"
#include "tests/programs/single_node.hpp"

using namespace glomers;

TEST_CASE("echo replies with the value that it receives") {
  SingleNode echo("echo/echo");
  for (const Json& value : {Json("hello"), Json(1), Json(), Json({{"a", {1, 2.5}}})})
    CHECK(echo.request({{"type", "echo"}, {"echo", value}}) ==
          Json({{"type", "echo_ok"}, {"echo", value}, {"in_reply_to", 1}}));
  CHECK(error_code(echo.request({{"type", "echo"}})) == ErrorCode::malformed_request);
}

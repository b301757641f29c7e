#include "glomers/testing.hpp"
#include "tests/catch.hpp"
#include "tests/errors.hpp"
#include "tests/test_cluster.hpp"

using namespace glomers;

TEST_CASE("echo replies with the value that it receives") {
  TestNode t(solution("echo"));
  t.init("n0", {"n0"});
  for (const Json& value : {Json("hello"), Json(1), Json(), Json({{"a", {1, 2.5}}})})
    CHECK(t.request({{"type", "echo"}, {"echo", value}}) ==
          Json({{"type", "echo_ok"}, {"echo", value}}));
  CHECK(error_code(t.request({{"type", "echo"}})) == ErrorCode::malformed_request);
}

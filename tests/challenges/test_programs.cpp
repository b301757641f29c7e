// What the solutions' main() functions do. The other tests link their handlers.

#include "tests/catch.hpp"
#include "tests/common/process.hpp"
#include "tests/eddy/check/text.hpp"
#include "tests/errors.hpp"

using namespace glomers;
using eddy::contains;

TEST_CASE("echo replies with the value that it receives") {
  Process echo({BUILD "/echo/echo"});
  const auto request = [&](Json body) {
    body["msg_id"] = 1;
    echo.write(to_line({"c1", "n0", body}) + '\n');
    return parse_message(echo.read_line()).body;
  };
  request({{"type", "init"}, {"node_id", "n0"}, {"node_ids", {"n0"}}});
  for (const Json& value : {Json("hello"), Json(1), Json(), Json({{"a", {1, 2.5}}})})
    CHECK(request({{"type", "echo"}, {"echo", value}}) ==
          Json({{"type", "echo_ok"}, {"echo", value}, {"in_reply_to", 1}}));
  CHECK(error_code(request({{"type", "echo"}})) == ErrorCode::malformed_request);
}

TEST_CASE("each solution has a --help") {
  for (const std::string name :
       {"echo", "unique_ids", "broadcast", "g_counter", "kafka_log", "txn_rw_register"}) {
    Process program({BUILD "/" + name + '/' + name, "--help"});
    CHECK(program.read_line() == "Usage: " + name + " [options]");
    CHECK(program.wait() == 0);
  }
}

TEST_CASE("the solutions explain the options that they refuse") {
  Process kafka({BUILD "/kafka_log/kafka_log", "--acks", "some"});
  CHECK(kafka.wait() == 254);
  CHECK(contains(kafka.read_errors(), "stored or local"));

  Process broadcast({BUILD "/broadcast/broadcast", "--within-ms", "0"});
  CHECK(broadcast.wait() == 254);
  CHECK(contains(broadcast.read_errors(), "from 1 to 60000"));
}

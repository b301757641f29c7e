// What the solutions' main() functions do. The other tests link their handlers.

#include "tests/catch.hpp"
#include "tests/common/process.hpp"
#include "tests/errors.hpp"

using namespace glomers;

namespace {

/// A program that runs as the only node.
struct SingleNode : Process {
  explicit SingleNode(const std::string& program, std::vector<std::string> arguments = {})
      : Process((arguments.insert(arguments.begin(), BUILD "/" + program), arguments)) {
    REQUIRE(request({{"type", "init"}, {"node_id", "n0"}, {"node_ids", {"n0"}}}).at("type") ==
            "init_ok");
  }

  /// Returns the body of the next message that the node sends.
  Json request(Json body) {
    body["msg_id"] = 1;
    write(to_line({"c1", "n0", body}) + '\n');
    return parse_message(read_line()).body;
  }
};

}  // namespace

TEST_CASE("echo replies with the value that it receives") {
  SingleNode echo("echo/echo");
  for (const Json& value : {Json("hello"), Json(1), Json(), Json({{"a", {1, 2.5}}})})
    CHECK(echo.request({{"type", "echo"}, {"echo", value}}) ==
          Json({{"type", "echo_ok"}, {"echo", value}, {"in_reply_to", 1}}));
  CHECK(error_code(echo.request({{"type", "echo"}})) == ErrorCode::malformed_request);
}

TEST_CASE("each solution has a --help") {
  for (const std::string name :
       {"echo", "unique_ids", "broadcast", "g_counter", "kafka_log", "txn_rw_register"}) {
    Process program({BUILD "/" + name + '/' + name, "--help"});
    CHECK(program.read_line() == "Usage: " + name + " [options]");
    CHECK(program.wait() == 0);
  }
}

TEST_CASE("the stray words of Fly.io's command for 6c are logged, but a misspelt option is fatal") {
  for (const std::string program :
       {"txn_rw_register/txn_rw_register", "txn_rw_register/simple_txn_rw_register"}) {
    SingleNode node(program, {"\u2013-nemesis", "partition"});
    node.close_input();
    CHECK(node.wait() == 0);
    CHECK_THAT(node.read_errors(), ContainsSubstring("ignored the argument 'partition'"));
    CHECK(Process({BUILD "/" + program, "--durabel"}).wait() == 254);
  }
}

TEST_CASE("the solutions explain the options that they refuse") {
  Process kafka({BUILD "/kafka_log/kafka_log", "--acks", "some"});
  CHECK(kafka.wait() == 254);
  CHECK_THAT(kafka.read_errors(), ContainsSubstring("stored or local"));

  Process broadcast({BUILD "/broadcast/broadcast", "--within-ms", "0"});
  CHECK(broadcast.wait() == 254);
  CHECK_THAT(broadcast.read_errors(), ContainsSubstring("from 1 to 60000"));
}

TEST_CASE("the simple solutions refuse malformed requests") {
  const std::pair<std::string, const char*> requests[] = {
      {"broadcast", R"({"type": "broadcast"})"},
      {"g_counter", R"({"type": "add", "delta": -1})"},
      {"g_counter", R"({"type": "add", "delta": 0.5})"},
      {"kafka_log", R"({"type": "send", "key": 1, "msg": 1})"},
      {"kafka_log", R"({"type": "poll", "offsets": {"k": -1}})"},
      {"kafka_log", R"({"type": "commit_offsets", "offsets": {"k": "1"}})"},
      {"kafka_log", R"({"type": "list_committed_offsets", "keys": "k"})"},
      {"txn_rw_register", R"({"type": "txn", "txn": [["w", 1]]})"},
      {"txn_rw_register", R"({"type": "txn", "txn": [["append", 1, 2]]})"}};
  for (const auto& [challenge, body] : requests) {
    INFO(body);
    SingleNode node(challenge + "/simple_" + challenge);
    CHECK(error_code(node.request(Json::parse(body))) == ErrorCode::malformed_request);
  }
}

TEST_CASE("the simple broadcast keeps -1 and 2^64 - 1 apart") {
  SingleNode node("broadcast/simple_broadcast");
  for (const Json& value : {Json(-1), Json(UINT64_MAX)})
    node.request({{"type", "broadcast"}, {"message", value}});
  CHECK(node.request({{"type", "read"}}).at("messages").size() == 2);
}

// What the solutions' main() functions do. The other tests link their handlers.

#include "glomers/lockstep.hpp"
#include "glomers/node.hpp"
#include "tests/catch.hpp"
#include "tests/errors.hpp"
#include "tests/programs/single_node.hpp"

using namespace glomers;

namespace {

constexpr const char* challenges[] = {"echo",      "unique_ids", "broadcast",
                                      "g_counter", "kafka_log",  "txn_rw_register"};

/// A simple solution that runs in lockstep, as n0 of two nodes.
struct SimpleNode : Process {
  explicit SimpleNode(const std::string& challenge)
      : Process({"/usr/bin/env", lockstep::variable + std::string("=1"),
                 BUILD "/" + challenge + "/simple_" + challenge}) {
    write("1 0\n");
    REQUIRE(read_line() == "\x1eready ");
    deliver("c0", {{"type", "init"}, {"node_id", "n0"}, {"node_ids", {"n0", "n1"}}});
  }

  // These return the body of the last message that the node sends in the step, or null.

  Json deliver(const std::string& src, Json body) {
    body["msg_id"] = 1;
    return step(' ' + std::to_string(now.count()) + ' ' + to_line({src, "n0", body}));
  }

  Json answer(const Json& request, Json body) {
    body["in_reply_to"] = request.at("msg_id");
    return deliver("service", body);
  }

  Json advance(Time span) {
    now += span;
    return step("");
  }

  Json step(const std::string& rest) {
    write(std::to_string(now.count()) + rest + '\n');
    Json last;
    for (std::string line; (line = read_line()).at(0) != lockstep::mark;)
      last = parse_message(line).body;
    return last;
  }

  Time now{0};
};

}  // namespace

TEST_CASE("each solution answers init, even without a final newline") {
  const Json init = {{"type", "init"}, {"msg_id", 1}, {"node_id", "n0"}, {"node_ids", {"n0"}}};
  for (const std::string name : challenges) {
    Process program({BUILD "/" + name + '/' + name});
    program.write(to_line({"c0", "n0", init}));
    program.close_input();
    CHECK_THAT(program.read_line(), ContainsSubstring("init_ok"));
  }
}

TEST_CASE("each solution has a --help") {
  for (const std::string name : challenges) {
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
    CHECK(Process({BUILD "/" + program, "--hepl"}).wait() == 254);
  }
}

TEST_CASE("the solutions explain the options that they refuse") {
  Process kafka({BUILD "/kafka_log/kafka_log", "--linger-ms", "-1"});
  CHECK(kafka.wait() == 254);
  CHECK_THAT(kafka.read_errors(), ContainsSubstring("from 0 to 500"));

  Process broadcast({BUILD "/broadcast/broadcast", "--interval-ms", "0"});
  CHECK(broadcast.wait() == 254);
  CHECK_THAT(broadcast.read_errors(), ContainsSubstring("from 1 to 60000"));
}

TEST_CASE("the simple solutions refuse malformed requests") {
  const std::pair<std::string, const char*> requests[] = {
      {"broadcast", R"({"type": "broadcast"})"},
      {"broadcast", R"({"type": "broadcast", "message": "1"})"},
      {"broadcast", R"({"type": "broadcast", "message": 18446744073709551615})"},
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

TEST_CASE("the simple solutions refuse their internal messages from a client") {
  for (const auto& [challenge, type] : {std::pair("broadcast", "gossip"),
                                        {"broadcast", "ack"},
                                        {"g_counter", "gossip"},
                                        {"txn_rw_register", "replicate"}})
    CHECK(error_code(SimpleNode(challenge).deliver("c1", {{"type", type}})) ==
          ErrorCode::not_supported);
}

TEST_CASE("the simple broadcast stops resending, however late the acknowledgement is") {
  SimpleNode sender("broadcast"), receiver("broadcast");
  sender.deliver("c1", {{"type", "broadcast"}, {"message", 7}});
  const Json ack = receiver.deliver("n1", sender.advance(1s));
  CHECK(sender.advance(60s).at("type") == "gossip");
  sender.deliver("n1", ack);
  CHECK(sender.advance(1s).is_null());
}

TEST_CASE("the simple counter finds its sum in seq-kv, at its first read and on a timer") {
  SimpleNode node("g_counter");
  const Json fetch = node.deliver("c1", {{"type", "read"}});
  CHECK(node.answer(fetch, {{"type", "read_ok"}, {"value", 5}}).at("value") == 5);
  node.answer(node.advance(1s), {{"type", "read_ok"}, {"value", 6}});
  CHECK(node.deliver("c1", {{"type", "read"}}).at("value") == 6);
}

TEST_CASE("the simple log retries a send only while its client waits") {
  SimpleNode node("kafka_log");
  Json next = node.deliver("c1", {{"type", "send"}, {"key", "k"}, {"msg", 1}});
  while (!next.is_null() && node.now < 10s) {
    const Json cas = node.answer(next, {{"type", "read_ok"}, {"value", {0}}});
    node.answer(cas, error_body(ErrorCode::precondition_failed));
    next = node.advance(100ms);
  }
  CHECK(node.now == default_reply_limit);
}

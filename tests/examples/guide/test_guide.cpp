#include "glomers/kv_models.hpp"
#include "glomers/testing.hpp"
#include "tests/examples/guide/election.hpp"
#include "tests/examples/guide/requests.hpp"
#include "tests/testing/catch.hpp"
#include "tests/testing/errors.hpp"
#include "tests/testing/programs.hpp"

using namespace glomers;

TEST_CASE("the phone book stores as many names as its option allows") {
  SingleNode node("tests/examples/guide_phone_book", {"--capacity", "1"});
  const auto enter = [&](const std::string& name, const Json& numbers) {
    return error_code(node.request({{"type", "enter"}, {"name", name}, {"numbers", numbers}}));
  };
  const Json look_up = {{"type", "look_up"}, {"name", "Ada"}};
  CHECK(error_code(node.request(look_up)) == ErrorCode::key_does_not_exist);
  CHECK(!enter("Ada", {1, 2}));
  CHECK(!enter("Ada", {3, 4}));
  CHECK(enter("Ada", 5) == ErrorCode::malformed_request);
  CHECK(enter("Bob", {6, 7}) == ErrorCode::abort);
  CHECK(node.request(look_up).at("numbers") == Json({3, 4}));
}

TEST_CASE("a forwarded request gets the other node's reply, its definite error, or a timeout") {
  TestCluster c(2, [](Node& node) {
    node.on("negate", [&node](const Message& request) {
      if (node.id() != "n0") return forward_to("n0", node, request);
      node.reply(request, {{"type", "negate_ok"}, {"n", -read_field<int>(request.body, "n")}});
    });
  });
  const Json negate = {{"type", "negate"}, {"n", 7}};
  CHECK(c.request("n1", negate) == Json({{"type", "negate_ok"}, {"n", -7}}));
  CHECK(error_code(c.request("n1", {{"type", "negate"}})) == ErrorCode::malformed_request);
  c.pause("n0");
  CHECK(error_code(c.request("n1", negate)) == ErrorCode::timeout);
  c.resume("n0");  // its late reply arrives during the next request
  CHECK(c.request("n1", {{"type", "negate"}, {"n", 8}}).at("n") == -8);
}

TEST_CASE("a roll call names the nodes that do not answer") {
  TestCluster c(3, install_roll_call);
  CHECK(c.request("n0", {{"type", "roll_call"}}).at("absent") == Json::array());
  c.kill("n2");
  CHECK(c.request("n0", {{"type", "roll_call"}}).at("absent") == Json::array({"n2"}));
}

TEST_CASE("a roll call counts a late reply, but not a refusal or a reply to an earlier roll call") {
  const Json roll_call = {{"type", "roll_call"}}, ping_ok = {{"type", "ping_ok"}};
  TestNode t(install_roll_call);
  t.init("n0", {"n0", "n1", "n2"});
  t.ask(roll_call);
  t.advance(1min);
  const Message earlier_ping = t.take_sent_to("n2").at(0);
  t.take_sent_to("n1");

  const auto id = t.ask(roll_call);
  t.advance(1s);  // each peer now has a ping and its retry
  t.reply(t.take_sent_to("n1").at(0), ping_ok);
  t.reply(earlier_ping, ping_ok);
  t.reply(t.take_sent_to("n2").at(1), error_body(ErrorCode::temporarily_unavailable));
  CHECK(t.reply_to(id).at("absent") == Json::array({"n2"}));
}

TEST_CASE("a notice is resent until it has crossed a partition, and no longer") {
  std::set<std::string> notices;
  TestCluster c(2, [&](Node& node) { install_notices(node, notices); });
  c.request("n0", {{"type", "announce"}, {"text", "breakfast"}});
  c.run_for(1s);
  c.isolate("n0");
  for (const char* text : {"lunch", "tea"}) c.request("n0", {{"type", "announce"}, {"text", text}});
  c.run_for(1min);
  CHECK(notices.size() == 1);
  c.heal();
  c.run_for(3s);
  CHECK(notices == std::set<std::string>{"breakfast", "lunch", "tea"});
  CHECK_THAT(c.log(), ContainsSubstring("n1 has acknowledged lunch"));
  const auto messages = c.message_count();
  c.run_for(1min);
  CHECK(c.message_count() == messages);
}

TEST_CASE("a notice is resent despite a refusal, or a late acknowledgement of another notice") {
  std::set<std::string> notices;
  TestNode t([&](Node& node) { install_notices(node, notices); });
  t.init("n0", {"n0", "n1"});
  for (const char* text : {"lunch", "tea"}) t.ask({{"type", "announce"}, {"text", text}});
  t.advance(1s);
  const std::vector<Message> attempts = t.take_sent_to("n1");
  const Message& first_lunch = attempts.front();
  const Message& last_tea = attempts.back();

  t.reply(first_lunch, {{"type", "notice_ok"}});
  t.reply(last_tea, error_body(ErrorCode::temporarily_unavailable));
  t.advance(1min);
  CHECK(t.take_sent_to("n1").at(0).body.at("text") == "tea");
}

TEST_CASE("each side of a partition finds a leader") {
  TestCluster c(4, install<Election>());
  c.split({"n0", "n1"});
  c.run_for(10s);
  CHECK(c.object<Election>("n0").is_leader() != c.object<Election>("n1").is_leader());
  CHECK(c.object<Election>("n2").is_leader() != c.object<Election>("n3").is_leader());
  CHECK(c.log().find("taking over") != std::string::npos);
}

TEST_CASE("a snapshot replaces the sum of a counter that has fallen behind") {
  // The processes share only lin-kv, like the leaders on two sides of a partition.
  SingleNode idle("tests/examples/guide_log_counter"), busy("tests/examples/guide_log_counter");
  const TestNode::Service kv = lin_kv_model();
  const auto request = [&](SingleNode& node, const Json& body) {
    Json sent = node.request(body);
    while (!sent.contains("in_reply_to")) {
      Json reply = kv({"n0", "lin-kv", sent}).value();
      reply["in_reply_to"] = sent.at("msg_id");
      node.write(to_line({"lin-kv", "n0", reply}) + '\n');
      sent = parse_message(node.read_line()).body;
    }
    return sent;
  };
  request(idle, {{"type", "add"}, {"delta", 7}});
  for (int i = 0; i < 500; ++i) request(busy, {{"type", "add"}, {"delta", 1}});
  CHECK(request(idle, {{"type", "read"}}).at("value") == 507);
}

TEST_CASE("an element added to the grow-only set can be read on both nodes") {
  Process n0({BUILD "/tests/examples/g_set"}), n1({BUILD "/tests/examples/g_set"});
  const auto node = [&](const std::string& id) -> Process& { return id == "n0" ? n0 : n1; };
  // Sends a request and returns the reply. Until the reply arrives, relays the node's other
  // messages to its peer.
  const auto request = [&](const std::string& id, Json body) {
    body["msg_id"] = 1;
    node(id).write(to_line({"c1", id, body}) + '\n');
    while (true) {
      const Message message = parse_message(node(id).read_line());
      if (message.dest == "c1") return message.body;
      node(message.dest).write(to_line(message) + '\n');
    }
  };
  const auto read = [&](const std::string& id) {
    return request(id, {{"type", "read"}}).at("value");
  };
  for (const std::string id : {"n0", "n1"})
    request(id, {{"type", "init"}, {"node_id", id}, {"node_ids", {"n0", "n1"}}});
  CHECK(request("n0", {{"type", "add"}, {"element", 7}}).at("type") == "add_ok");
  for (int attempt = 0; attempt < 100 && read("n1").empty(); ++attempt) {
    n0.has_output(100);
    REQUIRE(read("n0") == Json::array({7}));
  }
  CHECK(read("n1") == Json::array({7}));
}

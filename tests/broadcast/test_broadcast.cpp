#include "broadcast/broadcast.hpp"
#include "glomers/testing.hpp"
#include "tests/testing/catch.hpp"
#include "tests/testing/errors.hpp"

using namespace glomers;

namespace {

Json broadcast(const Json& value) {
  return {{"type", "broadcast"}, {"message", value}};
}

Json read(TestCluster& c, const std::string& id) {
  Json values = c.request(id, {{"type", "read"}}).at("messages");
  std::sort(values.begin(), values.end());
  return values;
}

}  // namespace

TEST_CASE("a value is acknowledged and can be read") {
  TestNode t(install<Broadcast>());
  t.init("n0", {"n0", "n1"});
  CHECK(t.request({{"type", "topology"}, {"topology", {{"n0", {"n1"}}}}}) ==
        Json({{"type", "topology_ok"}}));
  CHECK(t.request({{"type", "read"}}) == Json({{"type", "read_ok"}, {"messages", Json::array()}}));
  for (const Json& value : {Json(1), Json("1"), Json({1, nullptr}), Json(1)})
    CHECK(t.request(broadcast(value)) == Json({{"type", "broadcast_ok"}}));
  CHECK(t.request({{"type", "read"}}).at("messages") == Json({1, "1", {1, nullptr}}));
  CHECK(error_code(t.request({{"type", "broadcast"}})) == ErrorCode::malformed_request);
  CHECK(t.request({{"type", "read"}}).at("messages").size() == 3);
}

TEST_CASE("2^64 - 1 and -1 are different values") {
  TestCluster c(2, install<Broadcast>());
  for (const Json& value : {Json(-1), Json(UINT64_MAX), Json({-1}), Json({UINT64_MAX})})
    c.request("n0", broadcast(value));
  c.run_for(2s);
  CHECK(to_text(c.request("n1", {{"type", "read"}}).at("messages")) ==
        "[-1,18446744073709551615,[-1],[18446744073709551615]]");
}

TEST_CASE("other nodes can read every value that a node accepts, however deeply it is nested") {
  TestNode t(install<Broadcast>());
  t.init("n0", {"n0", "n1"});
  Json value = 1;
  while (error_code(t.request(broadcast(value))) != ErrorCode::malformed_request)
    value = Json::array({value});
  t.advance(1s);
  const std::vector<Message> messages = t.take_sent_to("n1");
  REQUIRE(!messages.empty());
  for (const Message& message : messages) CHECK_NOTHROW(parse_message(to_line(message)));
}

TEST_CASE("values reach the other side of a partition once it heals") {
  TestCluster c(5, install<Broadcast>());
  for (const std::string a : {"n0", "n1"})
    for (const std::string b : {"n2", "n3", "n4"}) c.cut(a, b);
  c.request("n1", broadcast(1));
  c.request("n4", broadcast(2));
  c.request("n4", broadcast(1));
  c.run_for(5s);
  CHECK(read(c, "n0") == Json({1}));
  CHECK(read(c, "n2") == Json({1, 2}));
  c.heal();
  c.run_for(3s);
  for (const std::string& id : c.ids()) CHECK(read(c, id) == Json({1, 2}));
}

TEST_CASE("a longer interval results in fewer messages") {
  const auto messages = [](Time interval) {
    TestCluster c(5, install<Broadcast>(interval));
    for (int i = 0; i < 500; ++i) {
      c.request(c.ids()[static_cast<std::size_t>(i) % 5], broadcast(i));
      c.run_for(10ms);
    }
    return c.message_count();
  };
  CHECK(messages(1300ms) * 2 < messages(250ms));
}

TEST_CASE("one lost heartbeat does not depose a healthy hub") {
  const Time interval = GENERATE(120ms, 250ms, 300ms, 1300ms);
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    INFO("interval " << to_ms(interval) << " ms, seed " << seed);
    Random random(seed);
    TestCluster c(3, install<Broadcast>(interval), seed);
    // Only n1 appends, so the hub sends it no entries. Every fourth message to n1 is lost.
    int messages = 0;
    c.set_latency([&](const Message& message) -> Time {
      return message.dest == "n1" && ++messages % 4 == 0 ? never / 2 : 10ms;
    });
    int value = 0;
    while (messages < 20) {
      c.request("n1", broadcast(value++));
      c.run_for(random.between(0s, 2 * interval));
    }
    CHECK_THAT(c.log(), !ContainsSubstring("suspects"));
  }
}

TEST_CASE("a node answers every request immediately, even if it is cut off") {
  TestCluster c(3, install<Broadcast>());
  c.isolate("n1");
  CHECK(c.reply_to(c.ask("n1", broadcast(1))) == Json({{"type", "broadcast_ok"}}));
  CHECK(c.reply_to(c.ask("n1", {{"type", "read"}})).at("messages") == Json({1}));
}

TEST_CASE("a value on a running node reaches every connected node, including restarted nodes") {
  TestCluster c(4, install<Broadcast>());
  c.request("n0", broadcast(1));
  c.run_for(30s);
  c.cut("n0", "n2");
  c.cut("n0", "n3");
  c.cut("n1", "n2");
  c.make_flaky(20ms, GENERATE(0.0, 0.1));
  c.restart("n2");
  c.restart("n3");
  c.request("n2", broadcast(2));  // so n2 has its own value when it catches up, while n3 is empty
  c.run_for(60s);
  for (const std::string& id : c.ids()) CHECK(read(c, id) == Json({1, 2}));
}

TEST_CASE("once all nodes have all values, the cluster becomes quiescent") {
  TestCluster c(3, install<Broadcast>());
  c.request("n1", broadcast(1));
  c.run_for(5s);
  const auto messages = c.message_count();
  c.request("n2", broadcast(1));
  c.run_for(10min);
  CHECK(c.message_count() == messages);
}

TEST_CASE("an acknowledged value is lost if every node that has it crashes") {
  TestCluster c(2, install<Broadcast>());
  c.request("n1", broadcast(1));
  c.run_for(5s);
  c.isolate("n1");
  c.request("n1", broadcast(2));
  c.run_for(5s);
  c.restart("n1");
  c.heal();
  c.run_for(10s);
  for (const std::string& id : c.ids()) CHECK(read(c, id) == Json({1}));
}

TEST_CASE("a value may be up to 1 MiB in size") {
  TestCluster c(2, install<Broadcast>());
  CHECK(!error_code(c.request("n0", broadcast(std::string((1 << 20) - 100, 'x')))));
  CHECK(error_code(c.request("n0", broadcast(std::string(1 << 20, 'x')))) ==
        ErrorCode::malformed_request);
  c.run_for(1s);
  CHECK(read(c, "n1").size() == 1);
}

#include <algorithm>
#include <cmath>

#include "tests/catch.hpp"
#include "tests/eddy/cluster/tests/test_linked_host.hpp"

namespace eddy {
namespace {

/// A node that replies to `ping`, and sends `tick` every second.
void install(glomers::Node& node) {
  node.on("ping", [&node](const Message& ping) { node.reply(ping, {{"type", "pong"}}); });
  node.on_init([&node] { node.every(1s, [&node] { node.send("n1", {{"type", "tick"}}); }); });
}

struct OneHost {
  explicit OneHost(Latency lateness = {}, const glomers::Install& application = install)
      : host({loop, Random(1), "n0", std::bind_front(&OneHost::record, this), {}, lateness},
             application) {
    host.start();
    deliver({{"type", "init"}, {"msg_id", 1}, {"node_id", "n0"}, {"node_ids", {"n0"}}});
    sent.clear();
  }

  void record(const Message& message) {
    sent.emplace_back(message.body.at("type").get<std::string>(), loop.now());
  }

  void deliver(const glomers::Json& body) { host.deliver({"c1", "n0", body}); }
  void ping() { deliver({{"type", "ping"}, {"msg_id", 2}}); }

  void run_until(Time end) {
    loop.at(end, [this] { loop.stop(); });
    loop.run();
  }

  using Sent = std::vector<std::pair<std::string, Time>>;

  VirtualLoop loop;
  Sent sent;
  LinkedHost host;
};

TEST_CASE("a simulated node replies at once, and its timers run in virtual time") {
  OneHost f;
  f.ping();
  f.run_until(2500ms);
  CHECK(f.sent == OneHost::Sent{{"pong", 0s}, {"tick", 1s}, {"tick", 2s}});
}

TEST_CASE("a timer with a tiny period does not stall virtual time") {
  int calls = 0;
  const auto poll = [&](glomers::Node& node) {
    node.on_init([&] { node.every(Time(1), [&] { ++calls; }); });
  };
  OneHost f({}, poll);
  f.run_until(1s);
  CHECK(calls > 1000);
  CHECK(calls < 2000);
}

TEST_CASE("on a busy machine timers are late, until a message wakes the node") {
  OneHost f({300ms, Latency::Distribution::exponential});
  f.run_until(1300s);
  REQUIRE(!f.sent.empty());
  const Time late =
      f.sent.back().second / static_cast<Time::rep>(f.sent.size()) - 1s;  // it moves the next tick
  CHECK(late > 250ms);
  CHECK(late < 350ms);
  f.sent.clear();
  while (f.sent.empty()) f.run_until(f.loop.now() + 1ms);
  const Time last = f.sent.back().second;
  f.sent.clear();
  f.run_until(last + 1s + 1us);
  f.ping();
  f.run_until(last + 1s + 2us);
  CHECK(f.sent == OneHost::Sent{{"pong", last + 1s + 1us}, {"tick", last + 1s + 1us}});
}

TEST_CASE("a paused node does nothing until it is resumed") {
  OneHost f;
  f.host.pause();
  f.ping();
  f.run_until(2500ms);
  CHECK(f.sent.empty());
  f.host.resume();
  f.run_until(2700ms);
  REQUIRE(!f.sent.empty());
  CHECK(f.sent.front() == std::pair<std::string, Time>("pong", 2500ms));
  CHECK(f.sent.back().first == "tick");
  CHECK(f.sent.back().second == 2500ms);
}

TEST_CASE("a request that waited through a long pause is dropped") {
  OneHost f;
  f.host.pause();
  f.ping();
  f.run_until(4500ms);
  f.host.resume();
  f.run_until(4700ms);
  CHECK(f.sent == OneHost::Sent{{"tick", 4500ms}});
  f.ping();
  CHECK(f.sent.back().first == "pong");
}

TEST_CASE("a node that is started again has lost its state") {
  OneHost f;
  f.host.kill();
  f.ping();
  f.run_until(2500ms);
  CHECK(f.sent.empty());
  f.host.start();
  f.ping();
  f.run_until(5s);
  CHECK(f.sent == OneHost::Sent{{"error", 2500ms}});  // it waits for init
}

TEST_CASE("a restart changes the wall clock by up to ten seconds") {
  std::vector<Time> wall_clocks;
  const auto note_clock = [&](glomers::Node& node) {
    node.on_init([&] { wall_clocks.push_back(node.wall_clock() - node.now()); });
  };
  VirtualLoop loop;
  LinkedHost host({loop, Random(1), "n0", [](const Message&) {}}, note_clock);
  for (int start = 0; start < 20; ++start) {
    host.start();
    const glomers::Json body = {
        {"type", "init"}, {"msg_id", 1}, {"node_id", "n0"}, {"node_ids", {"n0"}}};
    host.deliver({"c1", "n0", body});
    host.kill();
  }
  const Time first = wall_clocks.at(0);
  const auto [earliest, latest] = std::minmax_element(wall_clocks.begin(), wall_clocks.end());
  CHECK(*earliest < first - 5s);
  CHECK(*latest > first + 5s);
  CHECK(*earliest >= first - 10s);
  CHECK(*latest <= first + 10s);
}

TEST_CASE("a skewed clock changes when timers run") {
  OneHost f;
  f.host.set_clock_rate(2);
  f.run_until(1100ms);
  f.host.set_clock_rate(1);
  f.run_until(1950ms);
  REQUIRE(f.sent.size() == 3);
  const double expected_ms[] = {500, 1000, 1900};
  for (std::size_t i = 0; i < 3; ++i)
    CHECK(std::abs(glomers::to_ms(f.sent[i].second) - expected_ms[i]) < 0.001);
}

}  // namespace
}  // namespace eddy

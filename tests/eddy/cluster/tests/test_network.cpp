#include <algorithm>
#include <map>

#include "tests/catch.hpp"
#include "tests/eddy/cluster/network.hpp"

using namespace eddy;

namespace {

/// Three nodes, a service and a client. Records which messages arrive, and when.
struct Ends {
  using Arrivals = std::vector<std::pair<std::string, Time>>;

  explicit Ends(Time latency = 0ms, Network::Delivery delivery = Network::Delivery::ideal,
                Latency lateness = {})
      : network(loop, Random(1),
                {.latency = {latency}, .delivery = delivery, .lateness = lateness}) {
    for (const char* id : {"n0", "n1", "n2"}) add(id, Network::Role::node);
    add("svc", Network::Role::service);
    add("c1", Network::Role::client);
  }

  void add(const std::string& id, Network::Role role) {
    network.add(id, role, [this](const Message& message) {
      arrivals.emplace_back(message.body.at("type").get<std::string>(), loop.now());
    });
  }

  void send(const std::string& src, const std::string& dest, const std::string& type) {
    network.send({src, dest, {{"type", type}}});
  }

  const Arrivals& run() {
    loop.after(10s, [this] { loop.stop(); });
    loop.run();
    return arrivals;
  }

  auto count(const char* type) const {
    return std::count_if(arrivals.begin(), arrivals.end(),
                         [&](const auto& arrival) { return arrival.first == type; });
  }

  VirtualLoop loop;
  Network network;
  Arrivals arrivals;
};

}  // namespace

TEST_CASE("messages between nodes and services have the latency, and those of clients none") {
  Ends ends(100ms);
  ends.send("n0", "n1", "a");
  ends.send("c1", "n2", "b");
  ends.send("n2", "svc", "c");
  CHECK(ends.run() == Ends::Arrivals{{"b", 0ms}, {"a", 100ms}, {"c", 100ms}});
}

TEST_CASE("with head-of-line blocking a receiver waits for the message that it took") {
  for (const auto& [delivery, time] : {std::pair(Network::Delivery::head_of_line, 100ms),
                                       std::pair(Network::Delivery::ideal, 30ms)}) {
    Ends ends(100ms, delivery);
    ends.send("n0", "n1", "slow");
    ends.loop.at(30ms, [&] { ends.send("c1", "n1", "fast"); });
    std::map<std::string, Time> times;
    for (const auto& [type, arrival] : ends.run()) times[type] = arrival;
    CHECK(times["fast"] == time);
  }
}

TEST_CASE("a receiver that wakes up late takes everything that has arrived") {
  Ends ends(100ms, Network::Delivery::head_of_line, {5ms, Latency::Distribution::exponential});
  for (const char* type : {"a", "b"}) ends.send("n0", "n1", type);
  ends.run();
  REQUIRE(ends.arrivals.size() == 2);
  CHECK(ends.arrivals[0].second > 100ms);
  CHECK(ends.arrivals[1].second == ends.arrivals[0].second);
}

TEST_CASE("latencies have the requested mean and distribution") {
  using enum Latency::Distribution;
  for (const auto& [distribution, longest] :
       {std::pair(constant, 100ms), {uniform, 200ms}, {exponential, 2s}}) {
    CAPTURE(distribution);
    const Latency latency = {100ms, distribution};
    Random random(7);
    Time sum{0};
    Time highest{0};
    for (int i = 0; i < 20'000; ++i) {
      const Time drawn = latency.draw(random);
      sum += drawn;
      highest = std::max(highest, drawn);
    }
    CHECK((sum > 20'000 * 97ms && sum < 20'000 * 103ms));
    CHECK((highest > longest * 4 / 10 && highest <= longest));
  }
}

TEST_CASE("a partition stops messages between nodes, in the directions that are cut") {
  Ends ends(100ms);
  ends.network.faults().add_cut({{"n0", "n1"}});
  ends.send("n0", "n1", "cut");
  ends.send("n1", "n0", "other way");
  ends.send("svc", "n1", "service");
  ends.send("c1", "n1", "client");
  ends.run();
  CHECK(ends.arrivals.size() == 3);
  CHECK(ends.count("cut") == 0);
}

TEST_CASE("a link that two partitions cut works when both have ended") {
  Ends ends;
  ends.network.faults().add_cut({{"n0", "n1"}});
  ends.network.faults().add_cut({{"n0", "n1"}, {"n1", "n0"}});
  ends.network.faults().remove_cut({{"n0", "n1"}});
  ends.send("n0", "n1", "lost");
  CHECK(ends.run().empty());
  ends.network.faults().remove_cut({{"n0", "n1"}, {"n1", "n0"}});
  ends.send("n0", "n1", "received");
  CHECK(ends.run().size() == 1);
}

TEST_CASE("messages are lost and duplicated with the requested probability") {
  Ends ends;
  constexpr int count = 4000;
  ends.network.faults().loss = 0.25;
  for (int i = 0; i < count; ++i) ends.send("n0", "n1", "lossy");
  for (int i = 0; i < count; ++i) ends.send("c1", "n1", "client");
  ends.network.faults().loss = 0;
  ends.network.faults().duplicate = 0.25;
  for (int i = 0; i < count; ++i) ends.send("n0", "n1", "doubled");
  for (int i = 0; i < count; ++i) ends.send("n0", "svc", "service");
  ends.run();
  CHECK(ends.count("client") == count);
  CHECK(ends.count("service") == count);
  CHECK(std::abs(ends.count("lossy") - 0.75 * count) < 0.03 * count);
  CHECK(std::abs(ends.count("doubled") - 1.25 * count) < 0.03 * count);
}

TEST_CASE("latency spikes reorder messages") {
  Ends ends(10ms);
  ends.network.faults().reorder = 0.5;
  for (int i = 100; i < 200; ++i) ends.send("n0", "n1", std::to_string(i));
  ends.run();
  CHECK(ends.arrivals.size() == 100);
  CHECK_FALSE(std::is_sorted(ends.arrivals.begin(), ends.arrivals.end()));
}

TEST_CASE("the links of a slow node take ten times as long") {
  Ends ends(10ms);
  ends.network.faults().slow_nodes.insert("n1");
  ends.send("n0", "n1", "slow");
  ends.send("n0", "n2", "fast");
  CHECK(ends.run() == Ends::Arrivals{{"fast", 10ms}, {"slow", 100ms}});
}

TEST_CASE("traffic is counted separately for clients and servers") {
  Ends ends;
  ends.network.faults().add_cut({{"n0", "n1"}});
  ends.send("n0", "n1", "lost");
  ends.send("n0", "n2", "x");
  ends.send("n0", "svc", "x");
  ends.send("c1", "n0", "x");
  ends.run();
  Traffic traffic = ends.network.traffic();
  traffic.operation_count = 2;
  const Json net = traffic.to_json();
  CHECK(net["servers"]["msg-count"] == 3);
  CHECK(net["servers"]["msgs-per-op"] == 1.5);
  CHECK(net["clients"]["msg-count"] == 1);
}

TEST_CASE("a message to a name that never existed is an error, and to one that left is lost") {
  Ends ends;
  CHECK_THROWS_AS(ends.send("n0", "n9", "x"), std::out_of_range);
  ends.network.remove("c1");
  ends.send("n0", "c1", "late");
  CHECK(ends.run().empty());
}

TEST_CASE("an observer sees each message that is sent, received or lost") {
  Ends ends;
  ends.network.faults().add_cut({{"n0", "n1"}});
  using Kind = NetworkEvent::Kind;
  std::vector<std::pair<Kind, std::uint64_t>> seen;
  ends.network.observe([&](const NetworkEvent& e) { seen.emplace_back(e.kind, e.message_id); });
  ends.send("n0", "n1", "x");
  ends.send("n0", "n2", "x");
  ends.run();
  CHECK(seen == std::vector<std::pair<Kind, std::uint64_t>>{
                    {Kind::sent, 0}, {Kind::lost, 0}, {Kind::sent, 1}, {Kind::received, 1}});
}

TEST_CASE("the bytes of bodies between servers are counted") {
  const Json body = parse_json(
      R"({"type":"a\"é\n","":[],"o":{},"l":[-12,0,1.5,true,false,null,123456789012345678901234]})");
  Ends ends;
  ends.network.send({"n0", "n1", body});
  ends.network.send({"n0", "svc", body});
  ends.network.send({"n0", "c1", body});
  Traffic traffic = ends.network.traffic();
  traffic.operation_count = 2;
  CHECK(traffic.to_json()["servers"]["bytes"] == 2 * dump_json(body).size());
  CHECK(traffic.to_json()["servers"]["bytes-per-op"] == dump_json(body).size());
}

TEST_CASE("a stalled link delivers all its messages in order when it recovers") {
  Ends ends(10ms);
  ends.network.stall({{"n0", "n1"}});
  for (const char* type : {"a", "b"}) ends.send("n0", "n1", type);
  ends.send("n1", "n0", "back");
  ends.loop.at(3s, [&] { ends.network.end_stall(); });
  CHECK(ends.run() == Ends::Arrivals{{"back", 10ms}, {"a", 3s}, {"b", 3s}});
}

TEST_CASE("held messages arrive late, some of them when their receiver sends a request") {
  Ends ends(1ms);
  ends.network.faults().hold = 1;
  for (int i = 0; i < 200; ++i) ends.send("n0", "n1", "held");
  ends.network.faults().hold = 0;
  ends.loop.at(1s, [&] { ends.send("n1", "n0", "request"); });
  int with_request = 0;
  for (const auto& [type, time] : ends.run()) {
    REQUIRE(time >= 32ms);
    REQUIRE(time < 6s);
    with_request += time == 1s;
  }
  CHECK(ends.count("held") == 200);
  CHECK(with_request > 40);
}

#include <map>

#include "tests/catch.hpp"
#include "tests/eddy/cluster/nemesis.hpp"
#include "tests/eddy/cluster/tests/test_linked_host.hpp"

using namespace eddy;

namespace {

/// The faults of 300 s in a cluster of five, in which n3 sends heartbeats and the others reply.
std::vector<FaultSpan> targeted_faults(const std::vector<std::string>& faults, Time interval,
                                       Time heartbeat = 100ms) {
  const auto install = [heartbeat](glomers::Node& node) {
    node.on("ping", [&node](const Message& ping) { node.send(ping.src, {{"type", "pong"}}); });
    node.on("pong", [](const Message&) {});
    node.on_init([&node, heartbeat] {
      if (node.id() != "n3") return;
      node.every(heartbeat, [&node] {
        for (const std::string& peer : node.ids())
          if (peer != node.id()) node.send(peer, {{"type", "ping"}});
      });
    });
  };
  VirtualLoop loop;
  Network network(loop, Random(1), {.latency = {1ms}, .delivery = Network::Delivery::ideal});
  Cluster cluster(loop, network, {"n0", "n1", "n2", "n3", "n4"},
                  [&](const std::string& id, NodeHost::OnMessage send) {
                    return std::make_unique<LinkedHost>(
                        SteppedHost::Options{loop, Random(1), id, send}, install);
                  });
  History history;
  const auto record = [&](const std::string& f, const Json& value) {
    Op& op = history.emplace_back();
    op.process = nemesis_process;
    op.time_ns = loop.now().count();
    op.f = f;
    op.value = value;
  };
  TargetedNemesis nemesis({loop, network, cluster, interval, 0.1, 0.1, record}, Random(1));
  network.observe([&](const NetworkEvent& event) { nemesis.observe(event); });
  cluster.start([&] { nemesis.start(faults_named(faults)); });
  loop.at(300s, [&] { loop.stop(); });
  loop.run();
  nemesis.stop();
  const std::vector<FaultSpan> spans = fault_spans(history);
  CHECK(history.size() == 2 * spans.size());  // each fault ends before it begins again
  return spans;
}

}  // namespace

TEST_CASE("targeted kills prefer the busiest node, and many last only milliseconds") {
  const std::vector<FaultSpan> kills = targeted_faults({"kill"}, 1s);
  REQUIRE(kills.size() > 100);
  std::map<std::string, std::size_t> victims;
  std::size_t quick = 0;
  for (const FaultSpan& kill : kills) {
    REQUIRE(kill.has_ended());
    if (kill.value.size() == 1) ++victims[kill.value[0].get<std::string>()];
    quick += Time(kill.ended_ns - kill.began_ns) < 10ms;
  }
  CHECK(victims.size() == 5);
  CHECK(victims["n3"] > kills.size() / 3);
  CHECK(quick > kills.size() / 6);
}

TEST_CASE("a targeted pause ends before clients give up") {
  const std::vector<FaultSpan> pauses = targeted_faults({"pause"}, 8s);
  REQUIRE(pauses.size() > 10);
  for (const FaultSpan& pause : pauses) CHECK(Time(pause.ended_ns - pause.began_ns) <= 3s);
}

TEST_CASE("a node often wakes from a targeted pause into a partition that began during it") {
  const std::vector<FaultSpan> faults = targeted_faults({"partition", "pause"}, 1s);
  std::size_t pauses = 0, cut_off = 0;
  for (std::size_t i = 0; i + 1 < faults.size(); ++i) {
    const FaultSpan &pause = faults[i], &next = faults[i + 1];
    if (pause.spec->name != "pause") continue;
    ++pauses;
    cut_off += next.began_ns < pause.ended_ns && pause.ended_ns < next.ended_ns &&
               Time(next.began_ns - pause.began_ns) <= 256ms;
  }
  CHECK(cut_off > pauses / 2);
}

TEST_CASE("a targeted partition hits a rare message, and a node that replies to it restarts") {
  const std::vector<FaultSpan> faults = targeted_faults({"partition", "kill"}, 1s, 1s);
  std::size_t restarts = 0;
  for (std::size_t i = 0; i + 1 < faults.size(); ++i) {
    const FaultSpan &cut = faults[i], &kill = faults[i + 1];
    restarts += cut.spec->name == "partition" && Time(kill.began_ns - cut.began_ns) < 2ms &&
                Time(kill.ended_ns - kill.began_ns) == 1ms && kill.value[0] != "n3";
  }
  CHECK(restarts > 3);
}

TEST_CASE("what a node sends as it resumes does not begin a targeted pause twice") {
  const std::vector<std::string> faults = {"partition", "one-way", "stall", "duplicate",
                                           "hold",      "pause",   "kill"};
  CHECK(!targeted_faults(faults, 250ms, 400ms).empty());
}

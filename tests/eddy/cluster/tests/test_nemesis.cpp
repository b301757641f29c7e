#include <map>

#include "tests/catch.hpp"
#include "tests/eddy/check/tests/test_script.hpp"
#include "tests/eddy/cluster/nemesis.hpp"
#include "tests/eddy/cluster/tests/test_linked_host.hpp"

using namespace eddy;

namespace {

Strings nodes(int count) {
  Strings ids;
  for (int i = 0; i < count; ++i) ids.push_back("n" + std::to_string(i));
  return ids;
}

bool is_symmetric(const Cut& cut) {
  for (const auto& [from, to] : cut)
    if (cut.count({to, from}) == 0) return false;
  return true;
}

/// For each node, the nodes that it can receive messages from, including itself.
std::vector<std::set<std::string>> views(const Strings& all, const Cut& cut) {
  std::vector<std::set<std::string>> result;
  for (const std::string& node : all) {
    std::set<std::string>& view = result.emplace_back();
    for (const std::string& other : all)
      if (cut.count({other, node}) == 0) view.insert(other);
  }
  return result;
}

/// Injects a fault into a cluster of `count` nodes, and returns the value that the history records.
Json draw_fault(FaultKind kind, int count, Random& random) {
  VirtualLoop loop;
  Network network(loop, Random(1), {});
  Cluster cluster(loop, network, nodes(count),
                  [&](const std::string& node, NodeHost::OnMessage send) {
                    return std::make_unique<LinkedHost>(
                        SteppedHost::Options{loop, Random(1), node, send}, nullptr);
                  });
  Json recorded;
  const auto record = [&](const std::string&, const Json& value) { recorded = value; };
  inject(fault_spec(kind), {loop, network, cluster, 1s, 0, 0, record}, random);
  return recorded;
}

/// Draws partitions until one has this shape.
Cut partition_of(const std::string& shape, int count, Random& random) {
  for (;;) {
    const Json drawn = draw_fault(FaultKind::partition, count, random);
    if (drawn["shape"] == shape) return drawn["cut"].get<Cut>();
  }
}

void run_until(VirtualLoop& loop, Time end) {
  loop.at(end, [&] { loop.stop(); });
  loop.run();
}

}  // namespace

TEST_CASE("partitions split the nodes into two groups of the right size") {
  Random random(1);
  const auto links = [&](const std::string& shape, int count) {
    const Cut cut = partition_of(shape, count, random);
    CHECK(is_symmetric(cut));
    return cut.size();
  };
  CHECK(links("one", 5) == 2 * 1 * 4);
  CHECK(links("majority", 5) == 2 * 2 * 3);
  CHECK(links("majority", 25) == 2 * 12 * 13);
  CHECK(links("minority-third", 3) == 0);
  CHECK(links("minority-third", 6) == 2 * 1 * 5);
  CHECK(links("minority-third", 7) == 2 * 2 * 5);
}

TEST_CASE("in a ring of majorities each node receives from another majority") {
  Random random(1);
  for (const int count : {4, 5, 7, 25}) {
    const std::vector<std::set<std::string>> all =
        views(nodes(count), partition_of("majorities-ring", count, random));
    for (const auto& view : all) {
      CHECK(view.size() >= static_cast<std::size_t>(count / 2 + 1));
      CHECK(view.size() < static_cast<std::size_t>(count));
    }
    const std::set<std::set<std::string>> different(all.begin(), all.end());
    if (count == 5) CHECK(different.size() == 5);
    CHECK(different.size() > 1);
  }
}

TEST_CASE("all shapes of partitions are drawn") {
  Random random(1);
  std::map<std::string, int> shapes;
  std::set<std::string> one_way_shapes;
  for (int i = 0; i < 400; ++i) {
    ++shapes[draw_fault(FaultKind::partition, 5, random)["shape"].get<std::string>()];
    const Json one_way = draw_fault(FaultKind::one_way, 5, random);
    one_way_shapes.insert(one_way["shape"].get<std::string>());
    const Cut cut = one_way["cut"].get<Cut>();
    for (const auto& [from, to] : cut) REQUIRE(cut.count({to, from}) == 0);
  }
  CHECK(shapes.size() == 4);
  for (const auto& [shape, count] : shapes) CHECK(count > 70);
  CHECK(one_way_shapes == std::set<std::string>{"deaf", "link", "mute"});
}

TEST_CASE("pause and kill affect one node, a minority, a majority or all") {
  Random random(1);
  std::map<std::size_t, int> counts;
  std::map<std::string, int> hits;
  for (int i = 0; i < 400; ++i) {
    const Strings targets = draw_fault(FaultKind::kill, 5, random).get<Strings>();
    ++counts[targets.size()];
    for (const std::string& node : targets) ++hits[node];
  }
  CHECK(counts.size() == 4);
  for (const std::size_t count : {1, 2, 3, 5}) CHECK(counts[count] > 70);
  for (const std::string& node : nodes(5)) CHECK(hits[node] > 150);
}

TEST_CASE("the nemesis begins and ends a fault after up to twice the interval") {
  VirtualLoop loop;
  Network network(loop, Random(1), {});
  Cluster cluster(loop, network, {"n0"}, [&](const std::string& id, NodeHost::OnMessage send) {
    return std::make_unique<LinkedHost>(SteppedHost::Options{loop, Random(1), id, send},
                                        [](glomers::Node&) {});
  });
  loop.at(100s, [&] { cluster.start([] {}); });
  std::vector<Time> changes;
  const auto record = [&](const std::string& f, const Json& value) {
    CHECK(f == (changes.size() % 2 == 0 ? "kill" : "start"));
    CHECK(value.is_array() == (f == "kill"));
    if (f == "kill") CHECK(cluster.all_are_up() == value.empty());
    changes.push_back(loop.now());
  };
  Nemesis nemesis({loop, network, cluster, 10s, 0, 0, record}, Random(5));
  nemesis.start({FaultKind::kill});
  run_until(loop, 10'000s);
  CHECK((changes.size() > 900 && changes.size() < 1100));
  CHECK(changes[0] >= 100s);  // not before all nodes are up
  for (std::size_t i = 1; i < changes.size(); ++i) CHECK(changes[i] - changes[i - 1] <= 20s);

  nemesis.on_load_ended();
  const std::size_t count = changes.size();
  run_until(loop, 20'000s);
  CHECK(changes.size() == count);
  nemesis.stop();
  run_until(loop, 20'001s);
  CHECK(cluster.all_are_up());
}

TEST_CASE("a fault lasts from its beginning to its end") {
  const Json cut = {{"cut", Json::array()}};
  const std::vector<FaultSpan> spans = fault_spans(Script()
                                                       .fault("start-partition", "majority")
                                                       .fault("start-partition", cut)  // Maelstrom
                                                       .fault("kill", {"n1"})
                                                       .fault("stop-partition")
                                                       .fault("pause", {"n0"})
                                                       .fault("start")
                                                       .history());
  REQUIRE(spans.size() == 3);
  CHECK(spans[0].spec->name == "partition");
  CHECK(spans[0].began_ns == 1'000'000);
  CHECK(spans[0].ended_ns == 4'000'000);
  CHECK(spans[0].value == cut);
  CHECK(spans[1].ended_ns == 6'000'000);
  CHECK(spans[2].overlaps(1'000'000'000'000, 1'000'000'000'000));  // it never ended
}

TEST_CASE("a fault that changes is a fault after another") {
  const std::vector<FaultSpan> spans = fault_spans(
      Script().fault("kill", {"n0"}).fault("kill", {"n0", "n1"}).fault("start").history());
  REQUIRE(spans.size() == 2);
  CHECK(spans[0].ended_ns == spans[1].began_ns);
  CHECK(spans[0].effect_on("n1") == "");
  CHECK(spans[1].effect_on("n1") == "dead");
  CHECK(spans[1].has_ended());
}

TEST_CASE("the effect of a fault on a node is described") {
  const Json cut = Json::parse(R"({"cut":[["n0","n1"], ["n1","n0"], ["n0","n2"]]})");
  const auto effect = [](const char* fault, const Json& value, const char* node) {
    const History history =
        Script().fault(fault_spec(faults_named({fault})[0]).begin_f, value).history();
    return fault_spans(history).at(0).effect_on(node);
  };
  CHECK(effect("partition", cut, "n0") == "cut off from n1, unable to send to n2");
  CHECK(effect("partition", cut, "n2") == "unable to receive from n0");
  CHECK(effect("partition", cut, "n3") == "");
  CHECK(effect("kill", {"n0", "n2"}, "n2") == "dead");
  CHECK(effect("kill", {"n0", "n2"}, "n1") == "");
  CHECK(effect("slow", {"n1", "n2"}, "n1") == "on slow links");
  CHECK(effect("loss", 0.05, "n0") == "on links that lose messages");
}

#include <algorithm>
#include <stdexcept>

#include "tests/eddy/workloads/tests/test_port.hpp"
#include "tests/eddy/workloads/workload.hpp"

using namespace eddy;

namespace {

bool sets_up(FakePort& port, const std::string& topology, int node_count) {
  WorkloadOptions options;
  options.topology = topology;
  for (int i = 0; i < node_count; ++i) options.nodes.push_back("n" + std::to_string(i));
  std::vector<bool> results;
  send_setup(port, find_workload("broadcast").make(options).setup,
             [&](const auto& error) { results.push_back(!error); });
  REQUIRE(results.size() == 1);
  return results[0];
}

/// The topology that a client sends to its node.
Json topology_of(const std::string& name, int node_count) {
  FakePort port;
  port.reply({{"type", "topology_ok"}});
  CHECK(sets_up(port, name, node_count));
  CHECK(port.requests.at(0)["type"] == "topology");
  return port.requests.at(0)["topology"];
}

}  // namespace

TEST_CASE("every topology is symmetric and has the edges of its shape") {
  const std::map<std::string, std::size_t> edges = {{"line", 24},  {"grid", 40},  {"tree", 24},
                                                    {"tree2", 24}, {"tree3", 24}, {"tree4", 24},
                                                    {"total", 300}};
  for (const auto& [name, expected] : edges) {
    CAPTURE(name);
    const Json topology = topology_of(name, 25);
    std::size_t ends = 0;
    for (const auto& [node, neighbours] : topology.items()) {
      ends += neighbours.size();
      for (const Json& neighbour : neighbours) {
        const Json& back = topology.at(neighbour.get<std::string>());
        CHECK(std::count(back.begin(), back.end(), Json(node)) == 1);
      }
    }
    CHECK(ends == 2 * expected);
  }
}

TEST_CASE("neighbours are in Maelstrom's order") {
  CHECK(topology_of("line", 3)["n1"] == Json({"n0", "n2"}));
  CHECK(topology_of("grid", 9)["n4"] == Json({"n7", "n1", "n5", "n3"}));
  CHECK(topology_of("grid", 5)["n1"] == Json({"n4", "n2", "n0"}));
  CHECK(topology_of("tree", 7)["n1"] == Json({"n0", "n3", "n4"}));
  CHECK(topology_of("tree4", 7)["n1"] == Json({"n0", "n5", "n6"}));
  CHECK(topology_of("total", 1) == Json({{"n0", Json::array()}}));
  CHECK(topology_of("line", 1) == Json::object());
}

TEST_CASE("an unknown topology is refused") {
  CHECK_THROWS_AS(find_workload("broadcast").make({.nodes = {"n0"}, .topology = "ring"}),
                  UsageError);
}

TEST_CASE("set-up fails if the node does not accept the topology") {
  FakePort error;
  error.fail(glomers::ErrorCode::not_supported, "nope");
  CHECK_FALSE(sets_up(error, "grid", 3));
  FakePort other_reply;
  other_reply.reply({{"type", "topology_ok"}, {"n", 1}});
  CHECK_FALSE(sets_up(other_reply, "grid", 3));
}

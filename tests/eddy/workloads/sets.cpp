// The workloads broadcast and g-set.

#include <stdexcept>

#include "tests/eddy/workloads/workload.hpp"

namespace eddy {
namespace {

using Indices = std::vector<std::size_t>;

/// The neighbours of node i in a tree of n nodes that is filled level by level.
Indices neighbours_in_tree(std::size_t i, std::size_t n, std::size_t branches) {
  Indices neighbours;
  if (i > 0) neighbours.push_back((i - 1) / branches);
  for (std::size_t child = i * branches + 1; child <= (i + 1) * branches && child < n; ++child)
    neighbours.push_back(child);
  return neighbours;
}

/// The same in a grid that is nearly square and filled row by row.
Indices neighbours_in_grid(std::size_t i, std::size_t n) {
  std::size_t width = 1;
  while (width * width < n) ++width;
  Indices neighbours;
  if (i + width < n) neighbours.push_back(i + width);
  if (i >= width) neighbours.push_back(i - width);
  if ((i + 1) % width != 0 && i + 1 < n) neighbours.push_back(i + 1);
  if (i % width != 0) neighbours.push_back(i - 1);
  return neighbours;
}

Indices neighbours_in(const std::string& topology, std::size_t i, std::size_t n) {
  if (topology == "grid") return neighbours_in_grid(i, n);
  if (topology == "line") return neighbours_in_tree(i, n, 1);
  if (topology == "tree" || topology == "tree2") return neighbours_in_tree(i, n, 2);
  if (topology == "tree3") return neighbours_in_tree(i, n, 3);
  if (topology == "tree4") return neighbours_in_tree(i, n, 4);
  if (topology != "total") throw std::invalid_argument("unknown topology: " + topology);
  Indices others;
  for (std::size_t j = 0; j < n; ++j)
    if (j != i) others.push_back(j);
  return others;
}

/// The neighbours that Maelstrom suggests: {node: [neighbour, ...], ...}.
Json make_topology(const std::string& topology, const std::vector<std::string>& nodes) {
  Json neighbours = Json::object();
  if (topology == "line" && nodes.size() == 1) return neighbours;  // as in Maelstrom
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    Json& names = neighbours[nodes[i]] = Json::array();
    for (const std::size_t j : neighbours_in(topology, i, nodes.size())) names.push_back(nodes[j]);
  }
  return neighbours;
}

void broadcast_client(const Invocation& invocation, ClientPort& port, Done done) {
  Request request = {{{"type", "broadcast"}, {"message", invocation.value}}, {"broadcast_ok"}};
  if (invocation.f == "read")
    request = {{{"type", "read"}}, {"read_ok", {{"messages", shape::list}}}, OnError::always_fail};
  call(port, invocation, request, done);
}

/// Generates as many reads as writes of the values 0, 1, 2, ...
auto reads_and(const char* write) {
  return [write, value = std::int64_t{0}](int, Random& random) mutable {
    return random.chance(0.5) ? Invocation{"read"} : Invocation{write, value++};
  };
}

Workload make_broadcast(const WorkloadOptions& options) {
  const Json topology = make_topology(options.topology, options.nodes);
  return {.next = reads_and("broadcast"),
          .client = broadcast_client,
          .set_up = {Request{{{"type", "topology"}, {"topology", topology}}, {"topology_ok"}}},
          .next_final = each_thread({{.f = "read", .final = true}})};
}

void g_set_client(const Invocation& invocation, ClientPort& port, Done done) {
  Request request = {
      {{"type", "add"}, {"element", invocation.value}}, {"add_ok"}, OnError::always_info};
  if (invocation.f == "read")
    request = {{{"type", "read"}}, {"read_ok", {{"value", shape::list}}}, OnError::always_info};
  call(port, invocation, request, done);
}

/// Maelstrom does not mark its last reads as final.
Workload make_g_set(const WorkloadOptions&) {
  return {.next = reads_and("add"), .client = g_set_client, .next_final = each_thread({{"read"}})};
}

}  // namespace

WorkloadKind broadcast_kind() {
  return {checker_of("broadcast"), make_broadcast};
}

WorkloadKind g_set_kind() {
  return {checker_of("g-set"), make_g_set};
}

}  // namespace eddy

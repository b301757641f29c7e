// The workloads broadcast and g-set.

#include <set>
#include <stdexcept>

#include "tests/eddy/checkers/checkers.hpp"
#include "tests/eddy/checkers/values.hpp"
#include "tests/eddy/workloads/crash_tolerance.hpp"
#include "tests/eddy/workloads/stale_reads.hpp"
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

/// A value that a node has acknowledged must be in all reads from nodes that have been connected to
/// it for 5 s, or for 2 s if there is no partition.
CheckResult check_value_propagation(const History& history, const WorkloadOptions& options) {
  StaleReads stale(history, options, {.limit = 5s, .limit_without_partition = 2s});
  std::vector<const Op*> acknowledged;
  Interner numbers;
  std::vector<const Op*> last_reads;  // by the number of a value that they returned
  const auto last_read = [&](const Json& value) -> const Op*& {
    const std::size_t number = numbers.number(value);
    if (number == last_reads.size()) last_reads.push_back(nullptr);
    return last_reads[number];
  };
  for_each_ok(history, [&](const Op& begin, const Op& end) {
    if (end.f == "broadcast") acknowledged.push_back(&end);
    if (end.f != "read") return;
    for (const Json& value : end.value) last_read(value) = &end;
    for (const Op* known : acknowledged) {
      if (last_read(known->value) == &end || !stale.is_stale(begin, known->time_ns, known->node))
        continue;
      stale.add(begin,
                Sentence("did not read value {}, which {} had acknowledged at", quote(known->value),
                         mention(*known, known->node)),
                known->time_ns, {{"value", known->value}});
    }
  });
  return stale.result();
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

/// Judges the history with check_set_full(). Throws CheckerError where Maelstrom's checker fails.
CheckResult check_g_set(const History& history, const CheckOptions&) {
  // It sorts the elements, so any two must have an order. 1 and 1.0 have none.
  auto is_less = [](const Json& a, const Json& b) {
    const int order = compare_values(a, b);
    if (order == 0 && !same_value(a, b))
      throw CheckerError("not-comparable", Sentence("{} and {} are different, but equal in order",
                                                    quote(a), quote(b)));
    return order < 0;
  };
  try {
    std::set<Json, decltype(is_less)> elements(is_less);
    for (const Op& op : history) {
      if (op.process == nemesis_process) continue;
      if (op.f != "add" && op.f != "read") throw OpError(op, "it is neither add nor read");
      if (op.f == "add" && op.type == OpType::invoke) elements.insert(op.value);
    }
    return check_set_full(history, "add");
  } catch (const OpError& error) {
    const Op* const op = find_op(history, error.index);
    throw CheckerError(
        "invalid-op", Sentence("{} ended its {} with {}", client_of(*op), op->f, quote(op->value)));
  }
}

}  // namespace

WorkloadKind broadcast_kind() {
  return {.name = "broadcast",
          .make = make_broadcast,
          .check = [](const auto& history,
                      const auto&) { return check_set_full(history, "broadcast"); },
          .recognizes =
              [](const Op& op) {
                return op.f == "broadcast" || (op.f == "read" && op.value.is_array());
              },
          .check_propagation = check_value_propagation,
          .check_final_reads = check_final_elements,
          .page = {{"operations", {{"broadcast", "value"}, {"read", "values"}}},
                   {"plots", Json::array({"stable-latency"})}}};
}

WorkloadKind g_set_kind() {
  return {.name = "g-set",
          .make = make_g_set,
          .check = check_g_set,
          .recognizes =
              [](const Op& op) { return op.f == "add" || (op.f == "read" && op.value.is_array()); },
          .check_final_reads = check_final_elements,
          .page = {{"operations", {{"add", "value"}, {"read", "values"}}},
                   {"plots", Json::array({"stable-latency"})}}};
}

}  // namespace eddy

#include "tests/eddy/check/txn/cycles.hpp"

#include <algorithm>
#include <deque>
#include <map>
#include <unordered_map>
#include <utility>

namespace eddy {
namespace {

/// A node, and whether it was reached by an rw edge. This turns a path without two consecutive rw
/// edges into an ordinary path over states. Only Phenomenon::nonadjacent needs `after_rw`.
struct PathState {
  int node = 0;
  bool after_rw = false;

  int id() const { return 2 * node + (after_rw ? 1 : 0); }
  static PathState of(int id) { return {id / 2, id % 2 == 1}; }
};

/// Whether a path of this class may leave the state by an edge of this type.
bool allows(CycleClass cycle_class, PathState state, EdgeType type) {
  if (type == EdgeType::process) return cycle_class.extra_edges == ExtraEdges::process;
  if (type == EdgeType::realtime) return cycle_class.extra_edges == ExtraEdges::realtime;
  if (type == EdgeType::wr) return cycle_class.phenomenon >= Phenomenon::g1c;
  if (type != EdgeType::rw) return true;
  return cycle_class.phenomenon == Phenomenon::g2 ||
         (cycle_class.phenomenon == Phenomenon::nonadjacent && !state.after_rw);
}

/// Returns the state that the edge leads to.
PathState next_state(CycleClass cycle_class, const Digraph::Edge& edge) {
  const bool is_rw = edge.type == EdgeType::rw || edge.type == EdgeType::auxiliary;
  return {edge.to, is_rw && cycle_class.phenomenon == Phenomenon::nonadjacent};
}

/// Returns the strongly connected component of each state. This is Tarjan's algorithm with an
/// explicit stack, because the recursion could be as deep as the history is long.
std::vector<int> state_components(const Digraph& graph, CycleClass cycle_class) {
  constexpr int none = -1;
  const int state_count = 2 * graph.node_count();
  std::vector<int> index(state_count, none);  // in order of discovery
  std::vector<int> low(state_count, 0);
  std::vector<int> component_of(state_count, none);
  std::vector<int> unassigned;                      // discovered states without a component
  std::vector<std::pair<int, std::size_t>> frames;  // a state, and its next edge
  int next_index = 0;
  int next_component = 0;

  const auto enter = [&](int state) {
    index[state] = low[state] = next_index++;
    unassigned.push_back(state);
    frames.emplace_back(state, 0);
  };
  const auto leave = [&](int state) {
    frames.pop_back();
    if (!frames.empty()) low[frames.back().first] = std::min(low[frames.back().first], low[state]);
    if (low[state] != index[state]) return;
    while (component_of[state] == none) {
      component_of[unassigned.back()] = next_component;
      unassigned.pop_back();
    }
    ++next_component;
  };

  for (int root = 0; root < state_count; ++root) {
    if (index[root] == none) enter(root);
    while (!frames.empty()) {
      const PathState state = PathState::of(frames.back().first);
      const std::vector<Digraph::Edge>& edges = graph.edges(state.node);
      if (frames.back().second == edges.size()) {
        leave(state.id());
        continue;
      }
      const Digraph::Edge& edge = edges[frames.back().second++];
      if (!allows(cycle_class, state, edge.type)) continue;
      const int to = next_state(cycle_class, edge).id();
      if (index[to] == none)
        enter(to);
      else if (component_of[to] == none)
        low[state.id()] = std::min(low[state.id()], index[to]);
    }
  }
  return component_of;
}

/// A path over states may visit a transaction twice. Returns the part between the two visits, which
/// is a cycle of the same class, or else the whole path.
std::vector<Dependency> first_loop(const std::vector<Dependency>& path) {
  std::map<int, std::size_t> left_at;
  for (std::size_t i = 0; i < path.size(); ++i) {
    const auto [first, is_new] = left_at.try_emplace(path[i].from, i);
    if (!is_new)
      return {path.begin() + std::ptrdiff_t(first->second), path.begin() + std::ptrdiff_t(i)};
  }
  return path;
}

/// Returns the shortest cycle through the transaction, which must lie on one. `component_of` is the
/// result of state_components().
std::vector<Dependency> shortest_cycle(const TxnGraph& graph, CycleClass cycle_class,
                                       const std::vector<int>& component_of, int txn) {
  struct Arrival {
    int previous;
    EdgeType type;
  };
  const int start = PathState{txn}.id();
  std::unordered_map<int, Arrival> arrivals;  // by state
  // Breadth-first over transactions: helper nodes add no distance.
  std::deque<int> queue = {start};
  while (!arrivals.contains(start)) {
    const int from = queue.front();
    queue.pop_front();
    for (const Digraph::Edge& edge : graph.digraph.edges(PathState::of(from).node)) {
      if (!allows(cycle_class, PathState::of(from), edge.type)) continue;
      const int to = next_state(cycle_class, edge).id();
      if (component_of[to] != component_of[start]) continue;
      if (!arrivals.try_emplace(to, Arrival{from, edge.type}).second) continue;
      if (graph.is_txn(edge.to))
        queue.push_back(to);
      else
        queue.push_front(to);
    }
  }

  std::vector<Dependency> steps;  // from the last to the first
  int to = txn;
  int state = start;
  do {
    const Arrival& arrival = arrivals.at(state);
    state = arrival.previous;
    const int from = PathState::of(state).node;
    if (!graph.is_txn(from)) continue;
    steps.push_back({from, to, arrival.type});
    to = from;
  } while (state != start);
  std::ranges::reverse(steps);
  return first_loop(steps);
}

/// Returns the shortest cycle through a sample of the transactions.
std::vector<Dependency> sampled_cycle(const TxnGraph& graph, CycleClass cycle_class,
                                      const std::vector<int>& component_of,
                                      const std::vector<int>& txns) {
  constexpr std::size_t max_tries = 16;
  std::vector<Dependency> best;
  const std::size_t stride = std::max<std::size_t>(1, txns.size() / max_tries);
  for (std::size_t i = 0; i < txns.size() && best.size() != 2; i += stride) {
    std::vector<Dependency> cycle = shortest_cycle(graph, cycle_class, component_of, txns[i]);
    if (best.empty() || cycle.size() < best.size()) best = std::move(cycle);
  }
  return best;
}

/// Maps each cyclic component to its transactions, unless it has a known cycle of this class.
auto new_components(const TxnGraph& graph, const std::vector<int>& component_of,
                    const std::vector<Cycle>& known, CycleClass cycle_class) {
  std::vector<int> sizes(component_of.size());
  for (int state = 0; state < 2 * graph.txn_count; ++state) ++sizes[component_of[state]];
  std::map<int, std::vector<int>> components;
  for (int txn = 0; txn < graph.txn_count; ++txn) {
    const int component = component_of[PathState{txn}.id()];
    if (sizes[component] > 1) components[component].push_back(txn);
  }
  for (const Cycle& cycle : known)
    if (cycle.cycle_class.within(cycle_class))
      components.erase(component_of[PathState{cycle.steps[0].from}.id()]);
  return components;
}

}  // namespace

std::vector<int> strong_components(const Digraph& graph, CycleClass cycle_class) {
  const std::vector<int> of_states = state_components(graph, cycle_class);
  std::vector<int> of_nodes;
  for (int node = 0; node < graph.node_count(); ++node)
    of_nodes.push_back(of_states[PathState{node}.id()]);
  return of_nodes;
}

void TxnGraph::begin_txn(int txn, bool is_in_graph) {
  if (last_end < 0) return;
  has_realtime_edges = true;  // even if the transaction is not in the graph, as in Elle
  if (is_in_graph) digraph.add_edge(last_end, txn, EdgeType::realtime);
}

void TxnGraph::end_txn(int txn) {
  const int end = digraph.add_node();
  digraph.add_edge(txn, end, EdgeType::realtime);
  if (last_end >= 0) digraph.add_edge(last_end, end, EdgeType::realtime);
  last_end = end;
}

std::vector<Cycle> find_cycles(const TxnGraph& graph, const std::vector<CycleClass>& classes) {
  std::vector<Cycle> cycles;
  for (const CycleClass cycle_class : classes) {
    const std::vector<int> component_of = state_components(graph.digraph, cycle_class);
    for (const auto& [component, txns] : new_components(graph, component_of, cycles, cycle_class))
      cycles.push_back({cycle_class, sampled_cycle(graph, cycle_class, component_of, txns)});
  }
  for (const CycleClass cycle_class : classes) {
    if (cycle_class.phenomenon != Phenomenon::g1c || graph.self_readers.empty()) continue;
    const std::vector<int> component_of =
        state_components(graph.digraph, {Phenomenon::g2, cycle_class.extra_edges});
    auto components = new_components(graph, component_of, cycles, cycle_class);
    for (const int txn : graph.self_readers)
      if (components.erase(component_of[PathState{txn}.id()]) > 0)
        cycles.push_back({cycle_class, {{txn, txn, EdgeType::wr}}});
  }
  return cycles;
}

std::string cycle_name(const std::vector<Dependency>& steps) {
  const auto count = [&](EdgeType type) {
    return std::ranges::count(steps, type, &Dependency::type);
  };
  const auto is_rw = [&](std::size_t i) { return steps[i % steps.size()].type == EdgeType::rw; };
  bool has_adjacent_rw = false;
  for (std::size_t i = 0; i < steps.size(); ++i)
    if (is_rw(i) && is_rw(i + 1)) has_adjacent_rw = true;

  std::string name = count(EdgeType::wr) > 0 ? "G1c" : "G0";
  if (count(EdgeType::rw) == 1) name = "G-single-item";
  if (count(EdgeType::rw) > 1) name = has_adjacent_rw ? "G2-item" : "G-nonadjacent-item";
  if (count(EdgeType::realtime) > 0) return name + "-realtime";
  return count(EdgeType::process) > 0 ? name + "-process" : name;
}

}  // namespace eddy

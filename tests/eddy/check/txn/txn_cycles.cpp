#include "tests/eddy/check/txn/txn_cycles.hpp"

#include <algorithm>
#include <deque>
#include <map>
#include <unordered_map>
#include <utility>

namespace eddy {
namespace {

/// A node, and whether it was reached by an rw edge. So a path without two rw edges in a row is an
/// ordinary path over states. Only Phenomenon::nonadjacent needs `after_rw`.
struct PathState {
  int node = 0;
  bool after_rw = false;

  int id() const { return 2 * node + (after_rw ? 1 : 0); }
  static PathState of(int id) { return {id / 2, id % 2 == 1}; }
};

/// Whether a path of the level may leave the state by an edge of this type.
bool allows(Level level, PathState state, EdgeType type) {
  switch (type) {
    case EdgeType::ww:
    case EdgeType::through:
      return true;
    case EdgeType::wr:
      return level.phenomenon >= Phenomenon::g1c;
    case EdgeType::rw:
      return level.phenomenon == Phenomenon::g2 ||
             (level.phenomenon == Phenomenon::nonadjacent && !state.after_rw);
    case EdgeType::process:
      return level.order == Order::process;
    case EdgeType::realtime:
      return level.order == Order::realtime;
  }
  return false;
}

/// The state that a path of the level reaches by the edge.
PathState step(Level level, const Digraph::Edge& edge) {
  const bool is_rw = edge.type == EdgeType::rw || edge.type == EdgeType::through;
  return {edge.to, is_rw && level.phenomenon == Phenomenon::nonadjacent};
}

/// Tarjan's algorithm, over states. It has its own stack, as recursion would be as deep as a
/// history is long.
class Tarjan {
 public:
  Tarjan(const Digraph& graph, Level level)
      : graph_(graph),
        level_(level),
        order_(state_count(), none),
        low_(state_count(), 0),
        component_(state_count(), none) {}

  std::vector<int> run() {
    for (int root = 0; root < static_cast<int>(state_count()); ++root)
      if (order_[at(root)] == none) visit(root);
    return std::move(component_);
  }

 private:
  struct Frame {
    int state;
    std::size_t next_edge;
  };

  static constexpr int none = -1;
  std::size_t state_count() const { return 2 * at(graph_.node_count()); }

  void visit(int root) {
    enter(root);
    while (!frames_.empty()) {
      Frame& frame = frames_.back();
      const PathState state = PathState::of(frame.state);
      const std::vector<Digraph::Edge>& edges = graph_.edges(state.node);
      if (frame.next_edge == edges.size()) {
        leave();
        continue;
      }
      const Digraph::Edge& edge = edges[frame.next_edge++];
      if (!allows(level_, state, edge.type)) continue;
      const int to = step(level_, edge).id();
      int& low = low_[at(state.id())];
      if (order_[at(to)] == none) {
        enter(to);
      } else if (component_[at(to)] == none) {
        low = std::min(low, order_[at(to)]);
      }
    }
  }

  void enter(int state) {
    order_[at(state)] = low_[at(state)] = next_order_++;
    path_.push_back(state);
    frames_.push_back({state, 0});
  }

  void leave() {
    const int state = frames_.back().state;
    frames_.pop_back();
    if (!frames_.empty()) {
      int& low = low_[at(frames_.back().state)];
      low = std::min(low, low_[at(state)]);
    }
    if (low_[at(state)] != order_[at(state)]) return;
    for (int member = none; member != state;) {
      member = path_.back();
      path_.pop_back();
      component_[at(member)] = next_component_;
    }
    ++next_component_;
  }

  const Digraph& graph_;
  const Level level_;
  std::vector<int> order_;  ///< in which states were entered
  std::vector<int> low_;
  std::vector<int> component_;
  std::vector<int> path_;
  std::vector<Frame> frames_;
  int next_order_ = 0;
  int next_component_ = 0;
};

class GraphBuilder {
 public:
  GraphBuilder(const TxnHistory& history, const VersionOrder& order)
      : history_(history), order_(order) {}

  TxnGraph build() {
    graph_.txn_count = static_cast<int>(history_.txns.size());
    graph_.digraph = Digraph(graph_.txn_count);
    for (std::size_t version = 0; version < history_.versions.size(); ++version) {
      std::vector<int> next_writers;
      for (const int next : order_.next[version])
        for (const int writer : order_.writers[at(next)]) next_writers.push_back(writer);
      std::ranges::sort(next_writers);
      for (const int writer : order_.writers[version]) {
        for (const int reader : order_.readers[version]) add_data(writer, reader, EdgeType::wr);
        if (history_.is_initial(static_cast<int>(version))) continue;  // even if it wrote null
        for (const int next : next_writers) add_data(writer, next, EdgeType::ww);
      }
      add_rw(order_.readers[version], next_writers);
    }
    add_process();
    add_realtime();
    return std::move(graph_);
  }

 private:
  void add_data(int from, int to, EdgeType type) {
    // For registers, Elle counts even edges from a transaction to itself here.
    if (from != to || !history_.has_lists) graph_.has_data_edges = true;
    if (from != to) graph_.digraph.add_edge(from, to, type);
    if (from == to && type == EdgeType::wr && !history_.has_lists)
      graph_.self_readers.push_back(to);
  }

  /// Lets each reader precede each writer but itself, by way of two chains of helper nodes:
  /// onward[i] leads to the writers from i on, and back[i] to those up to i.
  void add_rw(const std::vector<int>& readers, const std::vector<int>& writers) {
    if (readers.empty() || writers.empty()) return;
    std::vector<int> onward;
    std::vector<int> back;
    for (std::size_t i = 0; i < writers.size(); ++i) {
      onward.push_back(add_helper(writers[i]));
      if (i > 0) graph_.digraph.add_edge(onward[i - 1], onward[i], EdgeType::through);
      if (i + 1 == writers.size()) break;  // every reader that needs all writers uses onward[0]
      back.push_back(add_helper(writers[i]));
      if (i > 0) graph_.digraph.add_edge(back[i], back[i - 1], EdgeType::through);
    }
    for (const int reader : readers) {
      const auto [first, last] = std::equal_range(writers.begin(), writers.end(), reader);
      const auto before = static_cast<std::size_t>(first - writers.begin());
      const auto after = static_cast<std::size_t>(last - writers.begin());
      if (first == last) {
        add_data(reader, onward[0], EdgeType::rw);
        continue;
      }
      if (!history_.has_lists) graph_.has_data_edges = true;
      if (before > 0) add_data(reader, back[before - 1], EdgeType::rw);
      if (after < writers.size()) add_data(reader, onward[after], EdgeType::rw);
    }
  }

  int add_helper(int writer) {
    const int helper = graph_.digraph.add_node();
    graph_.digraph.add_edge(helper, writer, EdgeType::through);
    return helper;
  }

  /// Each ok transaction precedes the next one of its process.
  void add_process() {
    std::map<std::int64_t, int> last_by_process;
    for (int txn = 0; txn < graph_.txn_count; ++txn) {
      if (!history_.txns[at(txn)].ok()) continue;
      const std::int64_t process = history_.txns[at(txn)].invocation->process;
      const auto [last, is_first] = last_by_process.try_emplace(process, txn);
      if (is_first) continue;
      graph_.digraph.add_edge(std::exchange(last->second, txn), txn, EdgeType::process);
      graph_.has_process_edges = true;
    }
  }

  /// Each ok transaction precedes those that begin after its end.
  void add_realtime() {
    std::vector<std::pair<const Op*, int>> events;
    for (int txn = 0; txn < graph_.txn_count; ++txn) {
      const Txn& each = history_.txns[at(txn)];
      if (each.completion != nullptr) events.emplace_back(each.invocation, txn);
      if (each.ok()) events.emplace_back(each.completion, txn);
    }
    std::ranges::sort(events);  // the ops are in one vector, in order
    for (const auto& [op, txn] : events)
      if (op->type == OpType::invoke)
        graph_.begin_txn(txn, history_.is_in_graph(history_.txns[at(txn)]));
      else
        graph_.end_txn(txn);
  }

  const TxnHistory& history_;
  const VersionOrder& order_;
  TxnGraph graph_;
};

/// A path without two rw edges in a row may come to a transaction twice, the first time by an rw
/// edge. The part between is then such a cycle, too.
std::vector<Step> first_loop(const std::vector<Step>& path) {
  std::map<int, std::size_t> left_at;
  for (std::size_t i = 0; i < path.size(); ++i) {
    const auto [first, is_new] = left_at.try_emplace(path[i].from, i);
    if (!is_new)
      return {path.begin() + std::ptrdiff_t(first->second), path.begin() + std::ptrdiff_t(i)};
  }
  return path;
}

/// The shortest cycle through the transaction, which must lie on one. `component` is that of each
/// state at the level.
std::vector<Step> shortest_cycle(const TxnGraph& graph, Level level,
                                 const std::vector<int>& component, int txn) {
  struct Arrival {
    int previous;
    EdgeType type;
  };
  const int start = PathState{txn}.id();
  std::unordered_map<int, Arrival> arrivals;  // by state
  // Breadth-first over transactions: a helper node is on the way to one, and adds no distance.
  std::deque<int> queue = {start};
  while (arrivals.count(start) == 0) {
    const int from = queue.front();
    queue.pop_front();
    for (const Digraph::Edge& edge : graph.digraph.edges(PathState::of(from).node)) {
      if (!allows(level, PathState::of(from), edge.type)) continue;
      const int to = step(level, edge).id();
      if (component[at(to)] != component[at(start)]) continue;
      if (!arrivals.try_emplace(to, Arrival{from, edge.type}).second) continue;
      if (graph.is_txn(edge.to))
        queue.push_back(to);
      else
        queue.push_front(to);
    }
  }

  std::vector<Step> steps;  // from the last to the first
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

/// The shortest of the cycles through some of the transactions.
std::vector<Step> short_cycle(const TxnGraph& graph, Level level, const std::vector<int>& component,
                              const std::vector<int>& txns) {
  constexpr std::size_t max_tries = 16;
  std::vector<Step> best;
  const std::size_t stride = std::max<std::size_t>(1, txns.size() / max_tries);
  for (std::size_t i = 0; i < txns.size() && best.size() != 2; i += stride) {
    std::vector<Step> cycle = shortest_cycle(graph, level, component, txns[i]);
    if (best.empty() || cycle.size() < best.size()) best = std::move(cycle);
  }
  return best;
}

/// The transactions of each component that has a cycle, but none of the known ones within the
/// level.
std::map<int, std::vector<int>> new_groups(const TxnGraph& graph, const std::vector<int>& component,
                                           const std::vector<Cycle>& known, Level level) {
  std::vector<int> sizes(component.size());
  for (int state = 0; state < 2 * graph.txn_count; ++state) ++sizes[at(component[at(state)])];
  std::map<int, std::vector<int>> groups;
  for (int txn = 0; txn < graph.txn_count; ++txn) {
    const int group = component[at(PathState{txn}.id())];
    if (sizes[at(group)] > 1) groups[group].push_back(txn);
  }
  for (const Cycle& cycle : known)
    if (cycle.level.within(level)) groups.erase(component[at(PathState{cycle.steps[0].from}.id())]);
  return groups;
}

}  // namespace

std::vector<int> strong_components(const Digraph& graph, Level level) {
  const std::vector<int> of_states = Tarjan(graph, level).run();
  std::vector<int> of_nodes;
  for (int node = 0; node < graph.node_count(); ++node)
    of_nodes.push_back(of_states[at(PathState{node}.id())]);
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

VersionOrder index_accesses(const TxnHistory& history) {
  VersionOrder order;
  for (auto* vectors : {&order.readers, &order.writers, &order.next})
    vectors->resize(history.versions.size());
  for (std::size_t i = 0; i < history.txns.size(); ++i) {
    const Txn& txn = history.txns[i];
    if (!history.is_in_graph(txn)) continue;
    for (const int version : txn.reads) order.readers[at(version)].push_back(static_cast<int>(i));
    for (const int version : txn.writes) order.writers[at(version)].push_back(static_cast<int>(i));
  }
  return order;
}

TxnGraph build_txn_graph(const TxnHistory& history, const VersionOrder& order) {
  return GraphBuilder(history, order).build();
}

std::vector<Cycle> find_cycles(const TxnGraph& graph, const std::vector<Level>& levels) {
  std::vector<Cycle> cycles;
  for (const Level level : levels) {
    const std::vector<int> component = Tarjan(graph.digraph, level).run();
    for (const auto& [group, txns] : new_groups(graph, component, cycles, level))
      cycles.push_back({level, short_cycle(graph, level, component, txns)});
  }
  for (const Level level : levels) {
    if (level.phenomenon != Phenomenon::g1c || graph.self_readers.empty()) continue;
    const std::vector<int> component = Tarjan(graph.digraph, {Phenomenon::g2, level.order}).run();
    auto groups = new_groups(graph, component, cycles, level);
    for (const int txn : graph.self_readers)
      if (groups.erase(component[at(PathState{txn}.id())]) > 0)
        cycles.push_back({level, {{txn, txn, EdgeType::wr}}});
  }
  return cycles;
}

std::string cycle_name(const std::vector<Step>& steps) {
  const auto count = [&](EdgeType type) {
    return std::ranges::count_if(steps, [&](const Step& step) { return step.type == type; });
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

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tests/eddy/check/txn/txn_history.hpp"

namespace eddy {

/// Why one transaction precedes another: the type of an edge between them.
enum class EdgeType : std::uint8_t {
  wr,       ///< read what the other wrote
  ww,       ///< overwrote what the other wrote
  rw,       ///< overwrote what the other read
  through,  ///< leads from a helper node to the end of an rw edge
  process,  ///< came later in the same process
  realtime  ///< began after the other had ended
};

/// Phenomena (Adya 1999) by the data dependencies that such a cycle may have, from the most to the
/// least severe.
enum class Phenomenon : std::uint8_t {
  g0,           ///< ww
  g1c,          ///< ww and wr
  nonadjacent,  ///< ww, wr and rw, but never two rw in a row (snapshot isolation)
  g2            ///< ww, wr and rw
};

/// Which order of operations counts besides the data dependencies.
enum class Order : std::uint8_t { none, process, realtime };

/// A kind of cycle. A consistency model forbids all cycles within its level.
struct Level {
  Phenomenon phenomenon = Phenomenon::g0;
  Order order = Order::none;

  /// Whether every cycle of this level is also one of the other.
  bool within(Level other) const {
    return phenomenon <= other.phenomenon &&
           (order == Order::none || order == other.order || other.order == Order::realtime);
  }
};

/// A directed graph with the nodes 0 ... node_count()-1.
class Digraph {
 public:
  struct Edge {
    int to;
    EdgeType type;
  };

  explicit Digraph(int node_count = 0) : edges_(at(node_count)) {}

  int add_node() {
    edges_.emplace_back();
    return node_count() - 1;
  }
  void add_edge(int from, int to, EdgeType type) { edges_[at(from)].push_back({to, type}); }

  int node_count() const { return static_cast<int>(edges_.size()); }
  /// The edges that leave a node, in the order in which they were added.
  const std::vector<Edge>& edges(int node) const { return edges_[at(node)]; }

 private:
  std::vector<std::vector<Edge>> edges_;
};

/// An id of the strongly connected component of each node, if only paths of the level count. Linear
/// in nodes and edges (Tarjan 1972).
std::vector<int> strong_components(const Digraph& graph, Level level);

/// The transactions that accessed each version, and the versions that follow it. Indexed by
/// version.
struct VersionOrder {
  std::vector<std::vector<int>> readers;  ///< transactions in the graph
  std::vector<std::vector<int>> writers;  ///< transactions in the graph
  /// The versions that are known to come directly after it. The workload's checker adds them.
  std::vector<std::vector<int>> next;
  /// Groups of versions that follow each other in a cycle, so that their order is unknown.
  std::vector<std::vector<int>> cyclic;
};

/// Fills in readers and writers.
VersionOrder index_accesses(const TxnHistory& history);

/// The order in which transactions precede each other. Nodes below txn_count are transactions. The
/// others are helper nodes that keep the graph linear in the history where each of many
/// transactions precedes each of many others. No transaction precedes itself.
struct TxnGraph {
  Digraph digraph;
  int txn_count = 0;
  bool has_data_edges = false;
  bool has_process_edges = false;
  bool has_realtime_edges = false;
  /// Transactions on registers that read what they themselves wrote later.
  std::vector<int> self_readers;
  int last_end = -1;  ///< the helper node of the last end_txn()

  bool is_txn(int node) const { return node < txn_count; }
  /// To be called in the order of time. A transaction precedes all that begin after its end, by way
  /// of a chain of helper nodes, one for each end.
  void begin_txn(int txn, bool is_in_graph = true);
  void end_txn(int txn);
};

TxnGraph build_txn_graph(const TxnHistory& history, const VersionOrder& order);

/// Transaction `from` precedes `to`. The type is never `through`.
struct Step {
  int from = 0;
  int to = 0;
  EdgeType type = EdgeType::wr;
};

/// Transactions that precede each other in a cycle.
struct Cycle {
  Level level;  ///< the first at which their component has a cycle
  std::vector<Step> steps;
};

/// Searches for cycles at these levels. They must be ordered: first without an order of operations,
/// and from the most to the least severe. Returns one short cycle for each strongly connected
/// component that has none of an earlier level. So the graph has a cycle within one of the levels
/// exactly if one of these cycles is within that level.
///
/// Like Elle, it also returns self-readers as G1c, cycles of one step, but only those that are on a
/// cycle of any kind with other transactions.
std::vector<Cycle> find_cycles(const TxnGraph& graph, const std::vector<Level>& levels);

/// The anomaly that the cycle is: G0, G1c, G-single-item, G-nonadjacent-item or G2-item (Adya 1999;
/// Elle), with -process or -realtime if it has such a step.
std::string cycle_name(const std::vector<Step>& steps);

}  // namespace eddy

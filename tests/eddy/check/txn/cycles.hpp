#pragma once

#include <cstdint>
#include <string>
#include <vector>

// Finds and classifies cycles in a dependency graph of transactions.

namespace eddy {

/// The reason for an edge from T1 to T2.
enum class EdgeType : std::uint8_t {
  wr,         ///< T2 read what T1 wrote
  ww,         ///< T2 overwrote what T1 wrote
  rw,         ///< T2 overwrote what T1 read
  auxiliary,  ///< continues an rw edge from a helper node
  process,    ///< T2 followed T1 in the same process
  realtime    ///< T2 started after T1 had completed
};

/// The data dependencies that a cycle may contain (Adya 1999), from most to least severe.
enum class Phenomenon : std::uint8_t {
  g0,           ///< ww
  g1c,          ///< ww and wr
  nonadjacent,  ///< ww, wr and rw, but never two rw in a row (snapshot isolation)
  g2            ///< ww, wr and rw
};

/// The edges that a cycle may contain besides data dependencies.
enum class ExtraEdges : std::uint8_t { none, process, realtime };

/// A class of cycles. Each consistency model forbids one class.
struct CycleClass {
  Phenomenon phenomenon = Phenomenon::g0;
  ExtraEdges extra_edges = ExtraEdges::none;

  /// Whether every cycle of this class also belongs to the other.
  bool within(CycleClass other) const {
    return phenomenon <= other.phenomenon &&
           (extra_edges == ExtraEdges::none || extra_edges == other.extra_edges ||
            other.extra_edges == ExtraEdges::realtime);
  }
};

/// A directed graph with the nodes 0 ... node_count()-1.
class Digraph {
 public:
  struct Edge {
    int to;
    EdgeType type;
  };

  explicit Digraph(int node_count) : edges_(node_count) {}

  int add_node() {
    edges_.emplace_back();
    return node_count() - 1;
  }
  void add_edge(int from, int to, EdgeType type) { edges_[from].push_back({to, type}); }

  int node_count() const { return static_cast<int>(edges_.size()); }
  /// Returns the edges that leave the node, in the order in which they were added.
  const std::vector<Edge>& edges(int node) const { return edges_[node]; }

 private:
  std::vector<std::vector<Edge>> edges_;
};

/// Returns the strongly connected component of each node, using only the paths that the class
/// allows. Takes linear time (Tarjan 1972).
std::vector<int> strong_components(const Digraph& graph, CycleClass cycle_class);

/// The dependencies between transactions. Nodes below txn_count are transactions. The others are
/// helper nodes, which keep the graph's size linear when many transactions precede many others.
/// There are no self-loops.
struct TxnGraph {
  explicit TxnGraph(int count) : digraph(count), txn_count(count) {}

  Digraph digraph;
  int txn_count = 0;
  bool has_data_edges = false;
  bool has_process_edges = false;
  bool has_realtime_edges = false;
  /// Transactions on registers that read a value before writing it themselves.
  std::vector<int> self_readers;
  int last_end = -1;  ///< the helper node of the last end_txn()

  bool is_txn(int node) const { return node < txn_count; }
  /// Adds a realtime edge from all transactions that have ended, through a chain of helper nodes.
  /// If `is_in_graph` is false, only sets has_realtime_edges.
  void begin_txn(int txn, bool is_in_graph = true);
  /// Records a completion. Call this and begin_txn() in history order.
  void end_txn(int txn);
};

/// Transaction `from` precedes `to`. The type is never `auxiliary`.
struct Dependency {
  int from = 0;
  int to = 0;
  EdgeType type = EdgeType::wr;
};

/// A cycle of dependencies.
struct Cycle {
  CycleClass cycle_class;  ///< the first class in which its component has a cycle
  std::vector<Dependency> steps;
};

/// Searches for cycles of these classes, which must be sorted by ExtraEdges and then by Phenomenon.
/// Returns one short cycle per strongly connected component, unless the component has a cycle of an
/// earlier class. The graph has a cycle in a class if and only if a returned cycle is within() it.
///
/// As in Elle, a self-reader counts as a one-step G1c cycle if it also lies on a cycle with others.
std::vector<Cycle> find_cycles(const TxnGraph& graph, const std::vector<CycleClass>& classes);

/// Returns the cycle's anomaly: G0, G1c, G-single-item, G-nonadjacent-item or G2-item (Adya 1999;
/// Elle), with -process or -realtime if it has such a step.
std::string cycle_name(const std::vector<Dependency>& steps);

}  // namespace eddy

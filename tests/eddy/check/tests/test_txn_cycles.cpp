// The search for cycles of transactions, compared with their definitions in random histories.

#include <algorithm>
#include <bitset>
#include <map>

#include "glomers/random.hpp"
#include "tests/catch.hpp"
#include "tests/eddy/check/tests/test_txn_script.hpp"
#include "tests/eddy/check/txn/transactions.hpp"

using namespace eddy;

namespace {

using Matrix = std::vector<std::bitset<16>>;  // a history has nine transactions

/// Which transaction precedes which, by the definitions and without helper nodes.
class PlainGraph {
 public:
  PlainGraph(const TxnHistory& history, const VersionOrder& order)
      : history_(history), order_(order) {
    for (const EdgeType type :
         {EdgeType::ww, EdgeType::wr, EdgeType::rw, EdgeType::process, EdgeType::realtime})
      edges_[type] = matrix(type);
  }

  bool related(int a, int b, EdgeType type) const {
    const Txn& from = history_.txns[a];
    const Txn& to = history_.txns[b];
    if (a == b) return false;
    const auto same = [](int v, int w) { return v == w; };
    const auto follows = [this](int v, int w) {
      const std::vector<int>& next = order_.next[v];
      return std::find(next.begin(), next.end(), w) != next.end();
    };
    if (type == EdgeType::wr) return any_pair(from.writes, to.reads, same);
    if (type == EdgeType::ww) return any_pair(from.writes, to.writes, follows);
    if (type == EdgeType::rw) return any_pair(from.reads, to.writes, follows);
    const bool is_earlier = from.completion->index < to.invocation->index;
    return is_earlier &&
           (type == EdgeType::realtime || from.invocation->process == to.invocation->process);
  }

  bool has_cycle(CycleClass kind) const {
    Matrix reach = edges_.at(EdgeType::ww);
    const auto allow = [&](EdgeType type) {
      for (std::size_t a = 0; a < reach.size(); ++a) reach[a] |= edges_.at(type)[a];
    };
    if (kind.phenomenon >= Phenomenon::g1c) allow(EdgeType::wr);
    if (kind.phenomenon == Phenomenon::g2) allow(EdgeType::rw);
    if (kind.extra_edges == ExtraEdges::process) allow(EdgeType::process);
    if (kind.extra_edges == ExtraEdges::realtime) allow(EdgeType::realtime);
    // For snapshot isolation, an rw step may only follow a step of another kind.
    if (kind.phenomenon == Phenomenon::nonadjacent)
      add(reach, Matrix(reach), edges_.at(EdgeType::rw));
    for (std::size_t length = 1; length < reach.size(); length *= 2)
      add(reach, Matrix(reach), Matrix(reach));
    for (std::size_t i = 0; i < reach.size(); ++i)
      if (reach[i][i]) return true;
    return false;
  }

 private:
  template <class Test>
  static bool any_pair(const std::vector<int>& as, const std::vector<int>& bs, const Test& test) {
    return std::any_of(as.begin(), as.end(), [&](int a) {
      return std::any_of(bs.begin(), bs.end(), [&](int b) { return test(a, b); });
    });
  }

  Matrix matrix(EdgeType type) const {
    const int n = static_cast<int>(history_.txns.size());
    Matrix result(n);
    for (int a = 0; a < n; ++a)
      for (int b = 0; b < n; ++b) result[a].set(b, related(a, b, type));
    return result;
  }

  /// Adds the pairs that a step of `first` and one of `second` connect.
  static void add(Matrix& result, const Matrix& first, const Matrix& second) {
    for (std::size_t a = 0; a < result.size(); ++a)
      for (std::size_t b = 0; b < result.size(); ++b)
        if (first[a][b]) result[a] |= second[b];
  }

  const TxnHistory& history_;
  const VersionOrder& order_;
  std::map<EdgeType, Matrix> edges_;
};

/// Transactions of three processes on three keys that read whatever was written, or will be.
std::string random_txns(Random& random) {
  std::vector<std::string> open(3);
  std::vector<int> written(3);
  std::string script;
  const auto end = [&](std::size_t process) {
    if (!open[process].empty()) script += std::to_string(process) + " ok" + open[process] + "\n";
    open[process].clear();
  };
  for (int i = 0; i < 9; ++i) {
    const std::size_t process = random.below(3);
    end(process);
    for (std::uint64_t left = 1 + random.below(4); left > 0; --left) {
      const std::size_t key = random.below(3);
      const bool is_write = random.chance(0.5);
      const int value = is_write ? ++written[key] : static_cast<int>(random.below(6));
      open[process] += (is_write ? " w k" : " r k") + std::to_string(key) +
                       (value == 0 ? "" : " " + std::to_string(value)) + (left > 1 ? "," : "");
    }
    script += std::to_string(process) + " invoke" + open[process] + "\n";
  }
  for (std::size_t process = 0; process < open.size(); ++process) end(process);
  return script;
}

}  // namespace

TEST_CASE("cycles are found exactly where the definitions have them") {
  std::vector<CycleClass> classes;
  for (const ExtraEdges order : {ExtraEdges::none, ExtraEdges::process, ExtraEdges::realtime})
    for (const Phenomenon phenomenon :
         {Phenomenon::g0, Phenomenon::g1c, Phenomenon::nonadjacent, Phenomenon::g2})
      classes.push_back({phenomenon, order});
  std::vector<int> cyclic(classes.size());
  constexpr int histories = 2000;
  Random random(1);
  for (int i = 0; i < histories; ++i) {
    const std::string script = random_txns(random);
    CAPTURE(script);
    const History ops = txn_history(script);
    const TxnHistory history = read_register_txns(ops);
    const VersionOrder order = order_register_versions(history);
    const PlainGraph plain(history, order);
    TxnGraph graph = build_txn_graph(history, order);
    graph.self_readers.clear();
    const std::vector<Cycle> cycles = find_cycles(graph, classes);
    for (const Cycle& cycle : cycles) {
      for (std::size_t j = 0; j < cycle.steps.size(); ++j) {
        const Dependency& step = cycle.steps[j];
        REQUIRE(plain.related(step.from, step.to, step.type));
        REQUIRE(step.to == cycle.steps[(j + 1) % cycle.steps.size()].from);
      }
    }
    for (std::size_t j = 0; j < classes.size(); ++j) {
      const bool found = std::any_of(cycles.begin(), cycles.end(), [&](const Cycle& cycle) {
        return cycle.cycle_class.within(classes[j]);
      });
      REQUIRE(found == plain.has_cycle(classes[j]));
      cyclic[j] += found ? 1 : 0;
    }
  }
  // Otherwise the comparison would mean little.
  for (const int count : cyclic) CHECK((count > 0 && count < histories));
}

TEST_CASE("one cycle is reported for each group of transactions") {
  const auto count = [](const std::string& script) {
    const History ops = txn_history(script);
    const TxnHistory history = read_register_txns(ops);
    const TxnGraph graph = build_txn_graph(history, order_register_versions(history));
    return find_cycles(graph, {{Phenomenon::g2, ExtraEdges::none}}).size();
  };
  const std::string fractured = "0 txn w x 1, w y 1 \n 1 txn r x, r y 1 \n";
  CHECK(count(fractured + "2 txn r x, r y 1") == 1);
  CHECK(count(fractured + "0 txn w p 1, w q 1 \n 1 txn r p, r q 1") == 2);
}

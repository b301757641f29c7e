// The checkers of transactions search for cycles and broken causality in near-linear time. Here
// they are compared, on random small histories, with one that tries everything. corpus_test
// compares the other anomalies with Elle's.

#include <algorithm>
#include <array>
#include <iostream>
#include <map>
#include <numeric>
#include <optional>
#include <set>

#include "glomers/random.hpp"
#include "tests/catch.hpp"
#include "tests/eddy/check/txn/transactions.hpp"
#include "tests/eddy/workloads/workload.hpp"

using namespace eddy;
using glomers::Random;

namespace {

// A checker written straight from the definitions.
// --------------------------------------------------

/// Key and value; of a list, the list up to this element.
using Version = std::pair<int, int>;
constexpr int initial = 0;  ///< the value of a key that was never written

struct PlainTxn {
  std::int64_t process = 0;
  std::size_t begin = 0;
  std::size_t end = 0;  ///< 0 if it never ended
  OpType result = OpType::invoke;
  std::set<Version> reads;                              ///< what it saw of others' writes
  std::set<Version> writes;                             ///< what others can see
  std::vector<std::pair<int, std::vector<int>>> lists;  ///< that it read, by key

  bool ok() const { return result == OpType::ok; }
};

bool intersect(const std::set<Version>& a, const std::set<Version>& b) {
  return std::any_of(a.begin(), a.end(), [&](const Version& each) { return b.contains(each); });
}

class ReferenceChecker {
 public:
  ReferenceChecker(const History& history, bool has_lists) : has_lists_(has_lists) {
    std::map<std::int64_t, std::size_t> open;  // by process
    for (std::size_t i = 0; i < history.size(); ++i) {
      const Op& op = history[i];
      if (op.type == OpType::invoke) {
        open[op.process] = txns_.size();
        txns_.emplace_back();
        txns_.back().process = op.process;
        txns_.back().begin = i;
      }
      PlainTxn& txn = txns_[open.at(op.process)];
      if (op.type != OpType::invoke) txn.end = i;
      txn.result = op.type;
      if (has_lists)
        read_list_ops(op, txn);
      else
        read_register_ops(op, txn);
    }
    if (has_lists)
      order_lists();
    else
      order_registers();
  }

  bool breaks(const ConsistencyModel& model) const {
    for (std::size_t start = 0; start < txns_.size(); ++start) {
      if (has_cycle(model.forbidden_cycles, {start}, {})) return true;
      // Behaviour inherited from Elle: see workloads.md.
      const bool reads_own_write =
          !has_lists_ && txns_[start].ok() && intersect(txns_[start].reads, txns_[start].writes);
      if (reads_own_write && model.forbidden_cycles.phenomenon >= Phenomenon::g1c &&
          has_cycle({Phenomenon::g2, model.forbidden_cycles.extra_edges}, {start}, {}))
        return true;
    }
    return model.forbids_causality && !(has_lists_ ? has_causal_lists() : has_causal_registers());
  }

 private:
  /// Others see the last write of each key. What a transaction reads after it has accessed the key
  /// itself says nothing about others.
  static void read_register_ops(const Op& op, PlainTxn& txn) {
    txn.writes.clear();  // those of the invocation
    std::set<int> accessed;
    std::map<int, int> last_writes;  // by key
    for (const Json& micro_op : op.value) {
      const int key = micro_op[1];
      const bool is_first = accessed.insert(key).second;
      if (micro_op[0] == "w")
        last_writes[key] = micro_op[2];
      else if (is_first && op.type == OpType::ok)
        txn.reads.insert({key, micro_op[2].is_null() ? initial : micro_op[2].get<int>()});
    }
    txn.writes.insert(last_writes.begin(), last_writes.end());
  }

  static void read_list_ops(const Op& op, PlainTxn& txn) {
    if (op.type == OpType::invoke) return;
    for (const Json& micro_op : op.value) {
      const int key = micro_op[1];
      if (micro_op[0] == "append") {
        txn.writes.insert({key, micro_op[2].get<int>()});
      } else if (op.type == OpType::ok) {
        const std::vector<int> list = micro_op[2];
        txn.reads.insert({key, list.empty() ? initial : list.back()});
        txn.lists.emplace_back(key, list);
      }
    }
  }

  /// The longest list tells the order. What nobody has read comes after it.
  void order_lists() {
    std::map<int, std::vector<int>> longest;  // by key
    for (const PlainTxn& txn : txns_)
      for (const auto& [key, list] : txn.lists)
        if (list.size() > longest[key].size()) longest[key] = list;
    for (const PlainTxn& txn : txns_)
      for (const Version& written : txn.writes) {
        const std::vector<int>& list = longest[written.first];
        const auto at = std::find(list.begin(), list.end(), written.second);
        next_.insert({{written.first, at == list.begin() ? initial : *(at - 1)}, written});
      }
  }

  /// What a transaction read is older than what it then wrote.
  void order_registers() {
    for (const PlainTxn& txn : txns_)
      for (const Version& read : txn.reads)
        for (const Version& written : txn.writes)
          if (read.first == written.first) next_.insert({read, written});
    auto older = next_;
    std::erase_if(older, [](const auto& pair) { return pair.first == pair.second; });
    for (std::size_t size = 0; size != older.size();) {
      size = older.size();
      for (const auto& [a, b] : std::set(older))
        for (const auto& [c, d] : std::set(older))
          if (b == c) older.insert({a, d});
    }
    for (const auto& [a, b] : older)
      if (a == b) next_.clear();  // each is older than the others, so there is no order
    for (const PlainTxn& txn : txns_)
      for (const Version& written : txn.writes) next_.insert({{written.first, initial}, written});
  }

  bool some_follows(const std::set<Version>& versions, const std::set<Version>& next) const {
    for (const Version& a : versions)
      for (const Version& b : next)
        if (next_.contains({a, b})) return true;
    return false;
  }

  enum class Edge { none, rw, other };

  Edge edge(CycleClass kind, const PlainTxn& a, const PlainTxn& b) const {
    for (const PlainTxn* txn : {&a, &b})
      if (!txn->ok() && !(has_lists_ && txn->result == OpType::info)) return Edge::none;
    const bool is_before = a.ok() && a.end < b.begin;
    if ((kind.extra_edges == ExtraEdges::realtime && is_before) ||
        (kind.extra_edges == ExtraEdges::process && is_before && b.ok() &&
         a.process == b.process) ||
        some_follows(a.writes, b.writes) ||
        (kind.phenomenon >= Phenomenon::g1c && intersect(a.writes, b.reads)))
      return Edge::other;
    const bool is_rw =
        kind.phenomenon >= Phenomenon::nonadjacent && some_follows(a.reads, b.writes);
    return is_rw ? Edge::rw : Edge::none;
  }

  /// Whether the path, which has these edges, can be continued to a cycle of this kind.
  bool has_cycle(CycleClass kind, const std::vector<std::size_t>& path,
                 const std::vector<Edge>& edges) const {
    const auto is_allowed = [&](Edge before, Edge after) {
      return kind.phenomenon != Phenomenon::nonadjacent || before != Edge::rw || after != Edge::rw;
    };
    for (std::size_t next = 0; next < txns_.size(); ++next) {
      const Edge last = edge(kind, txns_[path.back()], txns_[next]);
      if (next == path.back() || last == Edge::none) continue;
      if (!edges.empty() && !is_allowed(edges.back(), last)) continue;
      if (next == path.front() && is_allowed(last, edges.front())) return true;
      if (std::count(path.begin(), path.end(), next) > 0) continue;
      std::vector<std::size_t> longer = path;
      std::vector<Edge> more_edges = edges;
      longer.push_back(next);
      more_edges.push_back(last);
      if (has_cycle(kind, longer, more_edges)) return true;
    }
    return false;
  }

  using Matrix = std::vector<std::vector<bool>>;

  /// Which transaction comes before which: earlier in the process, or wrote what the other one
  /// read, or by way of others.
  Matrix causes() const {
    const std::size_t n = txns_.size();
    Matrix before(n, std::vector<bool>(n));
    for (std::size_t i = 0; i < n; ++i)
      for (std::size_t j = 0; j < n; ++j) {
        const PlainTxn& a = txns_[i];
        const PlainTxn& b = txns_[j];
        if (i == j || a.result == OpType::fail || b.result == OpType::fail) continue;
        before[i][j] = (a.process == b.process && a.begin < b.begin) ||
                       intersect(a.writes, b.reads) || has_element_of(b, a);
      }
    for (std::size_t k = 0; k < n; ++k)
      for (std::size_t i = 0; i < n; ++i)
        for (std::size_t j = 0; j < n; ++j)
          if (before[i][k] && before[k][j]) before[i][j] = true;
    return before;
  }

  static bool has_element_of(const PlainTxn& reader, const PlainTxn& writer) {
    for (const auto& [key, list] : reader.lists)
      for (const int element : list)
        if (writer.writes.contains({key, element})) return true;
    return false;
  }

  /// Whether no transaction comes before itself, and each list has all elements that were appended
  /// before its reader.
  bool has_causal_lists() const {
    const Matrix before = causes();
    for (std::size_t i = 0; i < txns_.size(); ++i)
      for (std::size_t j = 0; j < txns_.size(); ++j) {
        if (!before[i][j]) continue;
        if (i == j) return false;
        for (const auto& [key, list] : txns_[j].lists)
          for (const Version& written : txns_[i].writes)
            if (key == written.first && std::count(list.begin(), list.end(), written.second) == 0)
              return false;
      }
    return true;
  }

  /// Whether there is an order of all transactions in which each read returns the last of the
  /// writes that come before its reader.
  bool has_causal_registers() const {
    const Matrix before = causes();
    std::vector<std::size_t> place(txns_.size());  // by transaction
    std::iota(place.begin(), place.end(), 0);
    do {
      if (explains_reads(before, place)) return true;
    } while (std::next_permutation(place.begin(), place.end()));
    return false;
  }

  bool explains_reads(const Matrix& before, const std::vector<std::size_t>& place) const {
    for (std::size_t i = 0; i < txns_.size(); ++i)
      for (std::size_t j = 0; j < txns_.size(); ++j)
        if (before[i][j] && place[i] >= place[j]) return false;
    for (std::size_t reader = 0; reader < txns_.size(); ++reader)
      for (const Version& read : txns_[reader].reads) {
        std::optional<std::size_t> writer;
        for (std::size_t i = 0; i < txns_.size(); ++i)
          if (txns_[i].result != OpType::fail && txns_[i].writes.contains(read)) writer = i;
        if (read.second != initial && !writer) continue;  // a dirty read
        for (std::size_t i = 0; i < txns_.size(); ++i)
          for (const Version& other : txns_[i].writes)
            if (before[i][reader] && other.first == read.first && writer != i &&
                (!writer || place[i] > place[*writer]))
              return false;
      }
    return true;
  }

  bool has_lists_;
  std::vector<PlainTxn> txns_;
  std::set<std::pair<Version, Version>> next_;  ///< each version with those that may follow it
};

// Random histories. -------------------------------------------------------------------------------

struct DrawnTxn {
  OpType result = OpType::ok;  ///< invoke if it never ends
  Json invoked = Json::array();
  Json completed = {};
};

/// Up to six transactions over one or two keys. They run one after the other, but some reads see
/// any state of their key, and some keys have their writes in any order.
std::vector<DrawnTxn> draw_txns(bool has_lists, Random& random) {
  const std::size_t key_count = 1 + random.below(2);
  const double disorder = random.uniform();
  std::vector<DrawnTxn> txns(2 + random.below(5));
  std::array<std::vector<int>, 2> written;  // by key
  int last_value = 0;
  for (DrawnTxn& txn : txns) {
    if (random.chance(0.2))
      txn.result = std::array{OpType::info, OpType::fail, OpType::invoke}[random.below(3)];
    for (std::size_t left = 1 + random.below(3); left > 0; --left) {
      const std::size_t key = random.below(key_count);
      const bool is_write = random.chance(0.5);
      // Registers tell the order of two values only if one was written after a read of the other.
      if (!is_write || random.chance(0.5)) txn.invoked.push_back({"r", key, nullptr});
      if (!is_write) continue;
      txn.invoked.push_back({has_lists ? "append" : "w", key, ++last_value});
      if (txn.result != OpType::fail) written[key].push_back(last_value);
    }
  }
  for (std::vector<int>& values : written)
    if (random.chance(disorder)) random.shuffle(values);

  std::array<std::size_t, 2> lengths = {};  // of what has been written, by key
  for (DrawnTxn& txn : txns) {
    txn.completed = txn.invoked;
    for (Json& micro_op : txn.completed) {
      const std::size_t key = micro_op[1];
      const std::vector<int>& values = written[key];
      if (micro_op[0] != "r") {
        if (txn.result != OpType::fail) ++lengths[key];
      } else if (txn.result == OpType::ok) {
        const std::size_t seen =
            random.chance(disorder) ? random.below(values.size() + 1) : lengths[key];
        if (has_lists)
          micro_op[2] = std::vector<int>(values.begin(), values.begin() + std::ptrdiff_t(seen));
        else if (seen > 0)
          micro_op[2] = values[seen - 1];
      }
    }
  }
  return txns;
}

/// Lets up to four clients run the transactions.
History draw_history(const std::vector<DrawnTxn>& txns, Random& random) {
  struct Client {
    std::int64_t process;
    const DrawnTxn* running = nullptr;
  };
  std::vector<Client> clients(1 + random.below(4));
  std::int64_t next_process = 0;
  for (Client& client : clients) client.process = next_process++;
  History history;
  const auto add = [&](const Client& client, OpType type, const Json& value) {
    Op& op = history.emplace_back();
    op.index = op.time_ns = static_cast<std::int64_t>(history.size());
    op.type = type;
    op.process = client.process;
    op.f = "txn";
    op.value = value;
  };
  std::size_t begun = 0;
  std::size_t ended = 0;
  while (ended < txns.size()) {
    Client& client = clients[random.below(clients.size())];
    if (!client.running && begun < txns.size()) {
      client.running = &txns[begun++];
      add(client, OpType::invoke, client.running->invoked);
    } else if (client.running) {
      const DrawnTxn& txn = *std::exchange(client.running, nullptr);
      ++ended;
      if (txn.result != OpType::invoke) add(client, txn.result, txn.completed);
      if (txn.result == OpType::invoke || txn.result == OpType::info)
        client.process = next_process++;
    }
  }
  return history;
}

bool is_cycle_or_causality(const std::string& anomaly) {
  return anomaly == "causality" || anomaly.starts_with("G0") || anomaly.starts_with("G1c") ||
         anomaly.starts_with("G-") || anomaly.starts_with("G2");
}

}  // namespace

TEST_CASE("the checkers of transactions find what the definitions say") {
  const bool has_lists = GENERATE(false, true);
  constexpr int count = 2'000;
  Random random(1);
  int broken = 0;
  for (int i = 0; i < count; ++i) {
    const History history = draw_history(draw_txns(has_lists, random), random);
    const std::vector<ConsistencyModel>& models = consistency_models();
    const ConsistencyModel& model = models[random.below(models.size())];
    const CheckResult result = check(
        find_checker(has_lists ? "txn-list-append" : "txn-rw-register"), history, {{model.name}});
    if (result.verdict() == Verdict::unknown) continue;
    const std::vector<std::string> anomalies = result.kinds();
    const bool is_broken = std::any_of(anomalies.begin(), anomalies.end(), is_cycle_or_causality);
    const ReferenceChecker reference(history, has_lists);
    if (reference.breaks(model) != is_broken) {
      std::cout << to_jsonl(history);  // for `eddy check`
      FAIL("eddy finds that this is " << (is_broken ? "not " : "") << model.name);
    }
    if (is_broken) ++broken;
  }
  CHECK(broken > count / 10);
  CHECK(broken < count * 9 / 10);
}

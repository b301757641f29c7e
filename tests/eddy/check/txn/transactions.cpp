#include "tests/eddy/check/txn/transactions.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace eddy {
namespace {

std::vector<MicroOp> read_micro_ops(const Op& op, TxnHistory& txns, const ReadMicroOp& read) {
  constexpr const char* expected = "must have a list of [function, key, value] as its value";
  std::vector<MicroOp> micro_ops;
  if (op.value.is_null()) return micro_ops;
  if (!op.value.is_array()) throw OpError(op, expected);
  for (const Json& json : op.value) {
    if (!json.is_array() || json.size() < 2) throw OpError(op, expected);
    MicroOp micro_op = read(op, json, txns);
    const bool is_pending_read = op.type == OpType::invoke && !micro_op.is_write;
    if (!is_pending_read) micro_ops.push_back(std::move(micro_op));
  }
  return micro_ops;
}

class GraphBuilder {
 public:
  GraphBuilder(const TxnHistory& history, const VersionOrder& order)
      : history_(history), order_(order), graph_(static_cast<int>(history.txns.size())) {}

  TxnGraph build() {
    for (std::size_t version = 0; version < history_.versions.size(); ++version) {
      std::vector<int> next_writers;
      for (const int next : order_.next[version])
        for (const int writer : order_.writers[next]) next_writers.push_back(writer);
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
    if (from == to && history_.has_lists) return;  // for registers, Elle also counts self-loops
    graph_.has_data_edges = true;
    if (from != to) graph_.digraph.add_edge(from, to, type);
    if (from == to && type == EdgeType::wr) graph_.self_readers.push_back(to);
  }

  /// Makes each reader precede each writer other than itself, through two chains of helper nodes:
  /// onward[i] leads to the writers from i on, and back[i] to those up to i.
  void add_rw(const std::vector<int>& readers, const std::vector<int>& writers) {
    if (readers.empty() || writers.empty()) return;
    std::vector<int> onward;
    std::vector<int> back;
    for (std::size_t i = 0; i < writers.size(); ++i) {
      onward.push_back(add_helper(writers[i]));
      if (i > 0) graph_.digraph.add_edge(onward[i - 1], onward[i], EdgeType::auxiliary);
      if (i + 1 == writers.size()) break;  // every reader that needs all writers uses onward[0]
      back.push_back(add_helper(writers[i]));
      if (i > 0) graph_.digraph.add_edge(back[i], back[i - 1], EdgeType::auxiliary);
    }
    for (const int reader : readers) {
      const auto [first, last] = std::equal_range(writers.begin(), writers.end(), reader);
      const auto before = static_cast<std::size_t>(first - writers.begin());
      const auto after = static_cast<std::size_t>(last - writers.begin());
      if (first == last) {
        add_data(reader, onward[0], EdgeType::rw);
        continue;
      }
      add_data(reader, reader, EdgeType::rw);
      if (before > 0) add_data(reader, back[before - 1], EdgeType::rw);
      if (after < writers.size()) add_data(reader, onward[after], EdgeType::rw);
    }
  }

  int add_helper(int writer) {
    const int helper = graph_.digraph.add_node();
    graph_.digraph.add_edge(helper, writer, EdgeType::auxiliary);
    return helper;
  }

  /// Each ok transaction precedes the next one of its process.
  void add_process() {
    std::map<std::int64_t, int> last_by_process;
    for (int txn = 0; txn < graph_.txn_count; ++txn) {
      if (!history_.txns[txn].ok()) continue;
      const std::int64_t process = history_.txns[txn].invocation->process;
      if (const auto last = last_by_process.find(process); last != last_by_process.end()) {
        graph_.digraph.add_edge(last->second, txn, EdgeType::process);
        graph_.has_process_edges = true;
      }
      last_by_process[process] = txn;
    }
  }

  /// Each ok transaction precedes those that start after it completes.
  void add_realtime() {
    std::vector<std::pair<const Op*, int>> events;
    for (int txn = 0; txn < graph_.txn_count; ++txn) {
      const Txn& each = history_.txns[txn];
      if (each.completion != nullptr) events.emplace_back(each.invocation, txn);
      if (each.ok()) events.emplace_back(each.completion, txn);
    }
    std::ranges::sort(events);  // the ops are in one vector, in order
    for (const auto& [op, txn] : events)
      if (op->type == OpType::invoke)
        graph_.begin_txn(txn, history_.is_in_graph(history_.txns[txn]));
      else
        graph_.end_txn(txn);
  }

  const TxnHistory& history_;
  const VersionOrder& order_;
  TxnGraph graph_;
};

}  // namespace

int TxnHistory::intern_version(const Json& key, const Json& value) {
  const std::size_t key_number = keys.intern(key);
  if (key_number == versions_by_key_.size()) {
    versions_by_key_.emplace_back();
    intern_version(key, nullptr);
  }
  const std::size_t value_number = values.intern(value);
  const auto [number, is_new] =
      versions_by_key_[key_number].try_emplace(value_number, static_cast<int>(versions.size()));
  if (is_new) versions.push_back({static_cast<int>(key_number), value_number});
  return number->second;
}

TxnHistory read_txns(const History& history, const ReadMicroOp& read_micro_op) {
  TxnHistory result;
  std::map<const Op*, std::vector<MicroOp>> open;  // by invocation
  for (const auto& [op, partner] : pair_ops(history)) {
    if (op.process == nemesis_process) continue;
    std::vector<MicroOp> micro_ops = read_micro_ops(op, result, read_micro_op);
    if (op.type == OpType::invoke)
      open[&op] = std::move(micro_ops);
    else if (partner)
      result.txns.push_back(
          {partner, &op, std::move(open.extract(partner).mapped()), std::move(micro_ops)});
  }
  for (const auto& [invocation, micro_ops] : open)
    result.txns.push_back({invocation, nullptr, micro_ops, {}});
  for (const Txn& txn : result.txns)
    if (txn.ok()) result.successful.emplace_back(txn);
  return result;
}

bool txn_reply_matches(const Json& reply, const Json& request) {
  const auto answers_step = [](const Json& got, const Json& asked) {
    if (!got.is_array() || !asked.is_array() || got.size() != 3 || asked.size() != 3) return false;
    return got[0] == asked[0] && got[1] == asked[1] && (got[0] == "r" || got[2] == asked[2]);
  };
  return !request.is_array() ||
         std::equal(reply.begin(), reply.end(), request.begin(), request.end(), answers_step);
}

std::vector<KeyedValue> values_read_by_txn(const Op& op) {
  std::vector<KeyedValue> values;
  for (const Json& read : op.value)
    values.push_back({read.at(1), read.at(2).empty() ? Json() : read[2], &op});
  return values;
}

std::vector<Json> keys_of_txn(const Op& op) {
  std::vector<Json> keys;
  for (const Json& micro_op : op.value) keys.push_back(micro_op[1]);
  return keys;
}

VersionOrder index_accesses(const TxnHistory& history) {
  VersionOrder order;
  for (auto* vectors : {&order.readers, &order.writers, &order.next})
    vectors->resize(history.versions.size());
  for (std::size_t i = 0; i < history.txns.size(); ++i) {
    const Txn& txn = history.txns[i];
    if (!history.is_in_graph(txn)) continue;
    for (const int version : txn.reads) order.readers[version].push_back(static_cast<int>(i));
    for (const int version : txn.writes) order.writers[version].push_back(static_cast<int>(i));
  }
  return order;
}

TxnGraph build_txn_graph(const TxnHistory& history, const VersionOrder& order) {
  return GraphBuilder(history, order).build();
}

}  // namespace eddy

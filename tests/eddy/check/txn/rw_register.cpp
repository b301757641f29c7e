// The txn-rw-register checker: elle.rw-register with :wfr-keys?, as Maelstrom runs it.

#include <map>
#include <set>
#include <utility>

#include "tests/eddy/check/txn/transactions.hpp"

namespace eddy {
namespace {

MicroOp read_register_op(const Op& op, const Json& json, TxnHistory& history) {
  if (json.size() != 3 || (json[0] != "r" && json[0] != "w"))
    throw OpError(op, "must have a list of [\"r\" or \"w\", key, value] as its value");
  return {.is_write = json[0] == "w",
          .is_null = json[0] == "r" && json[2].is_null(),
          .version = history.intern_version(json[1], json[2])};
}

/// Only two accesses to a key create dependencies: the first, if it is a read, and the last write.
void find_external_accesses(const TxnHistory& history, Txn& txn) {
  std::set<int> accessed;          // keys
  std::map<int, int> last_writes;  // by key
  for (const MicroOp& micro_op : txn.micro_ops()) {
    const int key = history.key_number(micro_op.version);
    if (micro_op.is_write) last_writes[key] = micro_op.version;
    if (!micro_op.is_write && !accessed.contains(key)) txn.reads.push_back(micro_op.version);
    accessed.insert(key);
  }
  for (const auto& [key, version] : last_writes) txn.writes.push_back(version);
}

/// Writes follow reads: if a transaction read one version and wrote another, the latter is newer.
void add_writes_after_reads(const TxnHistory& history, VersionOrder& order) {
  for (const Txn& txn : history.successful) {
    std::map<int, int> writes;  // by key
    for (const int version : txn.writes) writes[history.key_number(version)] = version;
    for (const int read : txn.reads) {
      const auto write = writes.find(history.key_number(read));
      if (write == writes.end() || history.is_initial(read) || history.is_initial(write->second))
        continue;
      order.next[read].push_back(write->second);
    }
  }
}

/// Returns the strongly connected components of the version order that have more than one version.
std::vector<std::vector<int>> cyclic_versions(const VersionOrder& order) {
  Digraph graph(static_cast<int>(order.next.size()));
  for (int version = 0; version < graph.node_count(); ++version)
    for (const int next : order.next[version]) graph.add_edge(version, next, EdgeType::ww);
  const std::vector<int> component = strong_components(graph, {});
  std::map<int, std::vector<int>> members;  // by component
  for (int version = 0; version < graph.node_count(); ++version)
    members[component[version]].push_back(version);
  std::vector<std::vector<int>> groups;
  for (const auto& [number, versions] : members)
    if (versions.size() > 1) groups.push_back(versions);
  return groups;
}

/// `internal`: a read differs from the last access of the key in the same transaction. A null that
/// was read before does not count, as in Elle.
void find_internal(const TxnHistory& history, const Txn& txn, CheckResult& result) {
  std::map<int, const MicroOp*> last_accesses;  // by key
  for (const MicroOp& micro_op : txn.completed) {
    const MicroOp* const before =
        std::exchange(last_accesses[history.key_number(micro_op.version)], &micro_op);
    if (!before || micro_op.is_write) continue;
    if (before->version == micro_op.version || history.is_initial(before->version)) continue;
    return result.add(
        "internal",
        Sentence("{} right after it had {} {} there.", history.read_text(txn, micro_op.version),
                 before->is_write ? "written" : "read", history.value_text(before->version)));
  }
}

/// garbage-read: nobody wrote the value. future-read: only the reader itself wrote it, later.
void find_unwritten_reads(const TxnHistory& history, CheckResult& result) {
  std::vector<std::set<const Txn*>> writers(history.versions.size());
  for (const Txn& txn : history.txns)
    for (const MicroOp& micro_op : txn.micro_ops())
      if (micro_op.is_write) writers[micro_op.version].insert(&txn);
  for (const Txn& txn : history.successful) {
    std::set<int> written;
    for (const auto& [is_write, is_null, version, elements] : txn.completed) {
      if (is_write) written.insert(version);
      if (is_write || is_null) continue;
      const std::set<const Txn*>& by = writers[version];
      if (by.empty()) {
        result.add_strict_only("garbage-read",
                               Sentence("{}, which no transaction is known to have written.",
                                        history.read_text(txn, version)));
      } else if (by.size() == 1 && by.contains(&txn) && !written.contains(version)) {
        result.add_strict_only(
            "future-read", history.read_text(txn, version) + ", which it wrote itself only later.");
      }
    }
  }
}

bool has_mixed_key_types(const TxnHistory& history) {
  std::set<std::string> types;
  for (std::size_t i = 0; i < history.keys.size(); ++i)
    types.insert(is_integer(history.keys.value(i)) ? "integer" : history.keys.value(i).type_name());
  return types.size() > 1;
}

CheckResult check_txn_rw_register(const History& history, const CheckOptions& options) {
  const TxnHistory txns = read_register_txns(history);
  const VersionOrder order = order_register_versions(txns);
  for (int version = 0; version < std::ssize(txns.versions); ++version)
    if (order.writers[version].size() > 1 && !order.readers[version].empty())
      throw UncheckableHistory(
          "written-by-more-than-one-op",
          Sentence("several transactions wrote {} to key {}, so it is unclear whose write was read",
                   txns.value_of(version), txns.key_of(version)));
  if (has_mixed_key_types(txns))
    throw UncheckableHistory("mixed-key-types", "the keys have different JSON types");

  CheckResult result;
  for (const Txn& txn : txns.successful) find_internal(txns, txn, result);
  for (const std::vector<int>& versions : order.cyclic) {
    result.add("cyclic-versions",
               Sentence("no order of the values {} of key {} is possible: each was read by a "
                        "transaction that then wrote another one.",
                        txns.list_of(versions), txns.key_text(versions.front())));
  }
  find_unwritten_reads(txns, result);
  return check_txns(txns, order, options, result);
}

/// One node's accesses to one register.
struct RegisterUse {
  std::map<Json, std::int64_t> last_seen;  ///< by value: the index of the completion
  const Operation* last_write = nullptr;
  Json last_written;
};

/// Reports the final read if some node had overwritten the value that it returned.
void find_overwrite(const Op& read, const Json& key, const Json& value,
                    const std::map<std::string, RegisterUse>& uses, CheckResult& result) {
  for (const auto& [node, use] : uses) {
    const auto seen = use.last_seen.find(value);
    if (!use.last_write || seen == use.last_seen.end()) continue;
    if (seen->second > use.last_write->invocation.index) continue;
    return result.add(
        finding_kind::lost,
        Sentence("{} read {} from key {} at the end, although {} had overwritten it with {}.",
                 client_of(read), value, mention_key(key),
                 mention(use.last_write->completion, node), use.last_written));
  }
}

/// A register that had a value must not be null at the end, and a crash must not bring back an
/// overwritten value. Without a crash, the order of writes is the consistency model's concern.
void find_lost_registers(const FinalState& state, CheckResult& result) {
  std::map<Json, std::map<std::string, RegisterUse>> uses;  // by key and node
  std::map<Json, Sentence> proofs;                          // by key: evidence that it had a value
  for (const Operation& op : state.main_phase)
    for (const Json& step : op.completion.value) {
      const Json& key = step[1];
      const Json& value = step[2];
      if (value.is_null()) continue;
      if (!proofs.contains(key))
        proofs[key] = Sentence("{} had {} {} at {}", mention(op.completion, op.completion.node),
                               step[0] == "r" ? "returned" : "acknowledged a write of", value,
                               format_seconds(op.completion.time_ns));
      RegisterUse& use = uses[key][op.completion.node];
      use.last_seen[value] = op.completion.index;
      if (step[0] == "r" || op.invocation.time_ns > state.last_crash_ns) continue;
      use.last_write = &op;
      use.last_written = value;
    }
  for (const auto& [key, by_node] : state.values)
    for (const auto& [node, last] : by_node) {
      if (last.value.is_null() && proofs.contains(key))
        result.add(finding_kind::lost,
                   Sentence("{} read null from key {} at the end, although {}.",
                            client_of(*last.read), mention_key(key), proofs[key]));
      find_overwrite(*last.read, key, last.value, uses[key], result);
    }
}

}  // namespace

TxnHistory read_register_txns(const History& history) {
  TxnHistory result = read_txns(history, read_register_op);
  for (Txn& txn : result.txns) find_external_accesses(result, txn);
  return result;
}

VersionOrder order_register_versions(const TxnHistory& history) {
  VersionOrder order = index_accesses(history);
  add_writes_after_reads(history, order);
  order.cyclic = cyclic_versions(order);
  if (!order.cyclic.empty()) order.next.assign(order.next.size(), {});
  // Every version that was written follows the initial one.
  for (int version = 0; version < std::ssize(history.versions); ++version)
    if (!history.is_initial(version) && !order.writers[version].empty())
      order.next[history.initial(history.key_number(version))].push_back(version);
  return order;
}

Checker rw_register_checker() {
  return {.name = "txn-rw-register",
          .operation_names = {"txn"},
          .check = check_txn_rw_register,
          .reply_matches = txn_reply_matches,
          .keys_of = keys_of_txn,
          .values_of = values_read_by_txn,
          .find_lost_values = find_lost_registers};
}

}  // namespace eddy

#pragma once

#include <functional>
#include <unordered_map>
#include <vector>

#include "tests/eddy/check/checker.hpp"
#include "tests/eddy/check/txn/cycles.hpp"

// Transactions, their dependencies and the consistency models, for the register and list checkers.
// Transactions, keys and versions are numbered from 0.

namespace eddy {

/// A version of a key: a register's value, or a list up to this element. Every key starts as null.
struct TxnVersion {
  int key = 0;
  std::size_t value = 0;
};

struct MicroOp {
  bool is_write = false;           ///< a write to a register, or an append to a list
  bool is_null = false;            ///< a read that returned null
  int version = 0;                 ///< the version written or read; for a list, its last element
  std::vector<int> elements = {};  ///< all elements of a list that was read
};

struct Txn {
  const Op* invocation = nullptr;
  const Op* completion = nullptr;  ///< null if there is none
  std::vector<MicroOp> invoked;    ///< the writes of its invocation
  std::vector<MicroOp> completed;  ///< the micro-operations of its completion

  /// The distinct versions that create dependencies on other transactions.
  std::vector<int> reads = {};
  std::vector<int> writes = {};

  bool ok() const { return completion != nullptr && completion->type == OpType::ok; }
  bool failed() const { return completion != nullptr && completion->type == OpType::fail; }
  Sentence client() const { return client_of(*invocation); }
  const std::vector<MicroOp>& micro_ops() const {
    return completion == nullptr ? invoked : completed;
  }
};

/// The transactions of a history. It points into the history.
struct TxnHistory {
  TxnHistory() = default;
  TxnHistory(TxnHistory&&) = default;  ///< not copyable: `successful` points into `txns`

  std::vector<Txn> txns;  ///< by completion; those without one at the end
  std::vector<std::reference_wrapper<const Txn>> successful;  ///< those that are ok()
  std::vector<TxnVersion> versions;
  Interner keys;
  Interner values;
  bool has_lists = false;  ///< keys hold lists, to which transactions append

  /// Returns the number of a key's version, and assigns a new number to a new version.
  int intern_version(const Json& key, const Json& value);
  /// Returns the number of the key's initial version.
  int initial(int key) const { return versions_by_key_[key].at(null_); }

  int key_number(int version) const { return versions[version].key; }
  bool is_initial(int version) const { return versions[version].value == null_; }
  const Json& key_of(int version) const { return keys.value(key_number(version)); }
  const Json& value_of(int version) const { return values.value(versions[version].value); }
  Sentence key_text(int version) const { return mention_key(key_of(version)); }
  Sentence value_text(int version) const { return mention_value(value_of(version)); }
  /// Returns "c4 of n0 read 5 from key 9".
  Sentence read_text(const Txn& txn, int version) const {
    return Sentence("{} read {} from key {}", txn.client(), value_text(version), key_text(version));
  }
  const char* write_verb() const { return has_lists ? "appended" : "wrote"; }
  Json list_of(const std::vector<int>& some) const {
    Json list = Json::array();
    for (const int version : some) list.push_back(value_of(version));
    return list;
  }

  /// Whether the transaction takes part in the dependency graph. In Elle, a transaction with an
  /// unknown outcome does so only for lists.
  bool is_in_graph(const Txn& txn) const {
    return txn.ok() || (has_lists && txn.completion != nullptr && !txn.failed());
  }

 private:
  std::size_t null_ = values.intern(nullptr);
  std::vector<std::unordered_map<std::size_t, int>> versions_by_key_;  ///< by value
};

/// Reads one micro-operation, an array of two or more items, and numbers its version in `txns`.
using ReadMicroOp = std::function<MicroOp(const Op& op, const Json& micro_op, TxnHistory& txns)>;

/// Throws OpError for a value that is not a list of micro-operations; null is an empty list.
TxnHistory read_txns(const History& history, const ReadMicroOp& read_micro_op);

/// For Checker::reply_matches: the reply may only fill in the results of reads.
bool txn_reply_matches(const Json& reply, const Json& request);
/// For Checker::keys_of.
std::vector<Json> keys_of_txn(const Op& op);
/// For Checker::values_of. An empty list counts as null.
std::vector<KeyedValue> values_read_by_txn(const Op& op);

/// The readers, writers and successors of each version. Indexed by version.
struct VersionOrder {
  std::vector<std::vector<int>> readers;  ///< only transactions that are in the graph
  std::vector<std::vector<int>> writers;  ///< only transactions that are in the graph
  std::vector<std::vector<int>> next;     ///< the known direct successors
  std::vector<std::vector<int>> cyclic;   ///< groups of versions whose order is contradictory
};

/// Fills in `readers` and `writers`. The workload's checker adds the rest.
VersionOrder index_accesses(const TxnHistory& history);

TxnGraph build_txn_graph(const TxnHistory& history, const VersionOrder& order);

/// A consistency model and the anomalies that it forbids, besides those that all models forbid.
struct ConsistencyModel {
  std::string name;
  Strings aliases;  ///< Elle's other names, and models that Elle cannot distinguish from this one
  CycleClass forbidden_cycles;
  bool forbids_internal = false;
  bool forbids_lost_update = false;
  bool forbids_causality = false;

  bool forbids_dirty_reads() const { return forbidden_cycles.phenomenon >= Phenomenon::g1c; }
};

const std::vector<ConsistencyModel>& consistency_models();

/// Adds G1a, G1b, lost updates, causality violations and cycles to the anomalies that the
/// workload's checker has found. Returns those that the requested models forbid, with the metric
/// "anomaly-types". Throws UncheckableHistory for an unknown model.
CheckResult check_txns(const TxnHistory& history, const VersionOrder& order,
                       const CheckOptions& options, CheckResult result);

/// Finds reads that no causally consistent store can return.
void find_causality_violations(const TxnHistory& history, CheckResult& result);

/// Reads transactions over registers, and infers the order of their versions. Exposed for tests.
TxnHistory read_register_txns(const History& history);
VersionOrder order_register_versions(const TxnHistory& history);

}  // namespace eddy

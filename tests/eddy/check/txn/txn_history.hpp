#pragma once

#include <functional>
#include <unordered_map>
#include <vector>

#include "tests/eddy/check/history.hpp"
#include "tests/eddy/check/values.hpp"

namespace eddy {

/// Transactions, keys and versions are numbered with ints, which keeps the graphs small.
inline std::size_t at(int number) {
  return static_cast<std::size_t>(number);
}

/// A version of a key: a register's value, or a list up to this element. Null is the initial
/// version of every key.
struct TxnVersion {
  int key = 0;
  std::size_t value = 0;
};

struct MicroOp {
  bool is_write = false;           ///< a write to a register, or an append to a list
  bool is_null = false;            ///< a read that returned null
  int version = 0;                 ///< written or read; of a list that was read, its last element
  std::vector<int> elements = {};  ///< all elements of a list that was read
};

struct Txn {
  const Op* invocation = nullptr;
  const Op* completion = nullptr;  ///< null if there is none
  std::vector<MicroOp> invoked;    ///< the writes of its invocation
  std::vector<MicroOp> completed;  ///< the micro-operations of its completion

  /// The versions by which it depends on other transactions, each once.
  std::vector<int> reads = {};
  std::vector<int> writes = {};

  bool ok() const { return completion != nullptr && completion->type == OpType::ok; }
  bool failed() const { return completion != nullptr && completion->type == OpType::fail; }
  const std::vector<MicroOp>& micro_ops() const {
    return completion == nullptr ? invoked : completed;
  }
};

/// The transactions of a history. It points into the history.
struct TxnHistory {
  std::vector<Txn> txns;  ///< by completion; those without one at the end
  std::vector<TxnVersion> versions;
  Interner keys;
  Interner values;
  bool has_lists = false;  ///< keys hold lists, to which transactions append

  /// The number of a key's version. A version that the history did not have gets a new one.
  int version(const Json& key, const Json& value);
  /// The number of the key's initial version.
  int initial(int key) const { return versions_by_key_[at(key)].at(null_); }

  int key_number(int version) const { return versions[at(version)].key; }
  bool is_initial(int version) const { return versions[at(version)].value == null_; }
  const Json& key_of(int version) const { return keys.value(at(key_number(version))); }
  const Json& value_of(int version) const { return values.value(versions[at(version)].value); }
  Json list_of(const std::vector<int>& some) const {
    Json list = Json::array();
    for (const int version : some) list.push_back(value_of(version));
    return list;
  }

  /// Whether the transaction takes part in the dependency graph. In Elle, one with an unknown
  /// outcome does so only for lists.
  bool is_in_graph(const Txn& txn) const {
    return txn.ok() || (has_lists && txn.completion != nullptr && !txn.failed());
  }

 private:
  std::size_t null_ = values.number(nullptr);
  std::vector<std::unordered_map<std::size_t, int>> versions_by_key_;  ///< by value
};

/// Reads the transactions. `read_micro_op` reads one micro-operation, an array of two or more
/// items, and numbers its version in the TxnHistory. Throws OpError for a value that is not a list
/// of micro-operations; null is an empty list.
using ReadMicroOp = std::function<MicroOp(const Op& op, const Json& micro_op, TxnHistory& txns)>;
TxnHistory read_txns(const History& history, bool has_lists, const ReadMicroOp& read_micro_op);

/// Whether the op is a transaction of reads and of this kind of write: "w" or "append".
bool is_txn(const Op& op, const char* write);

}  // namespace eddy

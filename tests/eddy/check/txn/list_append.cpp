// The txn-list-append checker, after Kingsbury and Alvaro, "Elle: inferring isolation anomalies
// from experimental observations", 2020. A list reveals the order of its appends, so all
// dependencies are known, except those of appends that nobody read.

#include <algorithm>
#include <map>
#include <set>

#include "tests/eddy/check/txn/transactions.hpp"

namespace eddy {
namespace {

using List = std::vector<int>;  ///< elements, as versions

/// Throws UncheckableHistory where Elle throws. Collects the invoked elements in `appended`.
MicroOp read_list_op(std::set<int>& appended, const Op& op, const Json& json, TxnHistory& history) {
  static const Json null;
  const Json& key = json[1];
  const Json& value = json.size() > 2 ? json[2] : null;
  if (json[0] == "append") {
    const int element = history.intern_version(key, value);
    if (op.type == OpType::invoke && !appended.insert(element).second)
      throw UncheckableHistory("duplicate-appends",
                               Sentence("{} appended {} to key {}, which had already been appended",
                                        client_of(op), value, key));
    return {.is_write = true, .version = element};
  }
  if (json[0] != "r")
    throw UncheckableHistory(
        "unexpected-micro-op",
        Sentence("{} executed {}, which is neither r nor append", client_of(op), json));
  if (!value.is_null() && !value.is_array())
    throw UncheckableHistory("not-a-list", Sentence("{} read {} from key {}, which is not a list",
                                                    client_of(op), value, key));
  MicroOp read = {.is_null = value.is_null(), .version = history.intern_version(key, nullptr)};
  for (const Json& element : value) read.elements.push_back(history.intern_version(key, element));
  if (!read.elements.empty()) read.version = read.elements.back();
  return read;
}

TxnHistory read_append_txns(const History& history) {
  for (const Op& op : history)
    if (op.type == OpType::ok && op.value.is_null())
      throw UncheckableHistory("null-txn", client_of(op) + " got null instead of a transaction");
  std::set<int> appended;
  TxnHistory result = read_txns(history, std::bind_front(read_list_op, std::ref(appended)));
  result.has_lists = true;
  for (Txn& txn : result.txns) {
    std::set<int> reads;
    for (const MicroOp& micro_op : txn.completed) {
      if (micro_op.is_write)
        txn.writes.push_back(micro_op.version);
      else if (txn.ok() || !micro_op.is_null)  // otherwise its reads are unknown
        reads.insert(micro_op.version);
    }
    txn.reads.assign(reads.begin(), reads.end());
  }
  return result;
}

class ListChecker {
 public:
  ListChecker(const TxnHistory& history, CheckResult& result)
      : history_(history), result_(result), longest_(history.keys.size()) {
    for (const Txn& txn : history_.txns)
      for (const MicroOp& micro_op : txn.completed) {
        List& longest = longest_[history_.key_number(micro_op.version)];
        if (micro_op.elements.size() >= longest.size()) longest = micro_op.elements;
      }
    // If a key has one append and no read returned an element, Elle takes it for the whole list.
    std::vector<List> elements(history.keys.size());
    for (int version = 0; version < std::ssize(history.versions); ++version)
      if (!history.is_initial(version)) elements[history.key_number(version)].push_back(version);
    for (std::size_t key = 0; key < longest_.size(); ++key)
      if (longest_[key].empty() && elements[key].size() == 1) longest_[key] = elements[key];
  }

  /// Orders the elements as in the longest list, followed by those that nobody read.
  VersionOrder order_versions() const {
    VersionOrder order = index_accesses(history_);
    std::set<int> seen;
    List last;  // by key
    for (int key = 0; key < std::ssize(longest_); ++key) {
      last.push_back(history_.initial(key));
      for (const int element : longest_[key]) {
        if (!seen.insert(element).second) continue;
        order.next[last[key]].push_back(element);
        last[key] = element;
      }
    }
    for (int element = 0; element < std::ssize(history_.versions); ++element)
      if (!order.writers[element].empty() && !seen.contains(element))
        order.next[last[history_.key_number(element)]].push_back(element);
    return order;
  }

  void find_anomalies() {
    find_dirty_updates();
    for (const Txn& txn : history_.txns) {
      for (const MicroOp& read : txn.completed) {
        if (read.is_write || !history_.is_in_graph(txn)) continue;
        find_incompatible_order(txn, read);
        find_duplicates(txn, read);
      }
      if (!txn.ok()) continue;
      find_future_read(txn);
      find_internal(txn);
    }
  }

 private:
  Sentence read_text(const Txn& txn, const MicroOp& read) const {
    return Sentence("{} read {} from key {}", txn.client(),
                    read.is_null ? "null" : short_json(history_.list_of(read.elements)),
                    history_.key_text(read.version));
  }

  /// `dirty-update`: an ok transaction appended to a list that had an element of a failed one.
  /// Throws UncheckableHistory for an element that no transaction appended.
  void find_dirty_updates() {
    std::map<int, const Txn*> writers;  // by element
    for (const Txn& txn : history_.txns)
      for (const int element : txn.writes) writers[element] = &txn;
    for (const List& list : longest_) {
      int dirty = -1;
      for (const int element : list) {
        const auto writer = writers.find(element);
        if (writer == writers.end())
          throw UncheckableHistory(
              "no-writer-of-element",
              Sentence("the history has {} for key {}, but no completed transaction appended it",
                       history_.value_of(element), history_.key_of(element)));
        if (writer->second->failed()) dirty = element;
        if (dirty < 0 || !writer->second->ok()) continue;
        result_.add("dirty-update",
                    Sentence("{} appended {} to key {} after {}, which {} appended in a "
                             "transaction that failed.",
                             writer->second->client(), history_.value_text(element),
                             history_.key_text(element), history_.value_text(dirty),
                             writers[dirty]->client()));
        dirty = -1;
      }
    }
  }

  /// `incompatible-order`: a list is not a prefix of the longest one. Reported once per key.
  void find_incompatible_order(const Txn& txn, const MicroOp& read) {
    const int key = history_.key_number(read.version);
    const List& longest = longest_[key];
    if (std::equal(read.elements.begin(), read.elements.end(), longest.begin())) return;
    if (!incompatible_keys_.insert(key).second) return;
    result_.add("incompatible-order",
                Sentence("{}, which is not a prefix of {}, another list that was read.",
                         read_text(txn, read), history_.list_of(longest)));
  }

  /// `duplicate-elements`: a list contains an element twice.
  void find_duplicates(const Txn& txn, const MicroOp& read) {
    std::set<int> seen;
    List repeated;
    for (const int element : read.elements)
      if (!seen.insert(element).second) repeated.push_back(element);
    if (repeated.empty()) return;
    const Json& first = history_.value_of(repeated[0]);
    // Elle sorts them, and throws if they are not comparable.
    for (const int element : repeated) compare_values(first, history_.value_of(element));
    result_.add("duplicate-elements",
                Sentence("{}, which contains {} more than once, though it was appended once.",
                         read_text(txn, read), mention_value(first)));
  }

  /// `future-read`: a transaction read what it appends later.
  void find_future_read(const Txn& txn) {
    std::set<int> later(txn.writes.begin(), txn.writes.end());
    for (const MicroOp& micro_op : txn.completed) {
      if (micro_op.is_write) later.erase(micro_op.version);
      for (const int element : micro_op.elements) {
        if (!later.contains(element)) continue;
        return result_.add("future-read",
                           Sentence("{}, which has {} before the transaction itself appends it.",
                                    read_text(txn, micro_op), history_.value_text(element)));
      }
    }
  }

  /// `internal`: a list contradicts what the transaction itself read and appended before.
  void find_internal(const Txn& txn) {
    struct Expected {
      List end;
      bool is_whole = false;  ///< whether the transaction has read the key, so `end` is all of it
      bool is_null = false;   ///< Elle lets any list follow a null, until there is an append
    };
    std::map<int, Expected> expected_by_key;
    for (const MicroOp& micro_op : txn.completed) {
      Expected& expected = expected_by_key[history_.key_number(micro_op.version)];
      if (micro_op.is_write) {
        expected.end.push_back(micro_op.version);
        expected.is_null = false;
        continue;
      }
      const List& list = micro_op.elements;
      const bool has_end = list.size() >= expected.end.size() &&
                           std::equal(expected.end.rbegin(), expected.end.rend(), list.rbegin());
      const bool fits = expected.is_whole ? !micro_op.is_null && list == expected.end : has_end;
      if (!fits && !expected.is_null)
        return result_.add(
            "internal", Sentence("{}, but after its own reads and appends the list should {} {}.",
                                 read_text(txn, micro_op), expected.is_whole ? "be" : "end with",
                                 history_.list_of(expected.end)));
      expected = {list, true, micro_op.is_null};
    }
  }

  const TxnHistory& history_;
  CheckResult& result_;
  std::vector<List> longest_;  ///< the longest list that was read, by key
  std::set<int> incompatible_keys_;
};

CheckResult check_txn_list_append(const History& history, const CheckOptions& options) {
  CheckResult result;
  const TxnHistory txns = read_append_txns(history);
  ListChecker checker(txns, result);
  checker.find_anomalies();
  return check_txns(txns, checker.order_versions(), options, result);
}

std::vector<KeyedElement> list_elements(const Op& op) {
  std::vector<KeyedElement> elements;
  for (const Json& micro_op : op.value) {
    if (micro_op.at(0) == "append") elements.push_back({micro_op.at(1), micro_op.at(2)});
    if (micro_op[0] == "r")
      for (const Json& value : micro_op.at(2))
        elements.push_back({micro_op[1], value, /*was_read=*/true});
  }
  return elements;
}

}  // namespace

Checker list_append_checker() {
  return {.name = "txn-list-append",
          .operation_names = {"txn"},
          .check = check_txn_list_append,
          .reply_matches = txn_reply_matches,
          .keys_of = keys_of_txn,
          .elements_of = list_elements,
          .values_of = values_read_by_txn};
}

}  // namespace eddy

#include <algorithm>
#include <map>
#include <queue>
#include <set>
#include <utility>

#include "tests/eddy/check/txn/txn_anomalies.hpp"

namespace eddy {
namespace {

constexpr int no_txn = -1;

/// `reader` read `version`, and before it, in causal order, `earlier` was written to the key. So
/// `earlier` must also have been written before `version`.
struct Constraint {
  int reader;
  int version;
  int earlier;
};

/// Follows the causal order with a vector clock for each transaction: how many transactions of each
/// process come before it.
class CausalityChecker {
 public:
  CausalityChecker(const TxnHistory& history, TxnVerdict& verdict)
      : history_(history),
        verdict_(verdict),
        process_(history.txns.size()),
        position_(history.txns.size()),
        causes_(history.txns.size()),
        clocks_(history.txns.size()),
        order_(static_cast<int>(history.txns.size())),
        writer_(history.versions.size(), no_txn),
        writes_(history.keys.size()) {}

  void run() {
    number_processes();
    for (int txn = 0; txn < order_.node_count(); ++txn) find_causes(txn);
    visit_all();
    report_contradictions();
  }

 private:
  using Clock = std::vector<std::uint32_t>;  ///< by process

  const Txn& txn_of(int txn) const { return history_.txns[at(txn)]; }

  void number_processes() {
    std::map<std::int64_t, std::size_t> numbers;
    std::vector<int> last;  // transaction by process
    for (int txn = 0; txn < order_.node_count(); ++txn) {
      if (txn_of(txn).failed()) continue;
      const auto [number, is_first] =
          numbers.try_emplace(txn_of(txn).invocation->process, numbers.size());
      const std::size_t process = process_[at(txn)] = number->second;
      if (is_first) {
        last.push_back(txn);
      } else {
        const int previous = std::exchange(last[process], txn);
        causes_[at(txn)].insert(previous);
        position_[at(txn)] = position_[at(previous)] + 1;
      }
      for (const int version : txn_of(txn).writes) {
        writer_[at(version)] = txn;
        writes_[at(history_.key_number(version))][process].push_back(version);
      }
    }
    process_count_ = numbers.size();
  }

  /// All versions that an ok transaction read, also those before the last element of a list.
  std::vector<int> versions_read(int txn) const {
    if (!txn_of(txn).ok()) return {};
    std::vector<int> versions = txn_of(txn).reads;
    for (const MicroOp& read : txn_of(txn).completed)
      versions.insert(versions.end(), read.elements.begin(), read.elements.end());
    return versions;
  }

  /// Adds the writers of what the transaction read to the one before it in its process.
  void find_causes(int txn) {
    std::set<int>& causes = causes_[at(txn)];
    for (const int version : versions_read(txn)) causes.insert(writer_[at(version)]);
    causes.erase(txn);
    causes.erase(no_txn);
    for (const int cause : causes) order_.add_edge(cause, txn, EdgeType::ww);
  }

  /// Visits the transactions, causes first. Those that come before themselves are left out, with
  /// all that follows from them.
  void visit_all() {
    std::vector<std::size_t> causes_left;
    std::vector<std::size_t> effects_left;
    std::priority_queue<int, std::vector<int>, std::greater<>> ready;  // the first to end on top
    for (int txn = 0; txn < order_.node_count(); ++txn) {
      causes_left.push_back(causes_[at(txn)].size());
      effects_left.push_back(order_.edges(txn).size());
      if (causes_[at(txn)].empty()) ready.push(txn);
    }
    while (!ready.empty()) {
      const int txn = ready.top();
      ready.pop();
      set_clock(txn);
      if (txn_of(txn).ok()) visit(txn);
      for (const Digraph::Edge& effect : order_.edges(txn))
        if (--causes_left[at(effect.to)] == 0) ready.push(effect.to);
      // Drops clocks that no effect needs any more, as all of them could fill the memory.
      for (const int cause : causes_[at(txn)])
        if (--effects_left[at(cause)] == 0) clocks_[at(cause)] = Clock();
      if (effects_left[at(txn)] == 0) clocks_[at(txn)] = Clock();
    }
  }

  void set_clock(int txn) {
    Clock clock(process_count_);
    for (const int cause : causes_[at(txn)]) {
      const Clock& before = clocks_[at(cause)];
      for (std::size_t i = 0; i < clock.size(); ++i) clock[i] = std::max(clock[i], before[i]);
      std::uint32_t& own = clock[process_[at(cause)]];
      own = std::max(own, position_[at(cause)] + 1);
    }
    clocks_[at(txn)] = std::move(clock);
  }

  /// Whether the version was written before the transaction in causal order.
  bool was_before(int version, int txn) const {
    const int writer = writer_[at(version)];
    return position_[at(writer)] < clocks_[at(txn)][process_[at(writer)]];
  }

  void visit(int reader) {
    if (!history_.has_lists)
      for (const int version : txn_of(reader).reads) find_constraints(reader, version);
    else
      for (const MicroOp& read : txn_of(reader).completed)
        if (!read.is_write) find_missing_element(reader, read);
  }

  void find_missing_element(int reader, const MicroOp& read) {
    const std::set<int> seen(read.elements.begin(), read.elements.end());
    for (const auto& [process, elements] : writes_[at(history_.key_number(read.version))]) {
      for (const int element : elements) {
        if (!was_before(element, reader)) break;
        if (seen.count(element) == 0) return report({reader, read.version, element});
      }
    }
  }

  void find_constraints(int reader, int version) {
    const int writer = writer_[at(version)];
    // Otherwise it is a dirty read or a garbage read.
    if (writer == no_txn && !history_.is_initial(version)) return;
    for (const auto& [process, versions] : writes_[at(history_.key_number(version))]) {
      const auto end = std::partition_point(versions.begin(), versions.end(),
                                            [&](int each) { return was_before(each, reader); });
      if (end == versions.begin()) continue;
      const int earlier = *(end - 1);
      if (writer == no_txn)
        report({reader, version, earlier});  // null is older than all writes
      else if (earlier != version && !was_before(earlier, writer))
        constraints_.push_back({reader, version, earlier});
    }
  }

  /// Adds the constraints to the causal order. Reports one for each group of transactions that then
  /// precede each other, or a read of what was written only later. If all writers are ok, the
  /// latter is found as a cycle.
  void report_contradictions() {
    for (const Constraint& constraint : constraints_)
      order_.add_edge(writer_[at(constraint.earlier)], writer_[at(constraint.version)],
                      EdgeType::ww);
    const std::vector<int> component = strong_components(order_, {});
    std::set<int> reported;
    for (const Constraint& constraint : constraints_) {
      const int group = component[at(writer_[at(constraint.version)])];
      if (component[at(writer_[at(constraint.earlier)])] == group && reported.insert(group).second)
        report(constraint);
    }
    for (int reader = 0; reader < order_.node_count(); ++reader) {
      for (const int version : versions_read(reader)) {
        const int writer = writer_[at(version)];
        if (writer == no_txn || writer == reader || txn_of(writer).ok()) continue;
        if (component[at(writer)] == component[at(reader)] &&
            reported.insert(component[at(reader)]).second)
          report_read_of_effect(reader, version);
      }
    }
  }

  void report(const Constraint& constraint) {
    const std::string value = quote(history_.value_of(constraint.earlier));
    const std::string missing = history_.has_lists ? " without " + value : "";
    verdict_.add("causality",
                 Sentence("{}{}, although in causal order {} had already {} {} there.",
                          read_sentence(history_, txn_of(constraint.reader), constraint.version),
                          missing, client_of(*txn_of(writer_[at(constraint.earlier)]).invocation),
                          history_.has_lists ? "appended" : "written", value),
                 values_of(history_, constraint.version));
  }

  void report_read_of_effect(int reader, int version) {
    verdict_.add("causality",
                 Sentence("{}, although in causal order {} {} it only later.",
                          read_sentence(history_, txn_of(reader), version),
                          client_of(*txn_of(writer_[at(version)]).invocation), wrote(history_)),
                 values_of(history_, version));
  }

  const TxnHistory& history_;
  TxnVerdict& verdict_;

  // By transaction.
  std::vector<std::size_t> process_;
  std::vector<std::uint32_t> position_;  ///< in its process
  std::vector<std::set<int>> causes_;
  std::vector<Clock> clocks_;

  std::size_t process_count_ = 0;
  Digraph order_;            ///< of transactions: causes precede effects
  std::vector<int> writer_;  ///< by version
  std::vector<std::map<std::size_t, std::vector<int>>> writes_;  ///< versions by key and process
  std::vector<Constraint> constraints_;
};

}  // namespace

void find_causality_violations(const TxnHistory& history, TxnVerdict& verdict) {
  CausalityChecker(history, verdict).run();
}

}  // namespace eddy

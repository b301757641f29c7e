// The consistency model "causal". A transaction causally precedes the later transactions of its
// process, those that read its writes, and everything that these precede.
//
// A list must contain every element whose append causally precedes the read. Registers follow the
// axiom of Biswas and Enea ("On the complexity of checking transactional consistency", OOPSLA
// 2019): all writes have one order that extends the causal order, and if t reads a key from t1,
// every other writer of the key that causally precedes t comes before t1 in it. Null precedes all
// writes.

#include <algorithm>
#include <map>
#include <queue>
#include <set>
#include <utility>

#include "tests/eddy/check/txn/transactions.hpp"

namespace eddy {
namespace {

constexpr int no_txn = -1;

/// `reader` read `version`, and the write of `earlier` causally precedes it. So `earlier` must have
/// been written before `version`.
struct Constraint {
  int reader;
  int version;
  int earlier;
};

/// Tracks the causal order with a vector clock per transaction, which counts the transactions of
/// each process that precede it.
class CausalityChecker {
 public:
  CausalityChecker(const TxnHistory& history, CheckResult& result)
      : history_(history),
        result_(result),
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

  const Txn& txn_of(int txn) const { return history_.txns[txn]; }

  void number_processes() {
    std::map<std::int64_t, std::size_t> numbers;
    std::map<std::size_t, int> last;  // transaction by process
    for (int txn = 0; txn < order_.node_count(); ++txn) {
      if (txn_of(txn).failed()) continue;
      const std::size_t process =
          numbers.try_emplace(txn_of(txn).invocation->process, numbers.size()).first->second;
      process_[txn] = process;
      if (last.contains(process)) {
        causes_[txn].insert(last[process]);
        position_[txn] = position_[last[process]] + 1;
      }
      last[process] = txn;
      for (const int version : txn_of(txn).writes) {
        writer_[version] = txn;
        writes_[history_.key_number(version)][process].push_back(version);
      }
    }
    process_count_ = numbers.size();
  }

  /// Returns all versions that an ok transaction read, including every element of a list.
  std::vector<int> versions_read(int txn) const {
    if (!txn_of(txn).ok()) return {};
    std::vector<int> versions = txn_of(txn).reads;
    for (const MicroOp& read : txn_of(txn).completed)
      versions.insert(versions.end(), read.elements.begin(), read.elements.end());
    return versions;
  }

  /// Adds the writers of the versions that the transaction read to its causes.
  void find_causes(int txn) {
    std::set<int>& causes = causes_[txn];
    for (const int version : versions_read(txn)) causes.insert(writer_[version]);
    causes.erase(txn);
    causes.erase(no_txn);
    for (const int cause : causes) order_.add_edge(cause, txn, EdgeType::ww);
  }

  /// Visits the transactions, causes first. Skips those that lie on a cycle or depend on one.
  void visit_all() {
    std::vector<std::size_t> causes_left;
    std::vector<std::size_t> effects_left;
    std::priority_queue<int, std::vector<int>, std::greater<>> ready;  // earliest completion on top
    for (int txn = 0; txn < order_.node_count(); ++txn) {
      causes_left.push_back(causes_[txn].size());
      effects_left.push_back(order_.edges(txn).size());
      if (causes_[txn].empty()) ready.push(txn);
    }
    while (!ready.empty()) {
      const int txn = ready.top();
      ready.pop();
      set_clock(txn);
      if (txn_of(txn).ok()) visit(txn);
      for (const Digraph::Edge& effect : order_.edges(txn))
        if (--causes_left[effect.to] == 0) ready.push(effect.to);
      // Frees clocks that are no longer needed. Keeping all of them could exhaust memory.
      for (const int cause : causes_[txn])
        if (--effects_left[cause] == 0) clocks_[cause] = Clock();
      if (effects_left[txn] == 0) clocks_[txn] = Clock();
    }
  }

  void set_clock(int txn) {
    Clock clock(process_count_);
    for (const int cause : causes_[txn]) {
      const Clock& before = clocks_[cause];
      for (std::size_t i = 0; i < clock.size(); ++i) clock[i] = std::max(clock[i], before[i]);
      std::uint32_t& own = clock[process_[cause]];
      own = std::max(own, position_[cause] + 1);
    }
    clocks_[txn] = std::move(clock);
  }

  /// Whether the version was written before the transaction in causal order.
  bool was_before(int version, int txn) const {
    const int writer = writer_[version];
    return position_[writer] < clocks_[txn][process_[writer]];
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
    for (const auto& [process, elements] : writes_[history_.key_number(read.version)]) {
      for (const int element : elements) {
        if (!was_before(element, reader)) break;
        if (!seen.contains(element)) return report({reader, read.version, element});
      }
    }
  }

  void find_constraints(int reader, int version) {
    const int writer = writer_[version];
    // A version without a writer is a dirty or garbage read, which other checks report.
    if (writer == no_txn && !history_.is_initial(version)) return;
    for (const auto& [process, versions] : writes_[history_.key_number(version)]) {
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

  /// Adds the constraints to the causal order. Reports one violation per strongly connected
  /// component, and reads from a causally later writer whose outcome is unknown. The cycle search
  /// covers successful writers.
  void report_contradictions() {
    for (const Constraint& constraint : constraints_)
      order_.add_edge(writer_[constraint.earlier], writer_[constraint.version], EdgeType::ww);
    const std::vector<int> component = strong_components(order_, {});
    std::set<int> reported;
    for (const Constraint& constraint : constraints_) {
      const int group = component[writer_[constraint.version]];
      if (component[writer_[constraint.earlier]] == group && reported.insert(group).second)
        report(constraint);
    }
    for (int reader = 0; reader < order_.node_count(); ++reader) {
      for (const int version : versions_read(reader)) {
        const int writer = writer_[version];
        if (writer == no_txn || writer == reader || txn_of(writer).ok()) continue;
        if (component[writer] == component[reader] && reported.insert(component[reader]).second)
          result_.add("causality", Sentence("{}, although in causal order {} {} it only later.",
                                            read_text(reader, version), txn_of(writer).client(),
                                            history_.write_verb()));
      }
    }
  }

  Sentence read_text(int reader, int version) const {
    if (!history_.has_lists || history_.is_initial(version))
      return history_.read_text(txn_of(reader), version);
    return Sentence("{} read key {} up to {}", txn_of(reader).client(), history_.key_text(version),
                    history_.value_text(version));
  }

  void report(const Constraint& constraint) {
    const std::string value = short_json(history_.value_of(constraint.earlier));
    const std::string missing = history_.has_lists ? " without " + value : "";
    result_.add("causality", Sentence("{}{}, although in causal order {} had already {} {} there.",
                                      read_text(constraint.reader, constraint.version), missing,
                                      txn_of(writer_[constraint.earlier]).client(),
                                      history_.has_lists ? "appended" : "written", value));
  }

  const TxnHistory& history_;
  CheckResult& result_;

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

void find_causality_violations(const TxnHistory& history, CheckResult& result) {
  CausalityChecker(history, result).run();
}

}  // namespace eddy

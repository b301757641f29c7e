#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tests/eddy/check/checker.hpp"

// Combines a workload's checker with the checks that apply to every workload, and explains why a
// history is not valid.

namespace eddy {

/// Statistics of the completed operations with one name.
struct OperationStats {
  std::size_t ok = 0;
  std::size_t fail = 0;
  std::size_t info = 0;
  std::size_t refused = 0;  ///< failures that a custom workload may expect; included in `fail`
  // Latency quantiles of the successful operations.
  double p50_ms = 0;
  double p95_ms = 0;
  double p99_ms = 0;
  double max_ms = 0;

  std::size_t count() const { return ok + fail + info; }
};

using StatsByF = std::map<std::string, OperationStats>;
StatsByF operation_stats(const History& history);
/// Adds up ok, fail and info.
OperationStats sum_of(const StatsByF& stats);

/// Returns the number of invocations per second during the main phase.
double achieved_rate(const History& history, Time main_phase);

/// A finding, with context from the history and the messages.
struct Explanation : Finding {
  std::string source;  ///< "workload", a key of Results::other_checks, or possible_cause
  std::optional<std::int64_t> time_ns = {};  ///< the time of the first operation
  std::vector<std::string> evidence = {};    ///< "1.204 s: c4 of n0, write [3,5], ok"
  std::string circumstances = {};            ///< describes the faults that affected its nodes
  std::string cause = {};                    ///< what the messages show, if the caller has them
  std::optional<std::size_t> message = {};   ///< the id of the message that `cause` refers to
};

/// The source of an explanation that may have caused others, but is not an anomaly itself.
inline constexpr const char* possible_cause = "causes";

/// The results of all checks of one history.
struct Results {
  Verdict verdict = Verdict::valid;                 ///< the worst verdict of any check
  CheckResult workload;                             ///< the result of the workload's checker
  std::map<std::string, CheckResult> other_checks;  ///< "availability", "quiescence", ...
  std::vector<Explanation> explanations;            ///< why the verdict is not valid
  std::vector<std::string> notes;                   ///< sentences without a final period
  StatsByF stats;

  bool is_custom = false;        ///< true for a user's own workload
  bool passes_maelstrom = true;  ///< true if Maelstrom would call the test valid
  bool faults_explain = false;   ///< true if faults account for operations that never succeeded

  std::string error;                        ///< why the test ended early, if it did
  std::optional<FailureKind> node_failure;  ///< set if a node caused the error
  std::string broken_invariant;             ///< for FailureKind::broken_invariant

  bool passed() const { return verdict == Verdict::valid; }
  /// Returns the kinds of the explanations, except for possible causes: "lost", "G1a".
  std::set<std::string> anomalies() const;
  /// Whether this test has the same verdict and the same first anomaly as the other, and no anomaly
  /// that the other lacks.
  bool fails_like(const Results& other) const;
  /// Whether faults left too little to check, and nothing else is wrong. A test is never
  /// inconclusive without faults, or if the failing operations ran after the nodes had recovered.
  bool is_inconclusive() const;
};

/// Returns the fields of results.json that follow from the history.
Json to_json(const Results& results);

/// Checks a history from any source. If `strict`, anomalies that Maelstrom overlooks also count.
Results check_history(const Checker& checker, const History& history, const CheckOptions& options,
                      bool strict = false);

// The steps of check_history(), for callers that add checks of their own.

/// Counts the operations of `history`, and runs the checker on `promised`: the same history, or the
/// part of it that the nodes' guarantees cover. Sets no verdict.
Results check_workload(const Checker& checker, const History& history, const History& promised,
                       const CheckOptions& options);

/// Requires has_success() for each operation name.
CheckResult check_stats(const History& history, const Results& results);
/// Whether some operation with this name succeeded, or none had to.
bool has_success(const Results& results, const std::string& f);

/// Reports malformed replies.
CheckResult check_replies(const History& history);

/// Requires each node to complete a final operation, because its final state is unknown otherwise.
/// An operation is final if it is marked as such, or was invoked after `load_end`.
void check_final_ops(const History& history, Time load_end, CheckResult& result);

Verdict worst_verdict(const Results& results);

/// Sets the verdict and the explanations. This is the last step.
void set_verdict(const History& history, bool strict, Results& results);

// Explanations.

/// Returns the findings of all failed checks: possible causes first, then the workload's findings,
/// then the others. Findings with the same kind, nodes and faults are merged.
std::vector<Explanation> explain(const History& history, const Results& results);

/// Counts the errors of the operations named `f`, or of all if `f` is empty, and quotes the first:
/// "2 crash, 1 net-timeout. The first was the read of c1 of n0: \"no handler for read\"."
Sentence errors_of(const History& history, const std::string& f);

/// Returns one line: the error that ended the test, or the first explanation and the other kinds.
std::string why(const Results& results);

/// Formats an explanation for the terminal: its cause, text, evidence and circumstances.
std::vector<std::string> lines_of(const Explanation& explanation);

/// Returns a note for each kind of finding that only --strict would count.
std::map<std::string, std::string> strict_only_notes(const Results& results);

}  // namespace eddy

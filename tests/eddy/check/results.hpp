#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tests/eddy/check/checker.hpp"
#include "tests/eddy/check/explanations.hpp"
#include "tests/eddy/check/faults.hpp"

// Turns the findings of a run into its verdict, explanations and notes. All commands decide here.

namespace eddy {

/// Statistics of the completed operations with one name.
struct OperationStats {
  std::size_t ok = 0;
  std::size_t fail = 0;
  std::size_t info = 0;
  /// Failures that are valid rejections, such as `abort`. Counted only for a custom workload in
  /// which some operation succeeded.
  std::size_t rejected = 0;
  /// Whether one succeeded or was validly rejected. Always true for Checker::restart_operation.
  bool is_served = false;
  std::vector<double> latencies_ms = {};  ///< of the successful operations, in ascending order

  std::size_t count() const { return ok + fail + info; }
  /// Returns a quantile, from 0 to 1, of the latencies. Requires a successful operation.
  double latency_ms(double q) const { return quantile(latencies_ms, q); }
};

using StatsByOperation = std::map<std::string, OperationStats>;
StatsByOperation operation_stats(const Checker& checker, const History& history);
/// Adds up ok, fail and info.
OperationStats sum_of(const StatsByOperation& stats);

/// The results of all checks of one history.
struct HistoryResult {
  Verdict verdict = Verdict::valid;            ///< the worst verdict of any check
  CheckResult workload;                        ///< the result of the workload's checker
  ChecksByName other_checks;                   ///< "availability", "quiescence", ...
  std::vector<Explanation> explanations = {};  ///< why the verdict is not valid
  Notes notes = {};
  StatsByOperation stats;
  bool passes_maelstrom = false;  ///< whether the checks that Maelstrom also has are valid

  bool passed() const { return verdict == Verdict::valid; }
  /// Returns the explanations of anomalies, without those of their possible causes.
  std::vector<Explanation> explained_anomalies() const;
  /// Returns the kinds of explained_anomalies(): "lost", "G1a".
  std::set<std::string> anomalies() const;
  /// Returns the kind of the first anomaly, or "".
  std::string first_anomaly() const;
};

/// Inputs to the checks that a history does not record.
struct TrialFacts {
  /// The guarantee to check after crashes. If not set, Maelstrom's rules apply.
  std::optional<CrashTolerance> tolerance = {};
  bool was_explored = false;    ///< a schedule lost and delayed messages without recording a fault
  ChecksByName checks = {};     ///< results of the checks that the trial ran itself
  FaultKinds idle_faults = {};  ///< those that had no node or message to act on
};

/// Whether the nodes may have stopped for good, because some crashed and they tolerate no crash.
bool may_have_stopped(const History& history, std::optional<CrashTolerance> tolerance);

/// Runs all checks of a history from any source, derives the verdict, and explains it. If `strict`,
/// anomalies that Maelstrom overlooks also count. Without `trial`, nothing is known but the
/// history, and only the workload's checker counts unless `strict`.
HistoryResult check_history(const Checker& checker, const History& history, CheckOptions options,
                            bool strict = false, const std::optional<TrialFacts>& trial = {});

}  // namespace eddy

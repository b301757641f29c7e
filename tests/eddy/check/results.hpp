#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tests/eddy/check/checker.hpp"

// Combines a workload's checker with the checks for all workloads, and explains failures.

namespace eddy {

/// Statistics of the completed operations with one name.
struct OperationStats {
  std::size_t ok = 0;
  std::size_t fail = 0;
  std::size_t info = 0;
  /// Failures that are valid rejections, such as `abort`. Counted only for a custom workload in
  /// which some operation succeeded.
  std::size_t rejected = 0;
  /// Whether an operation succeeded or was validly rejected. True for a restart of a client.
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

/// Returns the number of invocations per second during the main phase.
double achieved_rate(const History& history, Time duration);

/// A finding, with context from the history and the messages.
struct Explanation : Finding {
  std::string source;     ///< workload_check, causes_source or a key of Results::other_checks
  Strings evidence = {};  ///< "1.204 s: c4 of n0, write [3,5], ok"
  std::string active_faults = {};           ///< describes the faults that affected its nodes
  std::string cause = {};                   ///< derived from the messages, if they are available
  std::optional<std::size_t> message = {};  ///< the id of the message that `cause` refers to
};

// Checks that other code refers to by name.
inline constexpr char workload_check[] = "workload";
inline constexpr char stats_check[] = "stats";  ///< also the kind of its findings
inline constexpr char availability_check[] = "availability";
inline constexpr char late_replies_check[] = "late-replies";
inline constexpr char causes_source[] = "causes";  ///< may explain anomalies, but is not one

using ChecksByName = std::map<std::string, CheckResult>;

/// The results of all checks of one history.
struct Results {
  Verdict verdict = Verdict::valid;       ///< the worst verdict of any check
  CheckResult workload;                   ///< the result of the workload's checker
  ChecksByName other_checks;              ///< "availability", "quiescence", ...
  std::vector<Explanation> explanations;  ///< why the verdict is not valid
  StatsByOperation stats;

  bool passed() const { return verdict == Verdict::valid; }
  /// Returns the kinds of the explanations, except for possible causes: "lost", "G1a".
  std::set<std::string> anomalies() const;
  /// Returns the kind of the first explanation that is not a possible cause, or "".
  std::string first_anomaly() const;
};

/// Checks a history from any source. If `strict`, anomalies that Maelstrom overlooks also count.
Results check_history(const Checker& checker, const History& history, const CheckOptions& options,
                      bool strict = false);

/// Combines the results of checks that the caller has run into a verdict, and explains it.
Results combine_checks(const Checker& checker, const History& history, CheckResult workload,
                       ChecksByName other_checks, bool strict);

/// Requires OperationStats::is_served for each operation name.
CheckResult check_some_succeed(const History& history, const StatsByOperation& stats);

/// Reports malformed replies.
CheckResult check_reply_format(const History& history);

/// Requires each node to complete a final operation, because its final state is unknown otherwise.
/// An operation is final if it is marked as such, or was invoked after `load_end`.
void check_nodes_recover(const History& history, Time load_end, CheckResult& result);

}  // namespace eddy

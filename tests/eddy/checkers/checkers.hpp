#pragma once

#include <algorithm>
#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "tests/eddy/checkers/findings.hpp"
#include "tests/eddy/history/history.hpp"
#include "tests/eddy/time/scheduler.hpp"

namespace eddy {

/// Jepsen's set-full checker: from some moment on, an element that operation `add` put into the set
/// must be in every read. An element that was known to be in the set and is missing from the latest
/// read is "lost"; one that an earlier read missed is "stale".
///
/// Figures: "attempt-count", "duplicated-count" (always 0), "worst-stale", and "lost",
/// "never-read", "stale" with their counts and "stable-count". "stable-latencies" and
/// "lost-latencies" are quantiles in whole ms; they are missing if there are no such elements.
CheckResult check_set_full(const History& history, const std::string& add);

/// Every final read of a counter must return the sum of all acknowledged adds, plus any of the adds
/// with an unknown outcome.
///
/// Figures: "error-count", "errors" (ops), "final-reads" and "acceptable" (the possible
/// sums, as closed ranges in ascending order). Throws CheckerError if Maelstrom's checker would
/// fail: "non-integer-final-read", "non-integer-delta", "sum-overflow" (64 bits),
/// "too-many-acceptable-sums".
CheckResult check_counter(const History& history, const CheckOptions& options = {});

/// The completed operations of one kind.
struct OperationStats {
  std::size_t ok = 0;
  std::size_t fail = 0;
  std::size_t info = 0;
  std::size_t refused = 0;  ///< failures that a user's workload may expect; included in `fail`
  // Quantiles of the time from invocation to ok.
  double p50_ms = 0;
  double p95_ms = 0;
  double p99_ms = 0;
  double max_ms = 0;

  std::size_t count() const { return ok + fail + info; }
};

using StatsByF = std::map<std::string, OperationStats>;
StatsByF operation_stats(const History& history);
/// Without the latencies.
OperationStats sum_of(const StatsByF& stats);

/// Operations per second that began in the main phase.
double achieved_rate(const History& history, Time main_phase);

/// The value at floor(n * q) of n sorted ones, or the last.
template <class T>
T quantile(const std::vector<T>& sorted, double q) {
  const auto index = static_cast<std::size_t>(q * static_cast<double>(sorted.size()));
  return sorted[std::min(index, sorted.size() - 1)];
}

}  // namespace eddy

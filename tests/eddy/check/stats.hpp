#pragma once

#include <algorithm>
#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "tests/eddy/check/history.hpp"

namespace eddy {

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

#pragma once

// The table of metrics, from which reports, --help and the check of --limits take names and units.

#include "tests/eddy/text.hpp"

namespace eddy {

struct Metric {
  std::string name;
  std::string unit;        ///< a phrase that follows the value
  Strings workloads = {};  ///< empty if every workload has this metric
};

/// OP stands for each kind of operation in the workload.
inline const std::vector<Metric> metric_table = {
    {"ops", "operations"},
    {"ok-fraction", "successes per operation"},
    {"msgs", "messages between servers"},
    {"msgs/op", "messages between servers per operation"},
    {"bytes/op", "bytes between servers per operation"},
    {"stable-p50-ms", "ms until the last read that missed a value, median", {"broadcast"}},
    {"stable-max-ms", "ms until the last read that missed a value, maximum", {"broadcast"}},
    {"lag-ms", "ms for which reads missed an acknowledged write, maximum", {"g-counter", "kafka"}},
    {"lag-ms", "ms for which a written key still read as null, maximum", {"txn-rw-register"}},
    {"OP-p50-ms", "ms until a successful reply, median"},
    {"OP-p99-ms", "ms until a successful reply, 99th percentile"}};

inline const std::map<std::string, Strings> operations_by_workload = {
    {"echo", {"echo"}},
    {"unique-ids", {"generate"}},
    {"broadcast", {"broadcast", "read"}},
    {"g-counter", {"add", "read"}},
    {"kafka", {"send", "poll", "list_committed_offsets"}},
    {"txn-rw-register", {"txn"}}};

/// Returns the metrics that a test of this workload can measure, in the order of the table.
inline std::vector<Metric> metrics_of(const std::string& workload) {
  std::vector<Metric> metrics;
  for (const Metric& metric : metric_table) {
    if (metric.name.starts_with("OP"))
      for (const std::string& operation : operations_by_workload.at(workload))
        metrics.push_back({operation + metric.name.substr(2), metric.unit});
    else if (metric.workloads.empty() || contains(metric.workloads, workload))
      metrics.push_back(metric);
  }
  return metrics;
}

/// Computes a quantile as Jepsen does. The list must not be empty.
inline double quantile(std::vector<double> numbers, double fraction) {
  std::ranges::sort(numbers);
  const auto index = static_cast<std::size_t>(fraction * static_cast<double>(numbers.size()));
  return numbers[std::min(index, numbers.size() - 1)];
}

/// Prints a value with about three significant digits. A fraction is never rounded up to 1.
inline std::string format_metric(double value) {
  if (value < 1) value = std::min(value, 0.999);
  return value >= 100 ? fixed(value, 0) : text(std::setprecision(3), value);
}

}  // namespace eddy

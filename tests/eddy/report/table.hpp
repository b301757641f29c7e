#pragma once

#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include "tests/eddy/check/json.hpp"

namespace eddy {

/// The name of a metric and its exclusive upper bound. The metrics are `msgs/op`, `bytes/op`,
/// `median-ms` and `max-ms` (stable latency), `lag-s`, and latencies such as `send-p99-ms`.
using Limit = std::pair<std::string, double>;
using Limits = std::vector<Limit>;

/// Returns a test's row: {"verdict", "why", "metrics": [{"name", "value", "limit", "kept"}],
/// "may-repeat"}. A valid test that exceeds a limit is "over limit", or "unknown" if the machine
/// was busy. `may-repeat` is true if the machine was busy and the test missed only time limits or
/// its availability. Throws UsageError for an unknown metric.
Json make_row(const Json& results, const Limits& limits = {});

/// Formats a row's metrics: "msgs/op 1.08 (< 30), lag-s 0.1".
std::string format_metrics(const Json& row);

/// Writes index.html, a page that shows {"title", "subtitle", "rows"}. Besides the fields of
/// make_row(), a row has `name`, `title`, `options`, and optionally `program` and a link `report`.
void write_table(const std::filesystem::path& directory, Json table);

}  // namespace eddy

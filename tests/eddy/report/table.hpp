#pragma once

#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include "tests/eddy/check/json.hpp"

namespace eddy {

/// Upper limits for figures of a test. Figures are `msgs/op`, `bytes/op`, and times that end with
/// their unit: `median-ms` and `max-ms` of the stable latency, `lag-s`, and `send-p99-ms` or the
/// like.
using Limits = std::vector<std::pair<std::string, double>>;

/// A test's row of a table: {"verdict", "why", "figures", "may-repeat"}. A figure is {"name",
/// "value", "limit", "kept"}; `limit` may be null. The verdict of a valid test beyond a limit is
/// "over limit", or "unknown" if the machine was too busy to measure it. `may-repeat` says that
/// a busy machine can explain all that is wrong: missed time limits, or availability. Throws
/// std::invalid_argument for an unknown figure.
Json row_of(const Json& results, const Limits& limits = {});

/// "msgs/op 1.08 (< 30), lag-s 0.1"
std::string figures_text(const Json& row);

/// Writes index.html into the directory: a page for {"title", "subtitle", "rows"}. Besides the
/// fields of row_of(), rows have `name`, `title`, `options`, and perhaps `report`, the path of the
/// test's page from the directory.
void write_table(const std::filesystem::path& directory, Json table);

}  // namespace eddy

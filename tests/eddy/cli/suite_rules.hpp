#pragma once

#include <filesystem>
#include <string>

#include "tests/eddy/report/suite_table.hpp"

// The rules of a suite: which program runs a part, and whether the part passes.

namespace eddy {

/// Returns the absolute path of the executable in `directory` that is named [maelstrom-]WORKLOAD,
/// with any extension. An underscore may replace a dash, and Fly.io's `counter` and `txn` count as
/// workloads. Returns an empty path unless there is exactly one.
std::filesystem::path find_program(const std::filesystem::path& directory,
                                   const std::string& workload);

/// Judges the part by its limits and its results.json.
void judge_part(const Json& results, SuitePart& part);

}  // namespace eddy

#pragma once

#include <filesystem>
#include <string>

#include "tests/eddy/report/suite_table.hpp"

// The rules of a suite: which program runs a part, and whether the part passes.

namespace eddy {

/// Returns the absolute path of the executable in `directory` whose name best matches the part,
/// or an empty path. Recognizes names such as `grow-only-counter`, `kafka_log.py`,
/// `3c-broadcast` and `challenge4`. Prefers a program for exactly this part, then one for the whole
/// challenge, then one for a later part. Never returns a program for an earlier part.
std::filesystem::path find_program(const std::filesystem::path& directory, const std::string& part,
                                   const std::string& workload);

/// Judges the part by its limits and its results.json.
void judge_part(const Json& results, SuitePart& part);

}  // namespace eddy

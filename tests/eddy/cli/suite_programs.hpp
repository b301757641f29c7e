#pragma once

#include <filesystem>
#include <string>

namespace eddy {

/// Finds the program for a part of a suite by the names of the executable files in a directory,
/// whatever their language and their author's naming: `grow-only-counter`, `kafka_log.py`,
/// `3c-broadcast`, `challenge4`. A program for this very part comes first, then one for all parts
/// of the challenge, then one for a later part. One for an earlier part is never used. Returns an
/// absolute path, or an empty one.
std::filesystem::path find_program(const std::filesystem::path& directory, const std::string& part,
                                   const std::string& workload);

}  // namespace eddy

#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "tests/eddy/run/trial.hpp"

// Reads and writes the files in which trials are saved. The directory of a test that Maelstrom ran
// can be read like one of eddy's. If a file is inaccessible or damaged, the functions throw
// std::runtime_error with its name and the reason.

namespace eddy {

/// Creates and returns the directory <root>/<workload>/<time>, and links <root>/latest to it.
std::filesystem::path create_store_directory(const std::filesystem::path& root,
                                             const std::string& workload);

std::string read_file(const std::filesystem::path& path);

inline std::string read_file_if_any(const std::filesystem::path& path) {
  return std::filesystem::exists(path) ? read_file(path) : "";
}

/// Creates or replaces the file atomically.
void write_file(const std::filesystem::path& path, const std::string& text);

/// Writes results.json. It includes the fields of `provenance`, which say how the trial was run.
void write_results(const std::filesystem::path& directory, const Trial& trial,
                   const Json& provenance);

/// If Maelstrom ran the test, checks its history, and adds Maelstrom's verdict and message counts.
Json read_results(const std::filesystem::path& directory);

/// Returns the history in the format of history.jsonl, or "" if there is none.
std::string read_saved_history(const std::filesystem::path& directory);

/// Returns the test's consistency models, or else Maelstrom's default. Throws HistoryError.
Strings read_models(const std::filesystem::path& directory);

/// Returns the place in results.json of a metric such as `msgs/op` or `send-p99-ms`, or nothing if
/// no metric has that name.
std::optional<Json::json_pointer> find_metric(const std::string& name);

}  // namespace eddy

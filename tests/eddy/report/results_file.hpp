#pragma once

// Writes and reads results.json. The directory of a test that Maelstrom ran can be read like one of
// eddy's. The functions throw std::runtime_error if a file is inaccessible or damaged.

#include <filesystem>
#include <map>
#include <string>

#include "tests/eddy/run/trial.hpp"

namespace eddy {

/// How a trial was started.
struct Provenance {
  std::string again = {};  ///< the command that reproduces the trial
  Json schedule = {};      ///< the deviations of an explored trial, in words
  Json options = {};
  std::string build = {};  ///< of eddy
};

void write_results(const std::filesystem::path& directory, const Trial& trial,
                   const Provenance& from);

/// If Maelstrom ran the test, checks its history, and adds Maelstrom's verdict and message counts.
Json read_results(const std::filesystem::path& directory);

/// Returns the history in the format of history.jsonl, or "" if there is none.
std::string read_saved_history(const std::filesystem::path& directory);

/// Returns the test's consistency models, or else Maelstrom's default. Throws HistoryError.
Strings read_models(const std::filesystem::path& directory);

/// The parts of results.json by which a suite judges a test.
struct SavedResults {
  Verdict verdict = Verdict::unknown;  ///< Maelstrom's, if it ran the test
  bool has_error = false;
  std::string why = {};
  Strings notes = {};
  bool was_busy = false;
  bool lacks_only_availability = false;
  std::map<std::string, double> metrics = {};  ///< see is_metric()
};

SavedResults parse_results(const Json& results);

/// Whether the name is `msgs/op`, `bytes/op`, `median-ms`, `max-ms`, `lag-s`, or that of a latency,
/// such as `send-p99-ms`.
bool is_metric(const std::string& name);

}  // namespace eddy

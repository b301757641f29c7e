#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "tests/eddy/report/store.hpp"
#include "tests/eddy/run/run.hpp"

namespace eddy {

/// Runs a test for the user: keeps its files in a directory of the store, and prints them.
class SavedTest {
 public:
  /// `command` repeats the test.
  SavedTest(Store& store, std::filesystem::path directory, std::string command)
      : store_(store), directory_(std::move(directory)), command_(std::move(command)) {}

  /// Runs the test, and writes history.jsonl, messages.jsonl.gz, results.json and, unless it
  /// passes, timeline.txt. If an exception ends the test, writes what happened until then and
  /// rethrows it.
  void run(const TestOptions& options, Hooks hooks = {});

  /// Writes the results of a test whose process has died.
  void record_error(const TestOptions& options, const std::string& error);

  /// Adds the deviations of an explored schedule to results.json.
  void record_schedule(const Words& deviations);

  const Trial& trial() const { return trial_; }

  /// Writes report.html, and prints where it is.
  void show_report();

  /// Prints the most important events, the command that repeats the test, and where its report is.
  void show();

  /// The same for a test that failed. With `shrinks`, shows the smallest simulated test that fails
  /// in the same way instead. Its files go into the subdirectory `smallest`.
  void show_failure(bool shrinks);

 private:
  Json results_json() const;
  void write_results(const Json& results);
  bool show_smallest();

  Store& store_;
  std::filesystem::path directory_;
  std::string command_;
  Trial trial_;
  Words excerpt_;  ///< of the timeline; empty if the test passed
};

}  // namespace eddy

#pragma once

#include <filesystem>
#include <string>

#include "tests/eddy/report/store.hpp"
#include "tests/eddy/run/run.hpp"

namespace eddy {

/// Runs a test, saves its files in a directory of the store, and shows them to the user.
class SavedTest {
 public:
  /// `command` is the command line that reproduces the test.
  SavedTest(Store& store, std::filesystem::path directory, std::string command)
      : store_(store), directory_(std::move(directory)), command_(std::move(command)) {}

  /// Runs the test, and writes history.jsonl, messages.jsonl.gz, results.json and, unless it
  /// passes, timeline.txt. If an exception aborts the test, saves the partial results and
  /// rethrows it.
  void run(const TestOptions& options, Hooks hooks = {});

  /// Writes the results of a test whose process has died.
  void record_error(const TestOptions& options, const std::string& error);

  /// Writes results.json again, with the fields of `extra` added.
  void write_results(const Json& extra = Json::object());

  const Trial& trial() const { return trial_; }

  /// Writes report.html, and prints its path, an excerpt of the timeline, and the command. If
  /// `shrinks` is set and the test failed, prints these for the smallest failing test instead,
  /// which is saved in the subdirectory `smallest`.
  void show(bool shrinks);

 private:
  bool try_shrinking();
  bool show_smallest();

  Store& store_;
  std::filesystem::path directory_;
  std::string command_;
  Trial trial_;
  Strings excerpt_;  ///< of the timeline; empty if the test passed
};

}  // namespace eddy

#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "tests/eddy/report/results_file.hpp"

// The table of a suite's results, for the terminal and as a page.

namespace eddy {

struct Metric {
  std::string name;                  ///< see is_metric()
  std::optional<double> limit = {};  ///< exclusive
  std::optional<double> value = {};

  bool is_time() const { return !name.ends_with("/op"); }
  bool meets_limit() const { return !limit || (value && *value < *limit); }
};

/// A row of the table: one test of a suite, and its results.
struct SuitePart {
  /// From best to worst. `error` means that an error ended the trial.
  enum class Status { valid, unknown, not_run, over_limit, invalid, error };

  std::string name;
  std::string title;
  std::string workload;
  std::string options;            ///< of `eddy test`
  std::filesystem::path program;  ///< empty if the options contain --bin, or if none was found
  std::vector<Metric> limits;

  Status status = Status::not_run;
  std::string why;
  std::vector<Metric> metrics;
  Strings notes;
  std::string report;      ///< a link, relative to the page
  bool may_rerun = false;  ///< on a busy machine, it missed only time limits or its availability
};

/// Judges the part by its results and its limits.
void judge_part(const SavedResults& results, SuitePart& part);

/// Returns the part's lines for the terminal.
std::string format_row(const SuitePart& part);

/// Writes index.html, and returns the data that it shows.
Json write_table(const std::filesystem::path& directory, const std::string& title,
                 const std::string& subtitle, const std::vector<SuitePart>& parts);

}  // namespace eddy

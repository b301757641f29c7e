#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "tests/eddy/check/json.hpp"
#include "tests/eddy/check/text.hpp"

// The table of a suite's results, for the terminal and as a page.

namespace eddy {

struct PartMetric {
  std::string name;                  ///< see find_metric()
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
  std::vector<PartMetric> limits;

  Status status = Status::not_run;
  std::string why;
  std::vector<PartMetric> metrics;
  Strings notes;
  std::string report;      ///< a link, relative to the page
  bool may_rerun = false;  ///< on a busy machine, it missed only time limits or its availability
};

/// Returns the part's lines for the terminal.
std::string format_row(const SuitePart& part);

/// Writes index.html, and returns the data that it shows.
Json write_table(const std::filesystem::path& directory, const std::string& title,
                 const std::string& subtitle, const std::vector<SuitePart>& parts);

}  // namespace eddy

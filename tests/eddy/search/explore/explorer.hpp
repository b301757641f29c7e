#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tests/eddy/search/explore/schedule_driver.hpp"
#include "tests/eddy/search/search.hpp"

// Model checking: a breadth-first search through the schedules of a tiny test.

namespace eddy {

/// The trial of one schedule, up to its end or to a known state.
struct ExploredTrial {
  DriverLog log = {};
  TrialResult::Status status = TrialResult::Status::passed;
  std::string why = {};        ///< if it failed
  std::string signature = {};  ///< see TrialResult::signature()
  bool is_pruned = false;
  Notes notes = {};  ///< if it passed
};

/// Runs the schedule. Throws UsageError if the trial has no such choice point or deviation.
ExploredTrial run_schedule(const ExploredTest& test, const Schedule& schedule,
                           const StateHashes* known = nullptr);

struct ExploreOptions {
  std::uint64_t deviations = 2;           ///< the maximum per schedule
  std::uint64_t max_events = UINT64_MAX;  ///< the exploration stops soon after this many
  std::uint64_t processes = 1;
  OnProgress on_progress = [](const std::string&) {};
};

/// Counts the schedules that have the same number of deviations.
struct DeviationLevel {
  std::size_t deviations;
  std::uint64_t total;
  std::uint64_t run = 0;     ///< so far, including pruned ones
  std::uint64_t pruned = 0;  ///< reached a state that an earlier trial had reached
  std::uint64_t inconclusive = 0;
};

struct FailingSchedule {
  ExploredTest test;
  Schedule schedule;
  std::string why;
  std::string signature;
};

/// The verdict is also unknown if the regular schedule is inconclusive.
struct Exploration : SearchResult {
  std::vector<DeviationLevel> levels;
  std::optional<FailingSchedule> failure;  ///< the first with the fewest deviations
  std::uint64_t events = 0;
  std::uint64_t run = 0;  ///< schedules of all levels
  std::uint64_t inconclusive = 0;
};

/// Runs all schedules without deviations, then with one, and so on, until one fails. Of those that
/// reach the same state, only the first runs to its end. `processes` does not affect the result.
Exploration explore(const ExploredTest& test, const ExploreOptions& options);

/// Removes operations while the test still fails in the same way with at most as many deviations.
FailingSchedule with_fewer_operations(FailingSchedule failing, ExploreOptions options);

}  // namespace eddy

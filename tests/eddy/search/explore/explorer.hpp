#pragma once

#include <cstdint>
#include <functional>
#include <limits>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tests/eddy/run/run.hpp"
#include "tests/eddy/search/explore/director.hpp"

namespace eddy {

/// One schedule, run to its end or to a known state.
struct ExploredRun : RunTrace {
  enum class End : std::uint8_t {
    passed,
    inconclusive,  ///< see Results::is_inconclusive()
    failed,
    pruned  ///< it reached a known state
  };

  End end = End::failed;
  std::string anomalies;  ///< if it failed
  Words notes = {};       ///< about its nodes
};

/// Runs the schedule. Throws std::invalid_argument if the run has no such choice point or
/// deviation.
ExploredRun run_schedule(const ExploredTest& test, const Schedule& schedule,
                         const StateHashes* known = nullptr);

struct ExploreOptions {
  std::uint64_t deviations = 2;  ///< per schedule, at most
  /// Ends the exploration, roughly.
  std::uint64_t max_events = std::numeric_limits<std::uint64_t>::max();
  unsigned processes = 1;
};

/// The schedules with a certain number of deviations.
struct LevelCounts {
  std::uint64_t total = 0;
  std::uint64_t run = 0;           ///< so far, including pruned ones
  std::uint64_t pruned = 0;        ///< ended in a state of an earlier one
  std::uint64_t inconclusive = 0;  ///< see Results::is_inconclusive()
};

struct Failure {
  Schedule schedule;
  std::string anomalies;
};

struct Exploration {
  std::vector<LevelCounts> levels;  ///< by the number of deviations
  std::uint64_t schedules = 0;      ///< that were run
  std::uint64_t events = 0;
  std::optional<Failure> failure;  ///< the first with the fewest deviations
  std::set<std::string> notes;     ///< of the regular schedule
  bool interrupted = false;
};

/// Runs all schedules without deviations, then with one, and so on, until one fails. Of schedules
/// that reach the same state, only the first is run to its end. The result does not depend on the
/// number of processes.
Exploration explore(const ExploredTest& test, const ExploreOptions& options,
                    const std::function<void(const Exploration&)>& on_progress);

struct FailingTest {
  ExploredTest test;
  Failure failure;
};

/// Removes operations as long as some schedule with no more deviations fails in the same way.
FailingTest with_fewer_operations(FailingTest failing, ExploreOptions options,
                                  const std::function<void(const Exploration&)>& on_progress);

}  // namespace eddy

#pragma once

#include <cstdint>
#include <functional>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <unordered_set>
#include <vector>

#include "tests/eddy/run/run.hpp"
#include "tests/eddy/search/explore/schedule.hpp"

namespace eddy {

/// A state of a run, as a hash.
using StateHash = std::uint64_t;
using StateHashes = std::unordered_set<StateHash>;

/// Thrown to abort a run in a state whose successors another run has already explored.
struct Pruned {};

/// A point of a run at which it may deviate, and how.
struct ChoicePoint {
  std::uint32_t number;
  StateHash state;
  std::vector<Deviation> offered;
};

/// What a driver records of its run.
struct RunTrace {
  Strings deviations;                      ///< one sentence per deviation so far
  std::vector<ChoicePoint> choice_points;  ///< those after the schedule's last deviation
  std::uint64_t events = 0;                ///< of nodes and services
};

/// Returns the driver of one schedule: the run deviates only at the schedule's choice points. A
/// run that reaches a `known` state ends with Pruned. The arguments must outlive the driver.
std::shared_ptr<TrialDriver> make_driver(const ExploredTest& test, const Schedule& schedule,
                                         RunTrace& trace, const StateHashes* known = nullptr);

/// One schedule, run to its end or to a known state.
struct ExploredRun : RunTrace {
  enum class End : std::uint8_t { passed, inconclusive, failed, pruned };

  End end = End::failed;
  std::string anomalies;  ///< if it failed
  Strings notes = {};     ///< about its nodes
};

/// Runs the schedule. Throws UsageError if the run has no such choice point or
/// deviation.
ExploredRun run_schedule(const ExploredTest& test, const Schedule& schedule,
                         const StateHashes* known = nullptr);

struct ExploreOptions {
  std::uint64_t deviations = 2;  ///< the maximum per schedule
  /// The exploration stops soon after this many events.
  std::uint64_t max_events = std::numeric_limits<std::uint64_t>::max();
  unsigned processes = 1;
};

/// The schedules with a certain number of deviations.
struct LevelCounts {
  std::uint64_t total = 0;
  std::uint64_t run = 0;           ///< so far, including pruned ones
  std::uint64_t pruned = 0;        ///< reached a state that an earlier run had reached
  std::uint64_t inconclusive = 0;  ///< see Results::is_inconclusive()
};

struct Failure {
  Schedule schedule;
  std::string anomalies;
};

struct Exploration {
  std::vector<LevelCounts> levels;  ///< by the number of deviations
  std::uint64_t schedules = 0;      ///< how many have run
  std::uint64_t events = 0;
  std::optional<Failure> failure;  ///< the first with the fewest deviations
  Strings notes;                   ///< about the nodes, from the regular schedule
  bool interrupted = false;

  std::uint64_t inconclusive() const {
    std::uint64_t sum = 0;
    for (const LevelCounts& level : levels) sum += level.inconclusive;
    return sum;
  }
  /// Whether the regular schedule and at least half of all schedules could be checked.
  bool is_conclusive() const {
    return levels[0].inconclusive == 0 && 2 * inconclusive() <= schedules;
  }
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

#pragma once

#include <cstdint>
#include <memory>
#include <unordered_set>
#include <vector>

#include "tests/eddy/run/run.hpp"
#include "tests/eddy/search/explore/schedule.hpp"
#include "tests/eddy/search/explore/script.hpp"

// Makes a trial follow a script and a schedule, and records where else it could have deviated.

namespace eddy {

/// A tiny test whose schedules are all run. They may deviate until its time limit.
struct ExploredTest : Test {
  ClientScript script;
  Time fault_duration = 1s;  ///< how long a node is cut off, paused or dead

  /// Processes do not report their timers, so a wait for their next timer lasts as long as a fault.
  bool sees_timers() const { return hosting != Hosting::traced; }
};

using StateHash = std::uint64_t;
using StateHashes = std::unordered_set<StateHash>;

/// Thrown to abort a trial in a state whose successors another trial has already explored.
struct Pruned {};

/// A moment at which a trial may deviate, and how.
struct ChoicePoint {
  std::uint32_t number;
  StateHash state;
  std::vector<Deviation> offered;
};

/// The record that a driver keeps of its trial.
struct DriverLog {
  Strings deviations;                      ///< one sentence per deviation so far
  std::vector<ChoicePoint> choice_points;  ///< those after the schedule's last deviation
  std::uint64_t events = 0;                ///< of nodes and services
};

/// Returns the driver of one schedule. It throws Pruned in a `known` state, and UsageError if a
/// choice point does not offer the scheduled deviation. The arguments must outlive the driver.
std::shared_ptr<TrialDriver> make_driver(const ExploredTest& test, const Schedule& schedule,
                                         DriverLog& log, const StateHashes* known = nullptr);

}  // namespace eddy

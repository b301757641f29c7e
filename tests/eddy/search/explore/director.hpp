#pragma once

#include <cstdint>
#include <memory>
#include <unordered_set>
#include <vector>

#include "tests/eddy/run/run.hpp"
#include "tests/eddy/search/explore/schedule.hpp"

namespace eddy {

/// A state of a run, as a hash.
using StateHash = std::uint64_t;
using StateHashes = std::unordered_set<StateHash>;

/// Thrown to end a run in a state that another run has reached, because what can follow is known.
/// Only the explorer catches it.
struct Pruned {};

/// A point of a run at which it may deviate, and how.
struct ChoicePoint {
  std::uint32_t number;
  StateHash state;
  std::vector<Deviation> offered;
};

/// What a director records of its run.
struct RunTrace {
  Words deviations;                        ///< one sentence per deviation so far
  std::vector<ChoicePoint> choice_points;  ///< those after the schedule's last deviation
  std::uint64_t events = 0;                ///< of nodes and services
};

/// Returns the director of one schedule: everything is regular except at its choice points. A run
/// that reaches a `known` state ends with Pruned. The arguments must outlive the director.
std::shared_ptr<Director> make_director(const ExploredTest& test, const Schedule& schedule,
                                        RunTrace& trace, const StateHashes* known = nullptr);

}  // namespace eddy

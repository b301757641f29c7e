#pragma once

#include <deque>

#include "tests/eddy/run/trial.hpp"
#include "tests/eddy/run/worker.hpp"

namespace eddy {

/// Lets a simulated cluster run on after its last operation, and sets `trial.quiescent` and
/// `trial.converged`. `ports` has one connection to each node.
///
/// Nodes without heartbeats must become quiescent. Other nodes, including unknown programs, only
/// have to converge, and need no extra time if they already agree after the final phase.
void check_final_state(const TrialContext& context, std::deque<NetworkPort>& ports, Trial& trial);

}  // namespace eddy

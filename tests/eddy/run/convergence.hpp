#pragma once

// Checks that a simulated cluster settles down after its last operation.

#include "tests/eddy/run/worker.hpp"

namespace eddy {

/// Lets the cluster run on, and sets Trial::quiescent and Trial::converged. `ports` has one
/// connection to each node.
///
/// Nodes without heartbeats must become quiescent. Other nodes, including unknown programs, only
/// have to converge, and need no extra time if they already agree after the final phase.
void wait_for_convergence(const TrialContext& context, const Ports& ports);

}  // namespace eddy

#pragma once

#include "tests/eddy/check/checker.hpp"

// Checks the guarantees of glomers::CrashTolerance.

namespace eddy {

/// Returns the history as CrashTolerance::survivors sees it: an operation that succeeded on a node
/// that later crashed has an unknown outcome.
History history_of_survivors(History history);

/// Checks that acknowledged data survived the crashes. Maelstrom's checkers cannot do this, because
/// they do not compare the final reads of different nodes. Each node that received final operations
/// must also complete one. Requires Op::phase.
CheckResult check_crash_tolerance(const Checker& checker, const History& history);

}  // namespace eddy

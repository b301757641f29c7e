#pragma once

#include "tests/eddy/search/explore/schedule.hpp"

namespace eddy {

/// Draws operations for the threads in turn, and so for the nodes in turn. The first two are writes
/// that conflict, and all operations use the same keys: a few operations of the usual load would
/// seldom meet.
ClientScript drawn_script(const TestOptions& options, std::size_t count);

/// A short script with each kind of operation that drawn scripts have.
ClientScript example_script(const TestOptions& options);

/// Throws std::invalid_argument if a built-in workload has no such operation, or if a value has the
/// wrong form. Clients would take it for another operation, or the node would be blamed.
void check_script(const TestOptions& options, const ClientScript& script);

}  // namespace eddy

#pragma once

#include "tests/eddy/report/message_log.hpp"
#include "tests/eddy/run/trial.hpp"

// Explains a failure with the trial's messages, which checkers do not see.

namespace eddy {

/// Adds to a trial's results why a value was lost, that seq-kv returned a stale value, where a
/// message was when a poll skipped it, that the nodes never communicated, which operations timed
/// out without a fault, or which message a node received last before it died. Never changes the
/// verdict.
void add_causes(const MessageLog& log, Trial& trial);

}  // namespace eddy

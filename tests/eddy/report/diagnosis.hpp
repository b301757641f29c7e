#pragma once

#include "tests/eddy/report/message_log.hpp"
#include "tests/eddy/run/trial.hpp"

namespace eddy {

/// Adds to a trial's results what only its messages can show: why a value was lost, that seq-kv
/// returned a stale value, where a message was when a poll skipped it, that the nodes never
/// communicated, and which operations timed out without a fault. Never changes the verdict.
void add_causes(const MessageLog& log, Trial& trial);

/// If a node died, appends the last message that it received to the error.
void add_last_message(const MessageLog& log, Results& results);

}  // namespace eddy

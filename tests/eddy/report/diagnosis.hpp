#pragma once

#include "tests/eddy/report/message_log.hpp"
#include "tests/eddy/run/trial.hpp"

// Explains a failure with the trial's messages, which checkers do not see.

namespace eddy {

/// Adds evidence from the messages to the trial's explanations, notes or error: why a value was
/// lost, for example, or which message a node received last before it died. Never changes the
/// verdict.
void add_causes(const MessageLog& log, Trial& trial);

}  // namespace eddy

#pragma once

#include "tests/eddy/report/message_log.hpp"
#include "tests/eddy/run/trial.hpp"

// Explains a failure with the trial's messages, which checkers do not see.

namespace eddy {

/// Returns the trial's outcome with the causes that its messages show: why a value was lost, for
/// example, or which message a node received last before it died. The status stays the same.
TrialResult diagnose(const Trial& trial, const MessageLog& log);

}  // namespace eddy

#pragma once

#include "tests/eddy/report/message_log.hpp"
#include "tests/eddy/run/trial.hpp"

// Explains a failure with the trial's messages, which checkers do not see: causes and a timeline.

namespace eddy {

/// Returns the trial's result, with causes inferred from its messages: why a value was lost, for
/// example, or which message a node received last before it died. The status stays the same.
TrialResult diagnose(const Trial& trial, const MessageLog& log);

struct Timeline {
  Strings lines;
  Strings excerpt;  ///< the most important lines, with "..." for gaps; usually at most 40
};

/// The timeline of a trial with more messages has only those around the first violation.
inline constexpr std::size_t max_timeline_messages = 50'000;

/// Lists operations, faults, and messages between nodes and services, up to the last operation or,
/// if a node failed, to the end. Repeated messages, such as heartbeats, are only counted.
Timeline build_timeline(const Trial& trial, const MessageLog& log);

}  // namespace eddy

#pragma once

#include "tests/eddy/report/message_log.hpp"
#include "tests/eddy/run/trial.hpp"

// Explains a failure with the trial's messages, which checkers do not see: evidence and a timeline.

namespace eddy {

/// Returns the trial's result, with facts from its messages: what became of a message with a
/// missing value, for example, or which message a node received last before it died.
TrialResult diagnose(const Trial& trial, const MessageLog& log);

struct Timeline {
  Strings lines;
  Strings excerpt;  ///< all of a short timeline, or about 40 important lines with "..." for gaps
};

/// The timeline of a trial with more messages has only those around the first violation.
inline constexpr std::size_t max_timeline_messages = 50'000;

/// Lists operations, faults, and messages between nodes and services, up to the last operation or,
/// if a node failed, to the end. Repeated messages, such as heartbeats, are only counted.
Timeline build_timeline(const Trial& trial, const MessageLog& log);

}  // namespace eddy

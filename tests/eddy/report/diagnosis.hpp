#pragma once

#include <string>
#include <vector>

#include "tests/eddy/report/message_log.hpp"
#include "tests/eddy/run/trial.hpp"

namespace eddy {

/// Adds to a trial's results what only its messages can show: why a value was lost, that seq-kv
/// returned a stale value, where a message was when a poll skipped it, that the nodes never
/// communicated, and which operations timed out without a fault. Never changes the verdict.
void add_causes(const MessageLog& log, Trial& trial);

/// If a node died, appends the last message that it received to the error.
void add_last_message(const MessageLog& log, Results& results);

/// What happened in a test, a line for each event, in the order of time.
struct Timeline {
  std::vector<std::string> lines;
  /// The numbers of the lines, the most important first.
  std::vector<std::size_t> key_lines;
};

/// The events until the last operation ended, or all if a node failed: operations, faults, and
/// messages between nodes and services. Repeats of a message, such as heartbeats, are only counted.
Timeline timeline(const Trial& trial, const MessageLog& messages);

/// The timeline if it is short, else its most important lines. At most 40 lines.
std::vector<std::string> excerpt(const Timeline& timeline);

}  // namespace eddy

#pragma once

#include <string>
#include <vector>

#include "tests/eddy/report/message_log.hpp"
#include "tests/eddy/run/trial.hpp"

namespace eddy {

/// Adds to a trial's results what only its messages show:
/// - to each explanation of a lost value, or of a counter that is too low, a "cause": "n1 never got
///   value 1: the message with it was lost at 0.880 s.";
/// - where a message was when a poll skipped it;
/// - that nodes sent each other nothing, or that an exception ended a thread of one;
/// - to which requests nodes did not reply;
/// - to the notes, which message a node repeats too soon.
void add_causes(const MessageLog& messages, Trial& trial);

/// If a node has died, adds the last message that it received to the error.
void add_last_message(const MessageLog& messages, Results& results);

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

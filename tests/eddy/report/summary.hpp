#pragma once

#include <string>

#include "tests/eddy/report/message_log.hpp"
#include "tests/eddy/run/trial.hpp"

// Describes a test in text: its diagnosis, its timeline and its summary.

namespace eddy {

/// Adds to a trial's results what only its messages can show: why a value was lost, that seq-kv
/// returned a stale value, where a message was when a poll skipped it, that the nodes never
/// communicated, and which operations timed out without a fault. Never changes the verdict.
void add_causes(const MessageLog& log, Trial& trial);

/// If a node died, appends the last message that it received to the error.
void add_last_message(const MessageLog& log, Results& results);

/// The events of a test in chronological order, one per line.
struct Timeline {
  Strings lines;
  Strings excerpt;  ///< the most important lines, with "..." for gaps; at most 40 in total
};

/// Lists operations, faults, and messages between nodes and services, up to the last operation or,
/// if a node failed, to the end. Repeated messages, such as heartbeats, are only counted.
Timeline build_timeline(const Trial& trial, const MessageLog& log);

/// Returns the lines that eddy prints after a test: the verdict, its explanations, notes and
/// metrics.
std::string format_summary(const Trial& trial);

/// Returns the lines that `eddy check` prints for a history.
std::string format_summary(const Results& results);

}  // namespace eddy

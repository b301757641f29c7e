#pragma once

#include "tests/eddy/report/message_log.hpp"
#include "tests/eddy/run/trial.hpp"

// Lists the events of a trial in chronological order, one per line.

namespace eddy {

struct Timeline {
  Strings lines;
  Strings excerpt;  ///< the most important lines, with "..." for gaps; at most 40 in total
};

/// Lists operations, faults, and messages between nodes and services, up to the last operation or,
/// if a node failed, to the end. Repeated messages, such as heartbeats, are only counted.
Timeline build_timeline(const Trial& trial, const MessageLog& log);

}  // namespace eddy

#pragma once

// Starts a node's process, and patches its program so that it sees virtual time and the same memory
// in each run.

#include "tests/eddy/cluster/traced/traced_node.hpp"

namespace eddy {

/// Forks the node's process, and sets `node.pid`. Once the caller traces the child, it must write a
/// byte to `attached`. The child then runs `command` in the node's directory; see execute().
void fork_node(TracedNode& node, const Strings& command, Streams streams, Pipe attached);

/// Call when the thread has stopped in execve(), before the new program runs.
void prepare_program(TracedThread& thread);

}  // namespace eddy

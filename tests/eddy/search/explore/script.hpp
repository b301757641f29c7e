#pragma once

#include <string>
#include <vector>

#include "tests/eddy/run/options.hpp"

// A script lists the operations of an explored test, in the order in which they start.

namespace eddy {

struct ScriptedOperation {
  std::size_t worker;
  Invocation invocation;
  Time wait{0};  ///< the minimum time since the previous operation started
};

using ClientScript = std::vector<ScriptedOperation>;

/// Generates operations and assigns them to the workers round-robin. The first two are conflicting
/// writes, and all use the same keys: a few operations of the usual load would rarely interact.
ClientScript generate_script(const Test& test, std::size_t count);

/// Returns a short script that contains each type of operation.
ClientScript example_script(const Test& test);

/// Parses operations such as "n0 broadcast 1; wait 5000; n1 read": a node, an operation and its
/// value as JSON. A node's clients take turns, unless one is named: "n0/1" is the second client of
/// n0. Throws UsageError, with an example for the workload.
ClientScript parse_script(const Test& test, const std::string& text);
std::string to_string(const Test& test, const ClientScript& script);

}  // namespace eddy

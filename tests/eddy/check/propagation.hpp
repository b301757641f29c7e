#pragma once

#include <set>

#include "tests/eddy/check/checker.hpp"

// Helpers to check how soon acknowledged writes become visible on other nodes.

namespace eddy {

/// Collects reads that missed a write although the network could have delivered it long before.
class StaleReads {
 public:
  /// A write must become visible within `limit` during a partition, and within `healthy_limit`
  /// otherwise, plus 20 mean latencies. Only links that work in both directions count.
  StaleReads(const History& history, const NetworkInfo& network, Time limit, Time healthy_limit);

  /// Whether the read (an invocation) had to see a write that `node` acknowledged at `written_ns`.
  /// If `node` is empty, this requires all nodes to have been connected.
  bool must_see(const Op& read, std::int64_t written_ns, const std::string& node = "") const;

  /// Reports a stale read. `what` follows the client's name: "read null from key 3".
  void add(const Op& read, const Sentence& what);

  CheckResult result;

 private:
  /// A period in which no link changes.
  struct Period {
    Time limit;
    std::map<std::string, std::set<std::string>> reached;  ///< the nodes that each node can reach
  };

  std::map<std::int64_t, Period> periods_;  ///< by start time
};

}  // namespace eddy

#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "tests/eddy/check/checker.hpp"
#include "tests/eddy/check/findings.hpp"
#include "tests/eddy/check/history.hpp"

namespace eddy {

/// How soon a write must be visible on all nodes to which a path leads over links that work in both
/// directions. Twenty mean latencies are added to each limit.
struct StalenessBound {
  Time limit;
  Time limit_without_partition = limit;
};

/// Collects reads that missed something although the network could have delivered it long before.
class StaleReads {
 public:
  /// Partitions must be the only faults of the history.
  StaleReads(const History& history, const NetworkInfo& network, const StalenessBound& bound);

  /// Whether the read (its invocation) should have shown what `node` had known since this time,
  /// because the two nodes had been connected for long enough. Without a node, all nodes must have
  /// been connected.
  bool is_stale(const Op& read, std::int64_t known_since_ns, const std::string& node = "") const;

  /// Reports such a read. The time follows `what`: "read 3, less than the sum 5 of the adds by".
  void add(const Op& read, const Sentence& what, std::int64_t known_since_ns, const Json& values);

  /// With the figure "stale-count".
  CheckResult result() const;

 private:
  /// A time without changes to the links.
  struct Span {
    std::int64_t begin_ns;
    Time limit;
    std::map<std::string, std::set<std::string>> reached;  ///< by node, over working links
  };

  const Span& span_at(std::int64_t time_ns) const;

  std::vector<Span> spans_;
  CheckResult stale_;
};

/// Calls f(invocation, completion) for each ok operation, in the order of completion.
template <class F>
void for_each_ok(const History& history, F f) {
  for (const auto& [invocation, completion] : completed_ops(history))
    if (completion.type == OpType::ok) f(invocation, completion);
}

}  // namespace eddy

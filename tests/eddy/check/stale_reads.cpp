#include "tests/eddy/check/stale_reads.hpp"

#include <algorithm>

#include "tests/eddy/check/faults.hpp"

namespace eddy {
namespace {

/// The nodes to which a path of working links leads.
std::set<std::string> reachable(const std::string& start, const std::vector<std::string>& nodes,
                                const Cut& cut) {
  std::set<std::string> reached = {start};
  for (std::vector<std::string> next = {start}; !next.empty();) {
    const std::string from = next.back();
    next.pop_back();
    for (const std::string& to : nodes)
      if (!cut.contains({from, to}) && reached.insert(to).second) next.push_back(to);
  }
  return reached;
}

}  // namespace

StaleReads::StaleReads(const History& history, const NetworkInfo& network,
                       const StalenessBound& bound) {
  const auto begin_span = [&](std::int64_t begin_ns, const Cut& cut) {
    const Time limit = cut.empty() ? bound.limit_without_partition : bound.limit;
    Cut unusable = cut;
    for (const auto& [from, to] : cut) unusable.emplace(to, from);
    Span& span = spans_.emplace_back(Span{begin_ns, limit + 20 * network.latency, {}});
    for (const std::string& node : network.nodes)
      span.reached[node] = reachable(node, network.nodes, unusable);
  };
  begin_span(INT64_MIN, {});
  for (const FaultSpan& partition : fault_spans(history)) {
    begin_span(partition.began_ns, partition.value.at("cut").get<Cut>());
    if (partition.has_ended()) begin_span(partition.ended_ns, {});
  }
}

const StaleReads::Span& StaleReads::span_at(std::int64_t time_ns) const {
  return *std::find_if(spans_.rbegin(), spans_.rend(),
                       [&](const Span& span) { return span.begin_ns <= time_ns; });
}

bool StaleReads::is_stale(const Op& read, std::int64_t known_since_ns,
                          const std::string& node) const {
  const Span& span = span_at(read.time_ns);
  if (std::max(known_since_ns, span.begin_ns) > read.time_ns - span.limit.count()) return false;
  if (!node.empty()) return span.reached.at(node).contains(read.node);
  return std::ranges::all_of(span.reached, [&](const auto& reached) {
    return reached.second.size() == span.reached.size();
  });
}

void StaleReads::add(const Op& read, const Sentence& what, std::int64_t known_since_ns,
                     const Json& values) {
  const std::int64_t connected_ns = span_at(read.time_ns).begin_ns;
  stale_.add("stale-read",
             Sentence("{} {} {}, although the nodes had been connected since {}.", client_of(read),
                      what, in_seconds(known_since_ns),
                      connected_ns == INT64_MIN ? "the start" : in_seconds(connected_ns)),
             values);
}

CheckResult StaleReads::result() const {
  CheckResult result = stale_;
  result.figures["stale-count"] = stale_.count("stale-read");
  return result;
}

}  // namespace eddy

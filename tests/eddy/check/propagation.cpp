#include "tests/eddy/check/propagation.hpp"

#include "tests/eddy/check/faults.hpp"

namespace eddy {
namespace {

/// Returns the nodes that `start` can reach over links that work in both directions.
std::set<std::string> reachable(const std::string& start, const Strings& nodes, const Cut& cut) {
  std::set<std::string> reached = {start};
  for (Strings next = {start}; !next.empty();) {
    const std::string from = next.back();
    next.pop_back();
    for (const std::string& to : nodes)
      if (!cut.contains({from, to}) && !cut.contains({to, from}) && reached.insert(to).second)
        next.push_back(to);
  }
  return reached;
}

}  // namespace

StaleReads::StaleReads(const History& history, const NetworkInfo& network, Time limit,
                       Time healthy_limit) {
  const auto start_period = [&](std::int64_t start_ns, const Cut& cut) {
    Period& period = periods_[start_ns];
    period.limit = (cut.empty() ? healthy_limit : limit) + 20 * network.latency;
    for (const std::string& node : network.nodes)
      period.reached[node] = reachable(node, network.nodes, cut);
  };
  start_period(INT64_MIN, {});
  for (const FaultSpan& partition : fault_spans(history)) {
    start_period(partition.began_ns, partition.value.at("cut").get<Cut>());
    if (partition.has_ended()) start_period(partition.ended_ns, {});
  }
}

bool StaleReads::must_see(const Op& read, std::int64_t written_ns, const std::string& node) const {
  const auto& [start_ns, period] = *std::prev(periods_.upper_bound(read.time_ns));
  if (std::max(written_ns, start_ns) > read.time_ns - period.limit.count()) return false;
  if (!node.empty()) return period.reached.at(node).contains(read.node);
  return period.reached.begin()->second.size() == period.reached.size();
}

void StaleReads::add(const Op& read, const Sentence& what) {
  const std::int64_t connected_ns = std::prev(periods_.upper_bound(read.time_ns))->first;
  const std::string since = connected_ns == INT64_MIN ? "the start" : format_seconds(connected_ns);
  result.add("stale-read", Sentence("{} {}, although the nodes had been connected since {}.",
                                    client_of(read), what, since));
}

}  // namespace eddy

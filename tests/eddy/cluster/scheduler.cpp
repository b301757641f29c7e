#include "tests/eddy/cluster/scheduler.hpp"

namespace eddy {

Time Latency::draw(Random& random) const {
  if (distribution == Distribution::uniform) return random.between(Time(0), 2 * mean);
  if (distribution == Distribution::constant) return mean;
  return Time(static_cast<Time::rep>(exponential(random) * static_cast<double>(mean.count())));
}

Time log_uniform(Time low, Time high, Random& random) {
  low = std::max(low, Time(1));
  std::uint64_t doublings = 1;
  while (low * (std::int64_t{1} << doublings) < high) ++doublings;
  const Time from = low * (std::int64_t{1} << random.below(doublings));
  return random.between(from, std::min(2 * from, high));
}

Holdback RandomScheduler::holdback(const LinkFaults& faults) {
  if (faults.hold == 0 || !random_.chance(faults.hold)) return {};
  return {log_uniform(32ms, 4s, random_), random_.chance(0.5)};
}

Time RandomScheduler::latency(const LinkFaults& faults, const Message& message,
                              bool between_nodes) {
  const std::string& from = message.src;
  const std::string& to = message.dest;
  Time latency = latency_.draw(random_);
  if (faults.slow_nodes.contains(from) || faults.slow_nodes.contains(to) ||
      faults.slow_links.contains({from, to}))
    latency = std::max(LinkFaults::slow_factor * latency, LinkFaults::min_slow);
  if (faults.slow_services && !between_nodes)
    latency += random_.between(Time(0), LinkFaults::max_extra_delay);
  if (random_.chance(faults.reorder))
    latency += random_.between(Time(0), LinkFaults::max_extra_delay);
  return latency;
}

}  // namespace eddy

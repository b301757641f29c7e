#include "tests/eddy/cluster/latency.hpp"

#include <algorithm>

namespace eddy {

Time Latency::draw(Random& random) const {
  if (distribution == Distribution::uniform) return random.between(Time(0), 2 * mean);
  if (distribution == Distribution::constant) return mean;
  return Time(static_cast<Time::rep>(exponential(random) * static_cast<double>(mean.count())));
}

// Uses von Neumann's method, which only compares numbers, because the last bits of std::log()
// differ between platforms.
double exponential(Random& random) {
  for (double whole = 0;; ++whole) {
    const double first = random.uniform();
    double last = first;
    bool odd = true;
    for (double next = random.uniform(); next < last; next = random.uniform()) {
      last = next;
      odd = !odd;
    }
    if (odd) return whole + first;
  }
}

Time log_uniform(Time low, Time high, Random& random) {
  low = std::max(low, Time(1));
  std::uint64_t doublings = 1;
  while (low * (std::int64_t{1} << doublings) < high) ++doublings;
  const Time from = low * (std::int64_t{1} << random.below(doublings));
  return random.between(from, std::min(2 * from, high));
}

}  // namespace eddy

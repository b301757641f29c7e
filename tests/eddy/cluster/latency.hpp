#pragma once

// Random delays. The same seed gives the same delays on every platform.

#include <algorithm>

#include "glomers/exponential.hpp"
#include "tests/eddy/check/text.hpp"

namespace eddy {

/// A random delay, such as a message's latency or a late wake-up.
struct Latency {
  /// constant: always the mean. uniform: from 0 to twice the mean.
  enum class Distribution { constant, uniform, exponential };

  Time mean{0};
  Distribution distribution = Distribution::constant;

  Time draw(Random& random) const {
    if (distribution == Distribution::uniform) return random.between(Time(0), 2 * mean);
    if (distribution == Distribution::constant) return mean;
    return Time(static_cast<Time::rep>(exponential(random) * static_cast<double>(mean.count())));
  }
};

/// Draws a time between `low` and `high`. Each power of two is equally likely.
inline Time log_uniform(Time low, Time high, Random& random) {
  low = std::max(low, Time(1));
  std::uint64_t doublings = 1;
  while (low * (std::int64_t{1} << doublings) < high) ++doublings;
  const Time from = low * (std::int64_t{1} << random.below(doublings));
  return random.between(from, std::min(2 * from, high));
}

}  // namespace eddy

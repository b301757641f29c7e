#pragma once

// Random delays. The same seed gives the same delays on every platform.

#include "glomers/random.hpp"

namespace eddy {

using glomers::Random;
using glomers::Time;

/// A random delay, such as a message's latency or a late wake-up.
struct Latency {
  /// constant: always the mean. uniform: from 0 to twice the mean.
  enum class Distribution { constant, uniform, exponential };

  Time mean{0};
  Distribution distribution = Distribution::constant;

  Time draw(Random& random) const;
};

/// Draws from the exponential distribution with mean 1.
double exponential(Random& random);

/// Draws a time between `low` and `high`. Each power of two is equally likely.
Time log_uniform(Time low, Time high, Random& random);

}  // namespace eddy

#pragma once

#include "glomers/random.hpp"

namespace glomers {

/// Draws from the exponential distribution with mean 1. Uses von Neumann's method, which only
/// compares numbers, because the last bits of std::log() differ between platforms.
inline double exponential(Random& random) {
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

}  // namespace glomers

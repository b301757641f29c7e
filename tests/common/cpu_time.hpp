#pragma once

#include <algorithm>
#include <ctime>

/// Returns the CPU time of `large` divided by the CPU time of `small`. A busy machine can distort
/// any single measurement, so this takes the lowest of ten ratios. It stops early once the ratio is
/// at most `good_enough`.
template <class Small, class Large>
double cpu_time_ratio(const Small& small, const Large& large, double good_enough) {
  const auto cost_of = [](const auto& work) {
    const std::clock_t start = std::clock();
    work();
    return static_cast<double>(std::clock() - start);
  };
  double ratio = 1e9;
  for (int round = 0; round < 10 && ratio > good_enough; ++round) {
    const double small_cost = cost_of(small);
    ratio = std::min(ratio, cost_of(large) / small_cost);
  }
  return ratio;
}

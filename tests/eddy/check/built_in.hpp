#pragma once

#include "tests/eddy/check/checker.hpp"

// The checkers of the built-in workloads. Use them through find_checker().

namespace eddy {

Checker echo_checker();
Checker unique_ids_checker();
Checker broadcast_checker();
Checker g_set_checker();
Checker g_counter_checker();
Checker pn_counter_checker();
Checker kafka_checker();
Checker lin_kv_checker();
Checker rw_register_checker();
Checker list_append_checker();

/// Returns the element at index floor(q * size), or the last one. `sorted` must not be empty.
template <class T>
T quantile(const std::vector<T>& sorted, double q) {
  const auto index = static_cast<std::size_t>(q * static_cast<double>(sorted.size()));
  return sorted[std::min(index, sorted.size() - 1)];
}

}  // namespace eddy

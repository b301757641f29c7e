#pragma once

#include "tests/eddy/check/checker.hpp"

// The functions that make up the built-in checkers. Use them through find_checker().

namespace eddy {

/// Every echo that completed as ok or fail must have returned what was sent.
CheckResult check_echo(const History& history, const CheckOptions&);

/// No id may be generated twice. The verdict is unknown if the ids cannot be ordered.
CheckResult check_unique_ids(const History& history, const CheckOptions&);

/// Jepsen's set-full checker: from some point on, every read must return an element that was added.
/// An element is "lost" if the latest read misses it, and "stale" if an earlier read did.
CheckResult check_broadcast(const History& history, const CheckOptions&);
CheckResult check_g_set(const History& history, const CheckOptions&);

/// Every final read must return the sum of all acknowledged adds, plus any of the adds whose
/// outcome is unknown.
CheckResult check_counter(const History& history, const CheckOptions&);

/// jepsen.tests.kafka: no message may be lost, duplicated, skipped or reordered.
CheckResult check_kafka(const History& history, const CheckOptions&);

/// Each key must be linearizable. A failed operation is ignored. An operation with an unknown
/// outcome may take effect at any later time, or never.
CheckResult check_lin_kv(const History& history, const CheckOptions&);

/// Elle's rw-register and list-append: transactions must satisfy the consistency models. See
/// docs/workloads.md. Both throw std::invalid_argument for an unknown model.
CheckResult check_txn_rw_register(const History& history, const CheckOptions& options);
CheckResult check_txn_list_append(const History& history, const CheckOptions& options);

// For Checker::check_propagation. propagation.cpp has the time limits.
CheckResult check_value_propagation(const History& history, const NetworkInfo& network);
CheckResult check_sum_propagation(const History& history, const NetworkInfo& network);
CheckResult check_poll_propagation(const History& history, const NetworkInfo& network);
CheckResult check_register_propagation(const History& history, const NetworkInfo& network);

// For Checker::check_final_reads. crash_tolerance.cpp has the rules.
void check_final_elements(const FinalReads& reads, CheckResult& result);
void check_final_sums(const FinalReads& reads, CheckResult& result);
void check_final_growing_sums(const FinalReads& reads, CheckResult& result);
void check_final_keys(const FinalReads& reads, CheckResult& result);
void check_final_registers(const FinalReads& reads, CheckResult& result);

/// Clojure's `compare`, which Maelstrom's checkers sort by. Returns a negative number, 0 or a
/// positive number. Null comes first, numbers are ordered by value (1 equals 1.0), and lists by
/// length and then by element. Throws CheckerError for objects and for values of different types.
int compare_values(const Json& a, const Json& b);

/// Returns the element at index floor(q * size), or the last one. `sorted` must not be empty.
template <class T>
T quantile(const std::vector<T>& sorted, double q) {
  const auto index = static_cast<std::size_t>(q * static_cast<double>(sorted.size()));
  return sorted[std::min(index, sorted.size() - 1)];
}

}  // namespace eddy

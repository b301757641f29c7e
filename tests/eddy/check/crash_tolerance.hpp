#pragma once

#include <cstdint>
#include <vector>

#include "tests/eddy/check/checker.hpp"

// What must be left after nodes have crashed: glomers::CrashTolerance. Maelstrom's checkers are not
// enough for that, because they do not compare the final reads of different nodes.

namespace eddy {

/// The history as far as CrashTolerance::survivors makes promises about it: an operation that
/// succeeded on a node that crashed later has an unknown outcome.
History history_of_survivors(History history);

/// Checks that each node that received final operations completed one, and applies the workload's
/// `check_final_reads`. The final operations begin at the index `first_final`.
CheckResult check_crash_tolerance(const Checker& checker, const History& history,
                                  std::int64_t first_final);

// For Checker::check_final_reads.

/// Sets, logs and lists: the final reads of each node must return every element that
/// was acknowledged or read before.
void check_final_elements(const FinalReads& reads, CheckResult& result);

/// The final reads of a counter must be equal.
void check_final_sums(const FinalReads& reads, CheckResult& result);

/// If it only grows, they must also be at least as high as every earlier read.
void check_final_growing_sums(const FinalReads& reads, CheckResult& result);

/// lin-kv: a key that was written must exist. Its value is left to the check for linearizability.
void check_final_keys(const FinalReads& reads, CheckResult& result);

/// The final reads of a register must be equal. They must not return null if it had a value, nor a
/// value that a node has overwritten.
void check_final_registers(const FinalReads& reads, CheckResult& result);

}  // namespace eddy

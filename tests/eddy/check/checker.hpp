#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "tests/eddy/check/findings.hpp"

// A checker decides whether a history is correct for its workload:
//
//   const History history = read_history(text);
//   const CheckResult result = check(find_checker("lin-kv"), history);
//   if (result.verdict() != Verdict::valid) std::cout << to_json(result);
//
// results.hpp adds the checks that apply to every workload, and explains failures.

namespace eddy {

struct CheckOptions {
  /// The models that transactions must satisfy. See consistency_model_names().
  Strings consistency_models = {"strict-serializable"};
};

/// Returns the valid names for CheckOptions::consistency_models.
Strings consistency_model_names();

/// Resolves Elle's aliases: "PL-2" becomes "read-committed". Returns other names unchanged.
std::string canonical_model_name(const std::string& name);

/// The nodes and the network latency, for Checker::check_propagation.
struct NetworkInfo {
  Strings nodes;
  Time latency{0};  ///< the mean latency of a message
};

/// The operations of a test with crashes, grouped for Checker::check_final_reads.
struct FinalReads {
  std::vector<OpPair> main_phase;  ///< its successful operations, by completion
  std::map<std::string, std::vector<const Op*>> by_node;  ///< successful final operations
  std::vector<const Op*> failed;                          ///< unsuccessful final operations
};

/// The checks of one workload.
struct Checker {
  std::string name;  ///< the workload's name

  /// The workload's operation names other than `read`, for require_workload(). Empty: accept any.
  Strings operations = {};

  /// The main check. Call it through eddy::check().
  std::function<CheckResult(const History&, const CheckOptions&)> check;

  /// Reports data that is missing from the final reads after crashes. May be null.
  std::function<void(const FinalReads&, CheckResult&)> check_final_reads = nullptr;

  /// Checks how soon acknowledged writes became visible. May be null. Requires that partitions were
  /// the only faults, because a history does not record which links other faults affected.
  std::function<CheckResult(const History&, const NetworkInfo&)> check_propagation = nullptr;

  bool is_custom = false;  ///< true for a user's own workload

  /// Whether nodes must share and keep data. False for echo and unique-ids.
  bool stores_data() const { return is_custom || check_final_reads; }
};

/// Returns the names of the built-in workloads.
Strings workload_names();

/// Returns the checker of a built-in workload. Throws std::invalid_argument for any other name.
const Checker& find_checker(const std::string& workload);

/// Throws HistoryError if the history has operations other than reads, but none of
/// Checker::operations. The checker would ignore them, and might call the history valid.
void require_workload(const Checker& checker, const History& history);

/// Runs the checker, and also reports replies that do not match their requests. The built-in
/// checkers return the same verdicts and metrics as Maelstrom's. The verdict is unknown if the
/// checker fails. Throws HistoryError if the history is malformed.
CheckResult check(const Checker& checker, const History& history, const CheckOptions& options = {});

/// Returns the history as CrashTolerance::survivors sees it: an operation that succeeded on a node
/// that later crashed has an unknown outcome.
History history_of_survivors(History history);

/// Checks what is left after crashes. Maelstrom's checkers cannot do this, because they do not
/// compare the final reads of different nodes. Runs `check_final_reads`, and requires each node
/// that received final operations to complete one. The final operations start at the index
/// `first_final`.
CheckResult check_crash_tolerance(const Checker& checker, const History& history,
                                  std::int64_t first_final);

}  // namespace eddy

#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tests/eddy/check/findings.hpp"
#include "tests/eddy/check/history.hpp"

namespace eddy {

/// What a checker needs besides the history.
struct CheckOptions {
  /// The models that transactions must satisfy, by their names in --consistency-models.
  std::vector<std::string> consistency_models = {"strict-serializable"};
};

/// What a check of propagation must know about the cluster.
struct NetworkInfo {
  std::vector<std::string> nodes;
  Time latency{0};  ///< the mean latency of a message
};

/// The operations of a test with crashes.
struct FinalReads {
  std::vector<OpPair> earlier;  ///< successful ones before the final phase, in order of completion
  std::map<std::string, std::vector<const Op*>> by_node;  ///< successful final ones
  std::vector<const Op*> failed;                          ///< the other final ones
};

/// Everything that judges the histories of one workload.
struct Checker {
  std::string name;  ///< of the workload

  /// Judges a history. For Maelstrom's workloads, the verdict and the names of figures are those of
  /// Maelstrom's checkers. Throws HistoryError if the history makes no sense.
  std::function<CheckResult(const History&, const CheckOptions&)> check;

  /// Whether a client's op may belong to this workload. Used to recognize histories.
  std::function<bool(const Op&)> recognizes = [](const Op&) { return true; };

  /// For --strict: judges how soon acknowledged writes became visible. Null if the workload has no
  /// rule for that. Only for tests whose only faults were partitions, because the history does not
  /// say which links other faults affected.
  std::function<CheckResult(const History&, const NetworkInfo&)> check_propagation = nullptr;

  /// For tests with crashes: finds what the final reads have lost. May be null.
  std::function<void(const FinalReads&, CheckResult&)> check_final_reads = nullptr;

  bool is_custom = false;  ///< whether it belongs to a user's own workload
};

// The checkers of Maelstrom's workloads.
Checker echo_checker();
Checker unique_ids_checker();
Checker broadcast_checker();
Checker g_counter_checker();
Checker kafka_checker();
Checker txn_rw_register_checker();
Checker lin_kv_checker();
Checker txn_list_append_checker();
Checker g_set_checker();
Checker pn_counter_checker();

/// The names of the built-in workloads, in the order above.
std::vector<std::string> workload_names();

/// The checker of a built-in workload. Throws std::invalid_argument for any other name.
const Checker& checker_of(const std::string& workload);

/// Returns the built-in workload to which most operations of a history may belong, if any.
std::optional<std::string> workload_of(const History& history);

/// The same, but returns nothing if some operation may belong to the checker's workload.
std::optional<std::string> other_workload(const History& history, const Checker& checker);

/// Judges a history with Checker::check(), and reports replies that do not match their requests.
/// The verdict is unknown if the checker fails. Throws HistoryError for an invalid history.
CheckResult check(const Checker& checker, const History& history, const CheckOptions& options = {});

}  // namespace eddy

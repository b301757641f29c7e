#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tests/eddy/check/faults.hpp"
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
  /// Maelstrom's checker fails if every poll of a key returned an empty list. That is rare in its
  /// own tests, so a test whose generator provokes it must not blame the node.
  bool allows_empty_logs = false;
  /// Whether all that the history's reads returned must survive later crashes. That holds when a
  /// crash tolerance is checked; for `survivors`, pass guaranteed_history().
  bool reads_survive_crashes = false;
};

/// Returns the valid names for CheckOptions::consistency_models.
Strings consistency_model_names();

/// Resolves Elle's aliases: "PL-2" becomes "read-committed". Returns other names unchanged.
std::string canonical_model_name(const std::string& name);

/// The value that a read returned for a key.
struct KeyedValue {
  Json key;  ///< null for a counter
  Json value;
  const Op* read;
};

/// What the nodes returned at the end of a test, and the operations that led there.
struct FinalState {
  std::vector<Operation> main_phase;  ///< successful operations, in order of completion
  std::map<std::string, std::vector<const Op*>> reads;       ///< by node: those that it answered
  std::map<Json, std::map<std::string, KeyedValue>> values;  ///< by key and node: the last one read
  std::optional<std::int64_t> last_crash_ns;
};

/// An element that an operation added to, or read from, the set, log or list of a key.
struct KeyedElement {
  Json key;  ///< null for a set
  Json value;
  bool was_read = false;
};

/// A workload's checks, and a description of its operations. Only `name` and `check` are required.
struct Checker {
  std::string name;  ///< the workload's name

  /// The workload's operation names other than `read`, for require_workload(). Empty: accept any.
  Strings operation_names = {};
  /// Operations that only set up a client. They do not count as final reads.
  Strings client_operations = {};
  /// The operation that restarts a client, and so never succeeds.
  std::string restart_operation = {};
  /// Whether every complete history ends with reads that have Op::final.
  bool marks_final_reads = false;
  /// Whether `key-does-not-exist` and `precondition-failed` describe a key's value.
  bool errors_are_answers = false;

  /// The main check. Call it through eddy::check().
  std::function<CheckResult(const History&, const CheckOptions&)> check;

  /// Whether a reply matches its request.
  bool (*reply_matches)(const Json& reply, const Json& request) = nullptr;

  /// Returns the keys that an op uses.
  std::vector<Json> (*keys_of)(const Op&) = nullptr;

  /// Returns the elements that a successful operation added or read. Crashes must not lose them.
  std::vector<KeyedElement> (*elements_of)(const Op&) = nullptr;

  /// Returns the values that a successful operation read. All nodes must end up with the same.
  std::vector<KeyedValue> (*values_of)(const Op&) = nullptr;

  /// Reports data that is missing at the end, for workloads without `elements_of`.
  void (*find_lost_values)(const FinalState&, CheckResult&) = nullptr;

  bool is_custom = false;  ///< true for a user's own workload

  /// Whether nodes must share and keep data. False for echo and unique-ids.
  bool stores_data() const { return is_custom || elements_of || values_of || find_lost_values; }
  /// Whether a final operation got an answer, and so needs no retry.
  bool is_answer(const Op& op) const {
    return op.type == OpType::ok || (errors_are_answers && op.was_answered()) ||
           (is_custom && op.is_rejection());
  }
};

/// Returns the names of the built-in workloads.
Strings workload_names();

/// Returns the checker of a built-in workload. Throws std::invalid_argument for any other name.
const Checker& find_checker(const std::string& workload);

/// Throws HistoryError if the history has operations other than reads, but none of
/// Checker::operation_names. The checker would ignore them, and might call the history valid.
void require_workload(const Checker& checker, const History& history);

/// Runs the checker, and also reports replies that do not match their requests. The built-in
/// checkers return the same verdicts and metrics as Maelstrom's. The verdict is unknown if the
/// checker fails. Throws HistoryError if the history is malformed.
CheckResult check(const Checker& checker, const History& history, const CheckOptions& options = {});

/// Returns the history with unknown outcomes for the operations that a crash was allowed to undo:
/// with `survivors` those of a node that later crashed, and with `none` all before the last crash.
History guaranteed_history(History history, CrashTolerance tolerance);

/// Checks that the nodes' last reads agree, and that they lack nothing that was acknowledged or
/// read earlier. After a crash, only the data that `tolerance` protects must be there. The metric
/// "differences" lists the values on which nodes differ.
CheckResult check_final_state(const Checker& checker, const History& history,
                              std::optional<CrashTolerance> tolerance);

/// Clojure's `compare`, which Maelstrom's checkers sort by. Returns a negative number, 0 or a
/// positive number. Null comes first, numbers are ordered by value (1 equals 1.0), and lists by
/// length and then by element. Throws UncheckableHistory for objects or mixed types.
int compare_values(const Json& a, const Json& b);

/// Returns the element at index floor(q * size), or the last one. `sorted` must not be empty.
template <class T>
T quantile(const std::vector<T>& sorted, double q) {
  const auto index = static_cast<std::size_t>(q * static_cast<double>(sorted.size()));
  return sorted[std::min(index, sorted.size() - 1)];
}

// The checkers of the built-in workloads. Use them through find_checker().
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

}  // namespace eddy

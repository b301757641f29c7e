#pragma once

#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "tests/eddy/check/json.hpp"

// A history records the invocation and the completion of each operation, as in Jepsen.

namespace eddy {

enum class OpType { invoke, ok, fail, info };

const char* to_string(OpType type);

/// The main phase has the load and the faults, and Maelstrom's final phase follows the recovery
/// from them. The others are eddy's probes: reads that compare the nodes, and then writes. A
/// history has those writes only if they failed, and the workloads' checkers do not see them.
enum class Phase { main, final, agreement, write };

/// The process number of the nemesis. Clients count from 0.
inline constexpr std::int64_t nemesis_process = -1;

/// A reply of the wrong shape is recorded as the error [malformed_reply, reason, reply].
inline constexpr const char* malformed_reply = "malformed-reply";
/// The error of an operation that received no reply.
inline constexpr const char* net_timeout = "net-timeout";

/// One event of a history: the invocation of an operation, or its completion. `fail` means that
/// the operation certainly did not happen, `info` that its outcome is unknown.
struct Op {
  std::int64_t index = 0;
  std::int64_t time_ns = 0;
  OpType type = OpType::invoke;
  std::int64_t process = 0;
  std::string f;
  Json value;
  bool final = false;    ///< Maelstrom's `final?` flag; not set on all final ops (see `phase`)
  Json error = nullptr;  ///< in any form; null if there is none
  Json extra = nullptr;  ///< an object with the workload's own fields; null if there are none
  // Only eddy's own histories have the client, its node and the phase.
  std::string client = {};  ///< "c4"
  std::string node = {};    ///< "n0"
  Phase phase = Phase::main;

  /// An error is a name, or a list [name, text, ...]. The name is null if there is no error.
  const Json& error_name() const { return error.is_array() && !error.empty() ? error[0] : error; }
  /// Returns "" if the error has no text.
  std::string error_text() const {
    return error.is_array() && error.size() > 1 && error[1].is_string()
               ? error[1].get<std::string>()
               : "";
  }
  /// Whether the error has the form [name, ...].
  bool has_error(const std::string& name) const { return error.is_array() && error_name() == name; }
  bool is_missing_key() const { return has_error("key-does-not-exist"); }
  /// Whether the node served the request, even if it had to reject it.
  bool was_answered() const {
    return type == OpType::ok || is_missing_key() || has_error("precondition-failed");
  }
  /// Whether the node rejected a request that it understood.
  bool is_rejection() const {
    return type == OpType::fail && (was_answered() || has_error("abort") ||
                                    has_error("key-already-exists") || has_error("txn-conflict"));
  }
  /// Whether the operation timed out because its reply matched no request. See error_text().
  bool had_uncorrelated_reply() const { return has_error(net_timeout) && !error_text().empty(); }
};

using History = std::vector<Op>;

/// Thrown for a malformed history.
struct HistoryError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// Thrown for an op that is out of place, or whose value is malformed. what() names the op.
struct OpError : HistoryError {
  OpError(const Op& op, const std::string& what);
  std::int64_t index;
};

/// Converts between an op and a line of history.jsonl. op_from_json() throws HistoryError.
Json to_json(const Op& op);
Op op_from_json(const Json& json);

/// Converts between a history and the text of history.jsonl. read_history() throws HistoryError.
History read_history(const std::string& jsonl);
std::string to_jsonl(const History& history);

/// Reads an EDN value, such as Maelstrom's results.edn, as JSON. Keywords and symbols become
/// strings, without their leading colon and trailing question mark. All map keys become strings.
/// Lists, vectors and sets become arrays. Tags are dropped. Throws HistoryError.
Json read_edn(std::string_view text);

/// Whether the text of a history is Maelstrom's history.edn rather than JSON.
bool is_edn_history(std::string_view text);

/// Converts history.edn to history.jsonl, adding missing indices. Throws HistoryError.
std::string edn_to_jsonl(std::string_view edn_history);

struct OpAndPartner {
  const Op& op;
  /// The completion of an invocation, or vice versa. Null for the nemesis, for an invocation that
  /// never completed, and for an info without an invocation.
  const Op* partner = nullptr;
};

/// Returns each op of the history with its partner. Throws OpError if indices do not increase, if a
/// process has two operations in flight, or if it completes an operation that it did not invoke.
std::vector<OpAndPartner> pair_ops(const History& history);

/// A completed operation.
struct Operation {
  const Op& invocation;
  const Op& completion;
};

/// Returns the completed operations in order of completion. Throws like pair_ops().
std::vector<Operation> completed_operations(const History& history);

/// Returns the history without Phase::write.
History without_final_writes(History history);

/// Returns the op with this index, or null.
const Op* find_op(const History& history, std::int64_t index);

/// Formats a time as "1.204 s".
std::string format_seconds(std::int64_t time_ns);

}  // namespace eddy

#pragma once

#include <fmt/format.h>

#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <vector>

#include "glomers/time.hpp"
#include "tests/eddy/check/json.hpp"

namespace eddy {

using glomers::Time;
using std::chrono_literals::operator""s;
using std::chrono_literals::operator""ms;

enum class OpType { invoke, ok, fail, info };

const char* to_string(OpType type);

/// Process number of the nemesis; clients count from 0.
inline constexpr std::int64_t nemesis_process = -1;

/// The name of the error [malformed_reply, reason, reply], for a reply of the wrong shape.
inline constexpr const char* malformed_reply = "malformed-reply";

/// One event of a history: a client begins an operation (invoke) or learns its outcome. `fail`
/// means that the operation certainly did not happen, `info` that its outcome is unknown.
struct Op {
  std::int64_t index = 0;
  std::int64_t time_ns = 0;
  OpType type = OpType::invoke;
  std::int64_t process = 0;
  std::string f;
  Json value;
  bool final = false;
  bool seek_to_beginning = false;
  Json error = nullptr;        ///< in any form; null if there is none
  Json committed = nullptr;    ///< kafka's assign: committed offsets by key, as the node sent them
  Json unrequested = nullptr;  ///< kafka's poll: keys in the reply that were not requested
  // These are set only during a test, and not stored.
  std::string client = {};  ///< "c4"
  std::string node = {};    ///< the node that it was sent to: "n0"

  /// Whether the error has the form [name, ...].
  bool has_error(const char* name) const {
    return error.is_array() && !error.empty() && error[0] == name;
  }
  bool timed_out() const { return error == "net-timeout" || had_uncorrelated_reply(); }
  /// Whether it timed out because the reply matched no request. error[1] then describes that reply.
  bool had_uncorrelated_reply() const {
    return error.is_array() && error.size() == 2 && error[0] == "net-timeout";
  }
};

using History = std::vector<Op>;

/// Text that is not a history. what() names the line (from 1) and the field.
struct HistoryError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// An op that does not fit into its history, or whose value no checker understands; what() begins
/// with the op's index, type, f and process.
struct OpError : HistoryError {
  OpError(const Op& op, const std::string& what);
  std::int64_t index;
};

/// The op as in history.jsonl.
Json to_json(const Op& op);
/// The reverse. Throws HistoryError.
Op op_from_json(const Json& json);

/// Reads the text of a history.jsonl, with one op per line. Throws HistoryError.
History read_history(const std::string& jsonl);
/// The reverse.
std::string to_jsonl(const History& history);

inline constexpr std::size_t unpaired = static_cast<std::size_t>(-1);

/// For each op the position of its other half: the completion of an invocation, or the reverse. It
/// is `unpaired` for the nemesis, for invocations that are still open at the end, and for an info
/// without an invocation. Throws OpError if indices do not rise, if a process begins an operation
/// before its last one has ended, or if it completes one that it has not begun.
std::vector<std::size_t> pair_ops(const History& history);

/// An operation that has begun and ended.
struct OpPair {
  const Op& invocation;
  const Op& completion;
};

/// In the order of completion. Throws like pair_ops().
std::vector<OpPair> completed_ops(const History& history);

/// The op with this index, or null.
const Op* find_op(const History& history, std::int64_t index);

/// Text for people, with the operations that it names. A report shows these in full.
class Sentence {
 public:
  Sentence() = default;
  Sentence(std::string text) : text_(std::move(text)) {}  // NOLINT: any text is a sentence
  Sentence(const char* text) : text_(text) {}             // NOLINT
  /// Sentence("{} read {}.", client_of(op), value): formatted by {fmt}. It names the operations
  /// that its arguments name.
  template <typename Arg, typename... Args>
  Sentence(fmt::format_string<const Arg&, const Args&...> format, const Arg& arg,
           const Args&... args)
      : text_(fmt::format(format, arg, args...)) {
    add_operations(arg);
    (add_operations(args), ...);
  }

  Sentence& operator+=(const Sentence& more);
  friend Sentence operator+(Sentence sentence, const Sentence& more) { return sentence += more; }

  /// Names more operations, without words for them.
  void add_operations(const Sentence& other);

  const std::string& text() const { return text_; }
  /// Indices of the operations, each once, in the order in which they are named.
  const std::vector<std::int64_t>& operations() const { return operations_; }
  /// The node to which each of them was sent; empty if the history does not say.
  const std::vector<std::string>& nodes() const { return nodes_; }

 private:
  template <typename T>
  void add_operations(const T&) {}  // another argument of the constructor
  friend Sentence mention(const Op& op, std::string words);

  std::string text_;
  std::vector<std::int64_t> operations_;
  std::vector<std::string> nodes_;
};

/// Words that refer to the operation. They may be empty: then the report shows the operation, but
/// the text does not have it.
Sentence mention(const Op& op, std::string words);

/// The client of the operation: "c4 of n0", or "process 3" if the history does not say more.
Sentence client_of(const Op& op);

/// "1.204 s"
std::string in_seconds(std::int64_t time_ns);

}  // namespace eddy

template <>
struct fmt::formatter<eddy::Sentence> : fmt::formatter<std::string> {
  template <typename Context>
  auto format(const eddy::Sentence& sentence, Context& context) const {
    return formatter<std::string>::format(sentence.text(), context);
  }
};

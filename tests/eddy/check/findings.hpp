#pragma once

#include <cstdint>
#include <map>
#include <stdexcept>
#include <string>
#include <vector>

#include "tests/eddy/check/history.hpp"

// What a checker returns: a verdict, and the findings that justify it.

namespace eddy {

/// Text that keeps track of the operations it mentions, so that a report can show them in full.
struct Sentence {
  std::string text;
  std::vector<std::int64_t> operations;  ///< their indices, in order of first mention
  std::vector<std::string> nodes;        ///< the node of each; empty if the history has no nodes

  Sentence() = default;
  Sentence(std::string words) : text(std::move(words)) {}  // NOLINT: any text is a sentence
  Sentence(const char* words) : text(words) {}             // NOLINT
  /// Formats like fmt::format(), and collects the operations that the arguments mention:
  /// Sentence("{} read {}.", client_of(op), value).
  template <typename Arg, typename... Args>
  Sentence(fmt::format_string<const Arg&, const Args&...> format, const Arg& arg,
           const Args&... args)
      : text(fmt::format(format, arg, args...)) {
    add_mentions(arg);
    (add_mentions(args), ...);
  }

  Sentence& operator+=(const Sentence& more);
  friend Sentence operator+(Sentence sentence, const Sentence& more) { return sentence += more; }

 private:
  void add_mentions(const Sentence& other);
  void add_mentions(const auto&) {}  // other types mention nothing
};

/// Returns `words` as a mention of the operation. If they are empty, only a report shows it.
Sentence mention(const Op& op, std::string words);

/// Mentions the operation by its client: "c4 of n0", or "process 3" if the client is unknown.
Sentence client_of(const Op& op);

/// Ordered by severity.
enum class Verdict { valid, unknown, invalid };

/// Returns true, "unknown" or false, as in Maelstrom's results.
Json to_json(Verdict verdict);

/// How a node ended a test early. Shrinking preserves the kind.
enum class FailureKind {
  // It did not start.
  broken_start,
  init_unanswered,
  no_init_ok,
  setup_failed,
  // It died.
  exited,
  killed,
  closed_output,
  broken_invariant,
  // It violated the protocol.
  empty_line,
  no_newline,
  not_a_message,
  unknown_destination,
  // It exceeded one of eddy's limits.
  flood,
  input_unread,
  unreadable_file,
  endless_computation,
  endless_events,
};

/// An anomaly that a checker found.
struct Finding {
  std::string kind;                      ///< "lost", "G1a"
  std::string text;                      ///< one or more sentences
  std::vector<std::int64_t> operations;  ///< indices of the operations that the text mentions
  std::vector<std::string> nodes;        ///< the nodes of these operations, if known
  Json values = Json::object();          ///< for the report and the shrinker: "key", "value", ...
  bool strict_only = false;              ///< Maelstrom overlooks it, so only --strict counts it
  std::size_t count = 1;                 ///< the number of findings that this one represents
};

Json to_json(const Finding& finding);

/// The kind of finding for a reply that does not match its request, whatever the nodes store. It
/// may be the cause of all other findings, so it is explained first.
inline constexpr const char* mismatched_reply = "mismatched-reply";

struct CheckResult {
  Verdict verdict = Verdict::valid;
  std::map<std::string, std::vector<Finding>> findings = {};  ///< the first eight of each kind
  Json figures = Json::object();                              ///< statistics for results.json
  std::string summary = {};  ///< the main figures, as a line for the terminal

  /// Adds a finding and makes the verdict invalid.
  void add(const std::string& kind, const Sentence& sentence, Json values = Json::object());
  /// Adds a finding that Maelstrom overlooks, and leaves the verdict unchanged.
  void add_strict_only(const std::string& kind, const Sentence& sentence,
                       Json values = Json::object());
  /// Makes the verdict unknown, for a history on which Maelstrom's checker throws. Sets the figure
  /// "error". Earlier findings become strict-only.
  void set_unknown(const std::string& error, const Sentence& sentence,
                   Json values = Json::object());

  /// Returns the number of findings of this kind, including those that were not kept.
  std::size_t count(const std::string& kind) const;
  /// Returns the kinds of the findings that are not strict-only.
  std::vector<std::string> kinds() const;
};

/// Returns the figures, with "valid" and "explanations" (the findings) added.
Json to_json(const CheckResult& result);

/// Thrown by a checker where Maelstrom's checker throws. check() turns it into the verdict unknown.
struct CheckerError : std::runtime_error {
  CheckerError(const char* name, const Sentence& why)
      : std::runtime_error(why.text), code(name), sentence(why) {}

  const char* code;   ///< a short name, for the figure "error"
  Sentence sentence;  ///< without a final period
};

}  // namespace eddy

template <>
struct fmt::formatter<eddy::Sentence> : fmt::formatter<std::string> {
  template <typename Context>
  auto format(const eddy::Sentence& sentence, Context& context) const {
    return formatter<std::string>::format(sentence.text, context);
  }
};

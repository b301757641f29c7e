#pragma once

#include <cstdint>
#include <map>
#include <stdexcept>
#include <string>
#include <vector>

#include "tests/eddy/check/history.hpp"

// The result of a checker: a verdict, and the findings that justify it.

namespace eddy {

/// Classifies a finding for the diagnosis, the shrinker and searches.
enum class Symptom {
  other,
  too_little_data,  ///< nothing is wrong, but there was nothing to check
  missing_value,    ///< a read of a set did not return the value
  low_sum,          ///< a final read returned less than the adds may sum to
  cycle,            ///< the operations form a cycle; key and value belong to one step
};

/// Text that records which operations, key and value it mentions, so that a report can show them.
class Sentence {
  static std::string printable(const Json& json) { return short_json(json); }
  static std::string printable(const Sentence& sentence) { return sentence.text; }
  template <class T>
  static const T& printable(const T& other) {
    return other;  // NOLINT(bugprone-return-const-ref-from-parameter): formatted at once
  }
  template <class T>
  using Printable = decltype(printable(std::declval<const T&>()));

 public:
  Sentence() = default;
  Sentence(std::string words) : text(std::move(words)) {}  // NOLINT: any text is a sentence
  Sentence(const char* words) : text(words) {}             // NOLINT
  /// Formats like fmt::format(): Sentence("{} read {}.", client_of(op), op.value). Prints JSON with
  /// short_json(), and collects what other sentences mention.
  template <class Arg, class... Args>
  Sentence(fmt::format_string<Printable<Arg>, Printable<Args>...> format, const Arg& arg,
           const Args&... args)
      : text(fmt::format(format, printable(arg), printable(args)...)) {
    add_mentions(arg);
    (add_mentions(args), ...);
  }

  Sentence& operator+=(const Sentence& more);
  friend Sentence operator+(Sentence sentence, const Sentence& more) { return sentence += more; }

  std::string text;
  std::vector<std::int64_t> op_indices;  ///< of the mentioned operations, in order of first mention
  Strings nodes;                         ///< the nodes that it mentions: usually one per operation
  Json key;                              ///< the first key that it mentions, or null
  Json value;                            ///< the first value that it mentions, or null

 private:
  void add_mentions(const Sentence& other);
  void add_mentions(const auto&) {}  // other types mention nothing
};

/// Returns `words`, linked to the operation. Pass "" to add the operation only to the evidence.
Sentence mention(const Op& op, std::string words);

/// Mentions the operation by its client: "c4 of n0", or "process 3" if the client is unknown.
Sentence client_of(const Op& op);

/// Mentions a key or a value by short_json().
Sentence mention_key(const Json& key);
Sentence mention_value(const Json& value);

/// The outcome of a check, from best to worst.
enum class Verdict { valid, unknown, invalid };

/// Returns true, "unknown" or false, as in Maelstrom's results.
Json to_json(Verdict verdict);

/// An anomaly that a checker found, or a harmless observation.
struct Finding {
  std::string kind;  ///< "lost", "G1a"
  Sentence sentence;
  Symptom symptom = Symptom::other;
  Verdict verdict = Verdict::invalid;  ///< the verdict that it implies; valid if it is harmless
  bool strict_only = false;            ///< Maelstrom overlooks it, so it counts only with --strict
  std::size_t count = 1;               ///< total of this kind; set only in the first finding
};

Json to_json(const Finding& finding);

/// Kinds of findings that other code refers to by name.
namespace finding_kind {
inline constexpr char mismatched_reply[] = "mismatched-reply";
inline constexpr char silenced[] = "silenced";
inline constexpr char lost[] = "lost";
inline constexpr char late[] = "late";
inline constexpr char disagreement[] = "disagreement";
}  // namespace finding_kind

/// The findings and metrics of one check.
struct CheckResult {
  std::map<std::string, std::vector<Finding>> findings = {};  ///< the first eight of each kind
  Json metrics = Json::object();                              ///< statistics for results.json
  std::map<std::string, std::string> summaries = {};  ///< one-line texts for the terminal, by label

  void add(const std::string& kind, const Sentence& sentence, Symptom symptom = {},
           Verdict verdict = Verdict::invalid, bool strict_only = false);
  void add_strict_only(const std::string& kind, const Sentence& sentence, Symptom symptom = {}) {
    add(kind, sentence, symptom, Verdict::invalid, /*strict_only=*/true);
  }
  /// Adds a finding that never fails a test, such as a habit that loses nothing.
  void add_harmless(const std::string& kind, const Sentence& sentence) {
    add(kind, sentence, {}, Verdict::valid, /*strict_only=*/true);
  }
  /// Makes the verdict unknown, for a history on which Maelstrom's checker throws. Sets the metric
  /// "error". Earlier findings become strict-only.
  void set_unknown(const std::string& error, const Sentence& sentence, Symptom symptom = {});

  /// Returns the verdict that follows from the worst finding that is not strict-only.
  Verdict verdict() const;
  /// Returns the number of findings of this kind, including those that were not kept.
  std::size_t count(const std::string& kind) const;
  /// Returns the kinds of the findings that are not strict-only.
  Strings kinds() const;
};

/// Returns the metrics, with "valid" and "findings" added.
Json to_json(const CheckResult& result);

/// Remarks that do not affect a verdict, by topic. A search keeps the first on each topic.
using Notes = std::map<std::string, std::string>;

/// Thrown by a checker that fails or reaches a limit, and wherever Maelstrom's checker throws.
/// check() turns it into the verdict unknown.
struct UncheckableHistory : std::runtime_error {
  UncheckableHistory(const char* name, const Sentence& why)
      : std::runtime_error(why.text), code(name), sentence(why) {}

  const char* code;   ///< a short name, for the metric "error"
  Sentence sentence;  ///< without a final period
};

/// A bug in eddy, for which neither the user nor the node must be blamed.
struct InternalError : std::logic_error {
  explicit InternalError(const std::string& what) : std::logic_error("bug in eddy: " + what) {}
};

}  // namespace eddy

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <stdexcept>
#include <string>
#include <vector>

#include "tests/eddy/check/history.hpp"
#include "tests/eddy/check/json.hpp"

namespace eddy {

/// Ordered by severity.
enum class Verdict { valid, unknown, invalid };

/// true, "unknown" or false, as in Maelstrom's results.
Json to_json(Verdict verdict);

/// Something that a checker has found. The text is for people, the other fields are for programs.
struct Finding {
  std::string kind;                      ///< "lost", "G1a"
  std::string text;                      ///< one or more sentences
  std::vector<std::int64_t> operations;  ///< indices of the operations that the text names
  std::vector<std::string> nodes;        ///< the nodes that they were sent to, if known
  Json values = Json::object();          ///< what it is about, by name: a key, an offset
  bool strict_only = false;              ///< only --strict counts it, as Maelstrom overlooks it
  std::size_t count = 1;                 ///< how many findings of this kind it stands for
};

Json to_json(const Finding& finding);

/// The kind of finding for a reply that cannot be right, whatever the nodes store: it does not
/// match its request, or has a value of another type. It may be the cause of everything else that
/// is wrong, so it is explained first.
inline constexpr const char* mismatched_reply = "mismatched-reply";

/// A checker's verdict, and its reasons.
struct CheckResult {
  Verdict verdict = Verdict::valid;
  std::map<std::string, std::vector<Finding>> findings = {};  ///< by kind: the first eight of each
  Json figures = Json::object();                              ///< for results.json
  std::string summary = {};  ///< a line of the most important ones, for the terminal

  /// Adds a finding, by which the history is invalid. `values` says what the finding is about,
  /// besides the operations that the sentence names.
  void add(const std::string& kind, const Sentence& sentence, Json values = Json::object());
  /// Adds a finding that Maelstrom overlooks. The verdict stays the same.
  void add_strict_only(const std::string& kind, const Sentence& sentence,
                       Json values = Json::object());

  /// Adds why Maelstrom's checker throws an exception, so that the verdict is unknown. What was
  /// found before becomes strict-only. The figure "error" names the reason.
  void set_unknown(const std::string& error, const Sentence& sentence,
                   Json values = Json::object());

  /// How many findings there are of this kind, and which kinds are not strict-only.
  std::size_t count(const std::string& kind) const;
  std::vector<std::string> kinds() const;
};

/// {"valid", "explanations": [finding, ...], figures}
Json to_json(const CheckResult& result);

/// Thrown by a checker where Maelstrom's throws an exception. check() then returns the verdict
/// unknown.
struct CheckerError : std::runtime_error {
  CheckerError(const char* name, const Sentence& why)
      : std::runtime_error(why.text()), code(name), sentence(why) {}

  const char* code;   ///< a short name, for the figure "error"
  Sentence sentence;  ///< without a full stop
};

}  // namespace eddy

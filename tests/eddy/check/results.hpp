#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tests/eddy/check/checker.hpp"
#include "tests/eddy/check/stats.hpp"

namespace eddy {

/// A finding with what the history and the messages say about it.
struct Explanation : Finding {
  std::string part;                          ///< of the results, or cause_part
  std::optional<std::int64_t> time_ns = {};  ///< of the first operation
  std::vector<std::string> evidence = {};    ///< "1.204 s: c4 of n0, write [3,5], ok"
  std::string circumstances = {};            ///< faults that affected its nodes, in sentences
  std::string cause = {};                    ///< what the messages show: see add_causes()
  std::optional<std::size_t> message = {};   ///< the id of the one that `cause` is about
};

Json to_json(const Explanation& explanation);

/// The part of an explanation that only may have caused others, and makes no test invalid itself.
inline constexpr const char* cause_part = "causes";

/// The results of a test, or of a history alone.
struct Results {
  Verdict verdict = Verdict::valid;           ///< the worst of all parts
  CheckResult workload;                       ///< of the workload's checker
  std::map<std::string, CheckResult> others;  ///< other parts: "availability", "quiescence", ...
  std::vector<Explanation> explanations;      ///< why the verdict is not valid
  bool passes_maelstrom = true;               ///< whether Maelstrom would call the test valid
  bool faults_explain = false;                ///< each kind of operation that never succeeded
  bool is_custom = false;                     ///< see Checker::is_custom
  std::vector<std::string> notes;             ///< sentences without a full stop

  StatsByF stats;

  std::string error;    ///< what ended the test early
  std::string failure;  ///< the kind of failure, if it was a node's

  bool passed() const { return verdict == Verdict::valid; }
  /// Kinds of explanations, without suspected causes: "lost", "G1a".
  std::set<std::string> anomalies() const;
  /// Whether this test fails in the same way as the other: with the same verdict and the same
  /// anomaly first, and without any that the other does not have.
  bool fails_like(const Results& other) const;
  /// Whether faults left too little to judge, and nothing else is wrong. A test is never
  /// inconclusive without faults, or if the failing operations ran after the nodes had recovered.
  bool is_inconclusive() const;
};

/// The part of results.json that follows from the history.
Json to_json(const Results& results);

/// Judges a history from any source. `strict` also counts what Maelstrom overlooks.
Results check_history(const Checker& checker, const History& history, const CheckOptions& options,
                      bool strict = false);

// The steps of check_history(), for callers that know more than the history and add their own
// parts.

/// Counts the operations of `history`, and runs the checker on `promised`: the same history, or the
/// part of it that the nodes' guarantees cover. Sets no verdict.
Results check_workload(const Checker& checker, const History& history, const History& promised,
                       const CheckOptions& options);

/// Some operation of each kind must succeed.
CheckResult check_stats(const History& history, const Results& results);
bool has_success(const Results& results, const std::string& f);

/// No reply may be malformed.
CheckResult check_replies(const History& history);

/// Each node must complete one of its final operations, or nothing is known about its final state.
/// Final operations are marked as such, or begin after `load_end`.
void check_end(const History& history, Time load_end, CheckResult& result);

Verdict worst_verdict(const Results& results);

/// Sets the verdict and its explanations from the parts of the results.
void conclude(const History& history, bool strict, Results& results);

// Results as text.

/// Why a test is not valid: the findings of all parts of its results. Causes come first, then what
/// makes the test invalid, the workload's before the others. Findings that say the same about other
/// operations are counted with the first.
std::vector<Explanation> explain(const History& history, const Results& results);

/// Counts the errors of the operations of one kind, or of all if `f` is empty, and quotes the
/// first: "2 crash, 1 net-timeout. The first was the read of c1 of n0: \"no handler for read\"."
Sentence errors_of(const History& history, const std::string& f);

/// "lost", or "lost (8 like this)"
std::string title_of(const std::string& kind, std::size_t count);

/// The error that ended the test, or the first explanation, and the other kinds of them.
std::string why(const Results& results);

/// An explanation in lines: what is wrong ("lost (8 like this): ..."), then its operations and the
/// faults around them. If it has a cause, that comes first.
std::vector<std::string> lines_of(const Explanation& explanation);

/// A note for each kind of mistake that only --strict would count, by kind.
std::map<std::string, std::string> strict_only_notes(const Results& results);

}  // namespace eddy

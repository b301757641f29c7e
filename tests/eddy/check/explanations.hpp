#pragma once

#include "tests/eddy/check/findings.hpp"

// Turns findings into readable explanations.

namespace eddy {

/// A finding, with context from the history and the messages.
struct Explanation : Finding {
  std::string source;              ///< workload_check, causes_source or a key of ChecksByName
  Strings evidence = {};           ///< "1.204 s: c4 of n0, write [3,5], ok"
  std::string active_faults = {};  ///< describes the faults that affected its nodes
  std::string cause = {};          ///< derived from the messages, if they are available
  std::optional<std::size_t> message = {};  ///< the id of the message that `cause` refers to
};

// Checks that other code refers to by name.
inline constexpr char workload_check[] = "workload";
inline constexpr char stats_check[] = "stats";  ///< also the kind of its findings
inline constexpr char availability_check[] = "availability";
inline constexpr char late_replies_check[] = "late-replies";
inline constexpr char causes_source[] = "causes";  ///< may explain anomalies, but is not one

using ChecksByName = std::map<std::string, CheckResult>;

/// Returns the findings of all failed checks: possible causes first, then the workload's findings,
/// then the others. Of findings with the same kind, nodes and faults, it keeps the first.
std::vector<Explanation> explain(const History& history, const CheckResult& workload,
                                 const ChecksByName& other_checks);

/// Counts the errors of the operations named `f`, or of all if `f` is empty, and quotes the first:
/// "2 crash, 1 net-timeout. The first was a `read` by c1 of n0: \"no handler for read\"."
Sentence summarize_errors(const History& history, const std::string& f);

/// Formats an explanation for the terminal: its cause, text, evidence and active faults.
Strings format_explanation(const Explanation& explanation);

/// Returns "lost", or "lost (8 total)".
std::string title_of(const Finding& finding);

}  // namespace eddy

#pragma once

#include "tests/eddy/check/findings.hpp"

// Turns findings into readable explanations.

namespace eddy {

/// A finding, with context from the history and the messages.
struct Explanation : Finding {
  std::string source;              ///< workload_check, causes_source or a key of ChecksByName
  Strings evidence = {};           ///< "1.204 s: c4 of n0, write [3,5], ok"
  std::string active_faults = {};  ///< describes the faults that affected its nodes
  std::optional<std::size_t> message = {};  ///< the id of the message that the sentence refers to
};

// Checks that other code refers to by name.
inline constexpr char workload_check[] = "workload";
inline constexpr char stats_check[] = "stats";  ///< also the kind of its findings
inline constexpr char availability_check[] = "availability";
inline constexpr char budget_check[] = "message-budget";  ///< present if it cut the history short
inline constexpr char causes_source[] = "causes";         ///< may explain anomalies, but is not one

using ChecksByName = std::map<std::string, CheckResult>;

/// Returns the findings that explain a failure, the most important first: a violation of safety
/// comes before missing data, and that before a timeout. Of findings with the same kind, nodes and
/// faults, it keeps the first.
std::vector<Explanation> explain(const History& history, const CheckResult& workload,
                                 const ChecksByName& other_checks);

/// Describes the requests that an operation's name and value do not show, such as the commit that
/// follows a poll: ", commit_offsets {"3":7}". Usually returns "".
std::string describe_other_requests(const Op& op);

/// Counts the errors of the operations named `f`, or of all if `f` is empty, and quotes the first:
/// "2 crash, 1 net-timeout. The first was the `read` by c1 of n0: \"no handler for read\"."
Sentence summarize_errors(const History& history, const std::string& f);

/// Formats an explanation for the terminal: its text, evidence and active faults.
Strings format_explanation(const Explanation& explanation);

/// Returns "lost", or "lost (8 total)".
std::string title_of(const Finding& finding);

}  // namespace eddy

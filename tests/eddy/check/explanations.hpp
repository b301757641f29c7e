#pragma once

#include "tests/eddy/check/results.hpp"

// Turns findings into readable explanations.

namespace eddy {

/// Returns the findings of all failed checks: possible causes first, then the workload's findings,
/// then the others. Findings with the same kind, nodes and faults are merged.
std::vector<Explanation> explain(const History& history, const Results& results);

/// Counts the errors of the operations named `f`, or of all if `f` is empty, and quotes the first:
/// "2 crash, 1 net-timeout. The first was the read of c1 of n0: \"no handler for read\"."
Sentence summarize_errors(const History& history, const std::string& f);

/// Formats an explanation for the terminal: its cause, text, evidence and active faults.
Strings format_explanation(const Explanation& explanation);

/// Returns a note for each kind of finding that only --strict would count.
std::map<std::string, std::string> strict_only_notes(const Results& results);

}  // namespace eddy

#pragma once

#include <string>

#include "tests/eddy/run/trial.hpp"

// Summarizes results for the terminal.

namespace eddy {

/// Returns the verdict, its explanations, the notes and, if the trial passed, its metrics.
std::string format_summary(const Trial& trial);

/// Returns the lines that `eddy check` prints for a history.
std::string format_summary(const Outcome& outcome);

}  // namespace eddy

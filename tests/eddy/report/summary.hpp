#pragma once

#include <string>

#include "tests/eddy/run/trial.hpp"

namespace eddy {

/// Returns the lines that eddy prints after a test: the verdict, its explanations, notes and
/// figures.
std::string summary(const Trial& trial);

/// Returns the lines that `eddy check` prints for a history.
std::string summary(const Results& results);

}  // namespace eddy

#pragma once

#include <string>

#include "tests/eddy/run/trial.hpp"

namespace eddy {

/// The lines that eddy prints after a test: the verdict, its explanations, notes and figures.
std::string summary(const Trial& trial);

/// The same for a history alone.
std::string summary(const Results& results);

}  // namespace eddy

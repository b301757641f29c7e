#pragma once

#include <string>
#include <vector>

#include "glomers/testing.hpp"

namespace glomers {

/// Returns the handlers of a challenge's solution, such as "g_counter", as its main() would set
/// them up for these arguments. Throws std::invalid_argument for other names and arguments.
Install solution(const std::string& challenge, const std::vector<std::string>& arguments = {});

}  // namespace glomers

#pragma once

// Command-line options for a node's main().

#include <string>
#include <vector>

#include "glomers/json.hpp"

namespace glomers {

/// A command-line option. Its default determines its type: number, string, or flag (`false`).
struct Option {
  std::string name;  ///< with its dashes: "--durable"
  Json value;        ///< the default
  std::string help;
};

/// Returns an object with the value of each option by its name. For --help, prints the description
/// and the options, and exits with status 0. For invalid arguments, exits with status 254.
Json parse_options(int argc, char** argv, const std::string& description,
                   const std::vector<Option>& options = {});

/// Unless the condition holds, prints the requirement and exits with status 254:
///
///   require_option(delay_ms >= 0, "--delay-ms must not be negative");
void require_option(bool condition, const std::string& requirement);

}  // namespace glomers

#pragma once

// Command-line options for a node's main().

#include <string>
#include <variant>
#include <vector>

namespace glomers {

/// A command-line option: a flag, or an option that takes a number or a string.
struct Option {
  std::string name;                                           ///< with its dashes: "--linger-ms"
  std::variant<bool*, int*, double*, std::string*> variable;  ///< initially holds the default
  std::string help;
};

/// Stores the options in their variables. For --help, prints the description and the options, and
/// exits with status 0. For an unknown option or an invalid value, exits with status 254.
///
/// An argument that does not begin with '-' is logged and ignored, because Maelstrom passes a node
/// every word that it does not recognize.
void parse_options(int argc, char** argv, const std::string& description,
                   const std::vector<Option>& options = {});

/// Unless the condition holds, prints the requirement and exits with status 254:
///
///   require_option(delay_ms >= 0, "--delay-ms must not be negative");
void require_option(bool condition, const std::string& requirement);

}  // namespace glomers

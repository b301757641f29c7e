#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <variant>
#include <vector>

#include "tests/eddy/run/options.hpp"

namespace eddy {

/// A command-line option, and the variable that it sets. Parsing, --help, results.json and the
/// command that repeats a test all use tables of these.
struct Flag {
  using Variable = std::variant<bool*, int*, std::uint64_t*, double*, std::string*, Words*,
                                std::optional<double>*, std::optional<OperationNumbers>*>;

  std::string name;  ///< without dashes
  Variable variable;
  std::string help;
  double min = 0;  ///< of a number
  double max = 1e9;
  Words choices = {};  ///< empty: any text
  char letter = 0;     ///< 'w' for -w
  /// Converts each word of the value first, and may throw std::invalid_argument.
  std::string (*convert)(const std::string& word) = nullptr;

  bool is_boolean() const { return std::holds_alternative<bool*>(variable); }
  /// The variable's value; null if it is not set.
  Json value() const;
  /// The same as on a command line: "0.5", "kill,pause". Empty if it is not set.
  std::string text() const;
  /// Sets the variable. Throws std::invalid_argument with a message for the user.
  void set(const std::string& text) const;
};

/// Sets the variables of the options that a command line has, and returns the names of these. Of
/// several values the last one counts, but lists are joined. The word that is no option sets
/// `operand`, if there may be one. Throws std::invalid_argument with a message for the user.
std::set<std::string> parse_flags(const Words& words, const std::vector<Flag>& flags,
                                  std::string* operand = nullptr);

/// The options with their defaults, for --help. Those without a help text are left out.
std::string describe(const std::vector<Flag>& flags);

}  // namespace eddy

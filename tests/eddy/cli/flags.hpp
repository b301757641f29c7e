#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "tests/eddy/run/options.hpp"

// Parses and describes command-line options.

namespace eddy {

/// A command-line option, and the variable that it sets. Parsing, --help, results.json and the
/// command that repeats a test all use tables of these.
struct Flag {
  using Variable =
      std::variant<bool*, int*, std::uint64_t*, double*, std::string*, Strings*, FaultKinds*,
                   std::optional<double>*, std::optional<OperationNumbers>*, Latency::Distribution*,
                   Network::Delivery*, std::optional<CrashTolerance>*>;

  std::string name;        ///< without dashes
  std::string value_name;  ///< for --help: the N of `--rate N`
  Variable variable;
  std::string help;
  double min = 0;  ///< of a number
  double max = 1e9;
  /// If not empty, the only allowed values. For an enum, the names of its values in order.
  Strings choices = {};
  /// If set, converts each word of the value. May throw UsageError.
  std::string (*convert)(const std::string& word) = nullptr;
  std::string heading = {};  ///< of the group that this flag begins in --help

  bool is_boolean() const { return std::holds_alternative<bool*>(variable); }
  /// Returns the variable's value, or null if it is not set.
  Json value() const;
  /// Returns the value in command-line syntax ("0.5", "kill,pause"), or "" if it is not set.
  std::string text() const;
  /// Sets the variable. Throws UsageError with a message for the user.
  void set(const std::string& text) const;
};

/// Returns the flag with these allowed values. If its help ends in a colon, appends them to it.
inline Flag with_choices(Flag flag, const Strings& choices) {
  flag.choices = choices;
  if (flag.help.ends_with(':')) flag.help += ' ' + join(choices, ", ");
  return flag;
}

/// Parses a command line, sets the flags' variables, and returns the names of the flags that were
/// given. If a flag is repeated, the last value wins, but lists are concatenated. Appends the words
/// that are not options to `operands`. Throws UsageError, also for an empty value.
std::set<std::string> parse_flags(const Strings& words, const std::vector<Flag>& flags,
                                  Strings& operands);

/// Formats the flags and their defaults for --help. A help text may state the default itself.
std::string format_flags(const std::vector<Flag>& flags);

}  // namespace eddy

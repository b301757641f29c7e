#pragma once

// The exception for invalid options.

#include <stdexcept>
#include <string>

namespace eddy {

/// The user's options, or a file that they name, are wrong. what() is a message for the user.
struct UsageError : std::invalid_argument {
  using std::invalid_argument::invalid_argument;
};

/// Throws UsageError with this message unless the condition holds.
inline void require_usage(bool condition, const std::string& otherwise) {
  if (!condition) throw UsageError(otherwise);
}

}  // namespace eddy

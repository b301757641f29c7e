#pragma once

#include <functional>
#include <sstream>
#include <stdexcept>
#include <string>

namespace glomers {

/// The node has a bug, and its state can no longer be trusted. So this error is never sent as a
/// reply, but ends the node.
struct InvariantError : std::logic_error {
  InvariantError(const std::string& broken, const std::string& text)
      : std::logic_error(text), invariant(broken) {}

  std::string invariant;  ///< without the details that what() contains
};

/// Throws InvariantError unless the condition holds, in release builds too. `details` are printed
/// after the invariant, separated by spaces:
///
///   ensure(now >= now_, "time never goes back", "from", to_ms(now_), "ms to", to_ms(now), "ms");
template <class... Details>
void ensure(bool condition, const char* invariant, const Details&... details) {
  if (condition) [[likely]]
    return;
  std::ostringstream text;
  text << "broken invariant: " << invariant;
  if (sizeof...(details) > 0) text << ':';
  ((text << ' ' << details), ...);
  throw InvariantError(invariant, text.str());
}

/// An empty callback would fail only when it is due, far from the mistake. So a function that takes
/// a callback checks it first, and passes its own name for the error message.
template <class Signature>
void ensure_not_empty(const std::function<Signature>& callback, const char* function) {
  ensure(callback != nullptr, "a callback must not be empty", "check your call of", function);
}

}  // namespace glomers

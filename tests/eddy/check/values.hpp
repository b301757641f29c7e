#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <unordered_map>
#include <vector>

#include "tests/eddy/check/findings.hpp"

namespace eddy {

/// The key as a string, as the keys of JSON objects are: 3 and "3" are the same key to kafka.
std::string key_name(const Json& key);

/// " (text, not a number)" if the value is text that contains a number, else empty. Some programs
/// return numbers as text.
std::string type_mismatch(const Json& value);

/// Compares as Clojure does, by which Maelstrom's checkers sort. Returns a number below, equal to
/// or above 0. Null comes first; numbers are ordered by value (1 and 1.0 are equal), lists by
/// length and then by element. Throws CheckerError "not-comparable" for different types and for
/// objects.
int compare_values(const Json& a, const Json& b);

/// Gives each different value (same_value()) a number, from 0 on.
class Interner {
 public:
  /// The value's number. A new value gets the next one.
  std::size_t number(const Json& value);

  const Json& value(std::size_t number) const { return values_[number]; }
  std::size_t size() const { return values_.size(); }

 private:
  std::vector<Json> values_;
  std::unordered_map<std::int64_t, std::size_t> integers_;
  std::unordered_map<std::string, std::size_t> others_;  ///< by their text
};

}  // namespace eddy

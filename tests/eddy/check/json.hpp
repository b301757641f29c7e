#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "glomers/json.hpp"
#include "glomers/message.hpp"
#include "tests/eddy/check/text.hpp"

// Parses, prints and compares JSON values the way Maelstrom does.

namespace eddy {

using glomers::Json;
using glomers::Message;

/// Returns the field, or nullptr if `json` is not an object or has no such field.
template <class J>
auto find_ptr(J& json, std::string_view name) -> decltype(&*json.begin()) {
  const auto it = json.find(name);
  return it == json.end() ? nullptr : &*it;
}

/// Returns the `type` of a message body, or "" if it is missing or not a string.
inline std::string_view type_of(const Json& body) {
  const Json* const type = find_ptr(body, "type");
  return type && type->is_string() ? type->get_ref<const std::string&>() : std::string_view();
}

// Checkers compare integers of any length, but nlohmann::json stores at most 64 bits. So
// parse_json() stores a longer one as a string of its digits that begins with this mark, a
// Unicode noncharacter that it replaces with U+FFFD in all other strings. dump_json() restores it.
inline constexpr std::string_view long_integer_mark = "\uFDD0";

bool is_long_integer(const Json& json);
inline bool is_int64(const Json& json) {
  return json.is_number_integer() &&
         (!json.is_number_unsigned() ||
          json.get<std::uint64_t>() <= std::numeric_limits<std::int64_t>::max());
}
inline bool is_integer(const Json& json) {
  return json.is_number_integer() || is_long_integer(json);
}
inline bool is_json_string(const Json& json) {
  return json.is_string() && !is_long_integer(json);
}

/// Thrown for text that is not JSON, or that exceeds a limit.
struct JsonError : std::runtime_error {
  JsonError(const std::string& what, std::size_t where) : std::runtime_error(what), byte(where) {}
  std::size_t byte;  ///< offset of the first invalid byte
};

/// Copying and printing a value are recursive, so nesting is limited. The limit for messages is
/// lower, because histories and logs embed them in other values.
inline constexpr std::size_t max_nesting = 510;
inline constexpr std::size_t max_message_nesting = 500;

/// Parses JSON with integers of any length. Throws JsonError. If `has_trailing_text` is not null,
/// text after an object sets it and is not an error.
Json parse_json(std::string_view text, std::size_t max_depth = max_nesting,
                bool* has_trailing_text = nullptr);
std::optional<Json> try_parse(std::string_view text);

/// Serializes the value. Invalid UTF-8 becomes U+FFFD.
std::string dump_json(const Json& json, int indent = -1);
std::string dump_json(const Message& message);
/// Returns dump_json(json).size(), but much faster.
std::size_t serialized_size(const Json& json);

/// Equality as in Maelstrom: 5, 5.0 and "5" are three values; -0.0 and 0.0 are one.
bool same_value(const Json& a, const Json& b);
/// Returns a string that two values share if and only if same_value() is true for them.
std::string canonical_text(const Json& value);

/// Serializes and abbreviates the value, for text that the user reads.
std::string short_json(const Json& value);

/// Returns the value as the key of a JSON object: 3 and "3" both become "3".
std::string key_name(const Json& key);

/// Numbers distinct values 0, 1, 2, ... in order of appearance. Compares them with same_value().
class Interner {
 public:
  /// Returns the value's number, and assigns the next one to a new value.
  std::size_t intern(const Json& value);

  const Json& value(std::size_t number) const { return values_[number]; }
  std::size_t size() const { return values_.size(); }

 private:
  std::vector<Json> values_;
  std::unordered_map<std::int64_t, std::size_t> integers_;
  std::unordered_map<std::string, std::size_t> others_;  ///< by canonical_text()
};

}  // namespace eddy

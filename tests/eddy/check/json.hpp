#pragma once

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "glomers/json.hpp"
#include "glomers/message.hpp"
#include "tests/eddy/check/text.hpp"

namespace eddy {

using glomers::Json;

/// Returns the field, or nullptr if `json` is not an object or has no such field.
template <class J>
auto find_ptr(J& json, std::string_view name) -> decltype(&*json.begin()) {
  const auto it = json.find(name);
  return it == json.end() ? nullptr : &*it;
}

/// The type of a message's body; empty if it has none, or if it is not a string.
inline std::string_view type_of(const Json& body) {
  const Json* const type = find_ptr(body, "type");
  return type && type->is_string() ? type->get_ref<const std::string&>() : std::string_view();
}

// Checkers compare integers of any length, but nlohmann::json stores at most 64 bits. So
// parse_exactly() stores a longer one as a string of its digits that begins with this mark, a
// noncharacter that it does not let into any other string. json_text() writes it as a number again.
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
inline bool is_text(const Json& json) {
  return json.is_string() && !is_long_integer(json);
}

/// Text that is not JSON, or not JSON that we accept.
struct JsonError : std::runtime_error {
  JsonError(const std::string& what, std::size_t where) : std::runtime_error(what), byte(where) {}
  std::size_t byte;  ///< position of the first wrong byte, from 0
};

/// Copying and printing a value needs stack for each level. What nodes send becomes part of larger
/// values in histories and logs, so it may be nested a little less.
inline constexpr std::size_t max_nesting = 510;
inline constexpr std::size_t max_message_nesting = 500;

/// Parses JSON with integers of any length. Throws JsonError. If `has_more` is given, text after
/// an object sets it instead.
Json parse_exactly(std::string_view text, std::size_t levels = max_nesting,
                   bool* has_more = nullptr);
std::optional<Json> try_parse(std::string_view text);

/// The value as text. Bytes that are not valid UTF-8 become U+FFFD.
std::string json_text(const Json& json, int indent = -1);
std::string json_text(const glomers::Message& message);
/// The same as json_text(json).size(), but much faster.
std::size_t text_size(const Json& json);

/// Equality as in Maelstrom: 5, 5.0 and "5" are three values; -0.0 and 0.0 are one.
bool same_value(const Json& a, const Json& b);
/// Equal for two values if and only if they are the same_value().
std::string canonical_text(const Json& value);

/// The value as text, cut short.
std::string quote(const Json& value);

}  // namespace eddy

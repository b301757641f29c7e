#pragma once

#include "glomers/json_assert.hpp"
// That header must come first.
#include <nlohmann/json.hpp>
#include <string>

namespace glomers {

using Json = nlohmann::json;

/// The value on one line. Unlike Json::dump() this never throws: bytes that are not valid UTF-8
/// become U+FFFD.
std::string to_text(const Json& json);

/// Roughly the bytes of memory that the value takes, which may be thirty times those of its text.
std::size_t footprint(const Json& json);

/// The first 100 bytes of the text, for error messages.
std::string truncated(const Json& json);

}  // namespace glomers

#pragma once

#include <optional>
#include <string>

#include "glomers/message.hpp"

// Errors that tests expect from nodes, or send in place of a service.

namespace glomers {

/// The body of an error message.
inline Json error_body(ErrorCode code, const std::string& text = "as the test says") {
  return RpcError(code, text).to_body();
}

/// The code in the body of an error. Empty for any other body and for null.
inline std::optional<ErrorCode> error_code(const Json& body) {
  if (body.is_null() || body.at("type") != "error") return std::nullopt;
  return ErrorCode(body.at("code").get<int>());
}

/// The first batch that a CausalBroadcast on n1 sends, with one entry.
inline Json batch_of(const Json& entry) {
  return {{"type", "replicate"}, {"kind", "delta"}, {"from", 1},
          {"base_seq", 0},       {"seq", 2},        {"ranges", {{1, 0, entry}}}};
}

}  // namespace glomers

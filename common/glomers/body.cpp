#include "glomers/body.hpp"

// These are not inline, because every node would then compile the parts of nlohmann/json they use.

namespace glomers {

void throw_malformed(const std::string& field, const std::string& problem) {
  throw RpcError(ErrorCode::malformed_request, "field '" + field + "' " + problem);
}

void throw_type_error(const std::string& field, const std::string& expected, const Json& value) {
  throw_malformed(field, "must be " + expected + ", got " + truncated(value));
}

std::int64_t read_uint53(const Json& json, const std::string& field) {
  std::int64_t number = 0;
  read_value(json, field, number);
  if (number < 0 || number >> 53 != 0) throw_malformed(field, "must be from 0 to 2^53 - 1");
  return number;
}

void check_size(const Json& json, const std::string& name) {
  if (footprint(json) <= max_value_bytes) return;
  throw RpcError(
      ErrorCode::malformed_request,
      name + " exceeds the limit of " + std::to_string(max_value_bytes) + " bytes in memory");
}

void read_value(const Json& json, const std::string&, Json& out) {
  out = json;
}

void read_value(const Json& json, const std::string& field, bool& out) {
  if (!json.is_boolean()) throw_type_error(field, "a boolean", json);
  out = json.get<bool>();
}

void read_value(const Json& json, const std::string& field, std::int64_t& out) {
  const bool too_large =
      json.is_number_unsigned() && !std::in_range<std::int64_t>(json.get<std::uint64_t>());
  if (!json.is_number_integer() || too_large) throw_type_error(field, "a 64-bit integer", json);
  out = json.get<std::int64_t>();
}

void read_value(const Json& json, const std::string& field, double& out) {
  if (!json.is_number()) throw_type_error(field, "a number", json);
  out = json.get<double>();
}

void read_value(const Json& json, const std::string& field, std::string& out) {
  if (!json.is_string()) throw_type_error(field, "a string", json);
  out = json.get<std::string>();
}

}  // namespace glomers

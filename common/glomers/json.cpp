#include "glomers/json.hpp"

// These are not inline, because every node would then compile nlohmann/json's serializer.

namespace glomers {

std::string to_text(const Json& json) {
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

std::string truncated(const Json& json) {
  return to_text(json).substr(0, 100);
}

}  // namespace glomers

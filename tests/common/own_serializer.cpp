// Checks that an application can define its own serializer for std::optional, as many do. That
// serializer applies to the whole program, so this cannot be one of the unit tests.

#include <optional>

#include "glomers/json.hpp"

template <class T>
struct nlohmann::adl_serializer<std::optional<T>> {
  static void to_json(json& out, const std::optional<T>& in) {
    out = in ? json(*in) : json("none");
  }
};

int main() {
  return glomers::Json(std::optional<int>()) == "none" ? 0 : 1;
}

#pragma once

// The commands that change the Kafka logs, and their form in the shared log.

#include <cstdint>
#include <map>
#include <string>
#include <variant>

#include "glomers/body.hpp"

namespace glomers::kafka {

using Offset = std::int64_t;
using Offsets = std::map<std::string, Offset>;  ///< by key

/// Appends a message to the log of a key.
struct Send {
  std::string key;
  Json message;
};

/// Raises the committed offsets.
struct Commit {
  Offsets offsets;
};

using Command = std::variant<Send, Commit>;

inline void to_json(Json& json, const Send& send) {
  json = Json::array({"send", send.key, send.message});
}

inline void to_json(Json& json, const Commit& commit) {
  json = Json::array({"commit", commit.offsets});
}

/// Throws malformed-request unless the value maps keys to offsets that can be committed.
inline Commit parse_commit(const Json& offsets) {
  Commit commit = {read_value<Offsets>(offsets, "offsets")};
  for (const auto& [key, offset] : commit.offsets) read_uint53(offset, "offsets." + key);
  return commit;
}

/// Throws malformed-request unless the value is a command.
inline Command parse_command(const Json& json) {
  const auto is = [&](const char* kind, std::size_t size) {
    return json.is_array() && json.size() == size && json[0] == kind;
  };
  if (is("send", 3) && json[1].is_string()) return Send{json[1], json[2]};
  if (is("commit", 2) && json[1].is_object()) return parse_commit(json[1]);
  throw_type_error("command", R"(["send", key, message] or ["commit", offsets])", json);
}

}  // namespace glomers::kafka

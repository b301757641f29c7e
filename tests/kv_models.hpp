#pragma once

// Models of Maelstrom's lin-kv and seq-kv, for tests and simulators.

#include <optional>
#include <string>

#include "glomers/testing.hpp"

namespace glomers {

/// Prints a key or a value. A model takes two of them for equal if their texts are.
using PrintValue = std::string (*)(const Json&);

/// A linearizable map. Like the other model, it ignores requests of unknown types.
TestNode::Service lin_kv_model(PrintValue print = to_text);

/// A sequentially consistent map. Requests that change nothing may see an earlier state, but never
/// one before the last state that this client has seen (unless that was 32 or more writes ago). All
/// others see the newest state.
TestNode::Service seq_kv_model(Random random, PrintValue print = to_text);

// For models of other stores.

/// Returns a field of the request's body. Maelstrom's services take a missing field for null.
const Json& field_or_null(const Message& request, const char* name);

/// The effect of a request on a key.
struct KvStep {
  std::optional<Json> reply;      ///< nullopt if the request's type is unknown
  const Json* written = nullptr;  ///< the key's new value, in the request
};

/// Applies a read, write or cas to a key. `value` is null if the key does not exist.
KvStep kv_step(const Message& request, const Json* value, PrintValue print,
               bool cas_can_create = true);

}  // namespace glomers

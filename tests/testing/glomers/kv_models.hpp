#pragma once

// Models of Maelstrom's key-value services, for tests and simulators.

#include <optional>
#include <string>

#include "glomers/testing.hpp"

namespace glomers {

/// Prints a key or a value. A model takes two of them for equal if their texts are.
using PrintValue = std::string (*)(const Json&);

/// A linearizable map. Like the other models, it ignores requests of unknown types.
TestNode::Service lin_kv_model(PrintValue print = to_text);

/// A sequentially consistent map. Requests that change nothing may see an earlier state, but never
/// one before the last state that this client has seen (unless that was 32 or more writes ago). All
/// others see the newest state.
TestNode::Service seq_kv_model(Random random, PrintValue print = to_text);

/// An eventually consistent map: two replicas, which are merged at random times. The last write
/// wins, by Lamport time. A cas never creates a key.
TestNode::Service lww_kv_model(Random random, PrintValue print = to_text);

/// Returns a field of the request's body. Maelstrom's services take a missing field for null.
const Json& field_or_null(const Message& request, const char* name);

}  // namespace glomers

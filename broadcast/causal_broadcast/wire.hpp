#pragma once

// The wire format of `replicate`, the only message of a CausalBroadcast. A range is
// [origin, after, values...]. To save bytes, most fields are left out if they are empty.

#include <utility>

#include "broadcast/causal_broadcast/link.hpp"
#include "broadcast/causal_broadcast/star.hpp"
#include "glomers/json.hpp"

namespace glomers::causal_broadcast {

/// Returns the body of a message that carries both the Link's part and the Star's part.
Json encode(const LinkMessage& message, const Status& status);

/// The inverse of encode(). Throws malformed-request if a field is missing or has the wrong type.
std::pair<LinkMessage, Status> decode(const Json& body);

}  // namespace glomers::causal_broadcast

#pragma once

// Maelstrom's services: three key-value stores and a timestamp oracle that nodes can call.

#include <functional>
#include <optional>

#include "tests/eddy/cluster/network.hpp"

namespace eddy {

/// Returns the body of the reply without in_reply_to, or nullopt if the service does not support
/// the request's type. Missing fields count as null.
using Service = std::function<std::optional<Json>(const Message& request)>;

/// A linearizable key-value map.
Service lin_kv();

/// A sequentially consistent key-value map. Requests that change nothing may see an earlier state,
/// but never one before the last state that this client has seen (unless that was 32 or more
/// writes ago). All others see the newest state.
Service seq_kv(Random random);

/// An eventually consistent key-value map: two replicas, which are merged at random times. The last
/// write wins, by Lamport time.
Service lww_kv(Random random);

/// Returns the timestamps 0, 1, 2, ...
Service lin_tso();

inline const Strings service_names = {"lin-kv", "seq-kv", "lww-kv", "lin-tso"};

/// Adds all four services to the network.
void add_services(Network& network, Random random);

}  // namespace eddy

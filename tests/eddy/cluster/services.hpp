#pragma once

// Maelstrom's services: three key-value stores and a timestamp oracle that nodes can call.

#include "tests/eddy/cluster/network.hpp"
#include "tests/kv_models.hpp"

namespace eddy {

using Service = glomers::TestNode::Service;

/// An eventually consistent key-value map: two replicas, which are merged at random times. The last
/// write wins, by Lamport time.
Service lww_kv(Random random);

/// Returns the timestamps 0, 1, 2, ...
Service lin_tso();

inline const Strings service_names = {"lin-kv", "seq-kv", "lww-kv", "lin-tso"};

/// Adds all four services to the network.
void add_services(Network& network, Random random);

}  // namespace eddy

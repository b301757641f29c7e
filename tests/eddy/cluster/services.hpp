#pragma once

// Maelstrom's services: three key-value stores and a timestamp oracle that nodes can call.

#include "glomers/kv_models.hpp"
#include "tests/eddy/cluster/network.hpp"

namespace eddy {

using Service = glomers::TestNode::Service;

/// Returns the timestamps 0, 1, 2, ...
Service lin_tso();

inline const Strings service_names = {"lin-kv", "seq-kv", "lww-kv", "lin-tso"};

/// Makes seq-kv and lww-kv show this node all writes so far. Otherwise they catch up only with each
/// request, however much time passes.
using CatchUp = std::function<void(const std::string& node)>;

/// Adds all four services to the network.
CatchUp add_services(Network& network, Random random);

}  // namespace eddy

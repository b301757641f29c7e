#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "glomers/node.hpp"

namespace kafka {

using glomers::Json;
using Offset = std::int64_t;
using Offsets = std::map<std::string, Offset>;  ///< by key

/// This node's copy of the log of one key.
struct Partition {
  std::map<Offset, Json> messages;
  Offset high_watermark = 0;  ///< the messages below it are final, and polls may return them
};

struct BrokerState {
  std::map<std::string, Partition> partitions;  ///< by key
  Offsets committed;
};

/// Assigns offsets, and replicates messages and commits.
class Broker {
 public:
  virtual ~Broker() = default;

  /// Appends a message to the key's log, and calls back with its offset.
  virtual void send(const std::string& key, const Json& msg, std::function<void(Offset)> done) = 0;

  /// Raises committed offsets. Offsets that are already as high stay as they are.
  virtual void commit(Offsets offsets, std::function<void()> done) = 0;

  /// Calls back with this node's state.
  virtual void read(std::function<void(const BrokerState&)> done) = 0;

 protected:
  bool is_committed(const std::string& key, Offset offset) const {
    const auto found = state_.committed.find(key);
    return found != state_.committed.end() && found->second >= offset;
  }

  BrokerState state_;
};

/// Stores everything in lin-kv before acknowledging it. Offsets are dense.
std::shared_ptr<Broker> make_durable_broker(glomers::Node& node);

/// Acknowledges at once, from memory. A message becomes visible when every node has promised to
/// assign only greater offsets.
std::shared_ptr<Broker> make_leaderless_broker(glomers::Node& node);

/// Registers the handlers of the workload's requests, which pass them on to the broker.
void serve(glomers::Node& node, const std::shared_ptr<Broker>& broker);

}  // namespace kafka

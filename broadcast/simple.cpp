// A simple solution: the nodes form a star, with the first node as its hub. On a timer, each node
// sends each neighbour the values that the neighbour has not acknowledged. A value travels at most
// two hops, many values share a message, and whatever a partition drops is sent again.
//
// The values are only in memory, and nothing is delivered while the hub is down.

#include <map>
#include <set>

#include "glomers/node.hpp"

using namespace glomers;

/// Json's own order would confuse -1 with 2^64 - 1.
struct ByText {
  bool operator()(const Json& a, const Json& b) const { return to_text(a) < to_text(b); }
};
using Values = std::set<Json, ByText>;

constexpr Time gossip_interval = 150ms;

int main(int argc, char** argv) {
  parse_options(argc, argv, "Gossips through a hub until values are acknowledged.");
  Node node;
  Values values;
  std::map<std::string, Values> unacknowledged;  // by neighbour

  const auto learn = [&](const Json& value, const std::string& sender) {
    if (!values.insert(value).second) return;
    for (auto& [neighbour, pending] : unacknowledged)
      if (neighbour != sender) pending.insert(value);
  };
  const auto gossip = [&](const std::string& neighbour) {
    const Values batch = unacknowledged[neighbour];
    if (batch.empty()) return;
    const auto on_reply = [&, neighbour, batch](const RpcResult& result) {
      if (!result.ok()) return;
      for (const Json& value : batch) unacknowledged[neighbour].erase(value);
    };
    node.rpc(neighbour, {{"type", "gossip"}, {"values", batch}}, on_reply);
  };

  node.on_init([&] {
    const std::string& hub = node.ids().front();
    for (const std::string& neighbour : node.id() == hub ? node.peers() : std::vector{hub}) {
      unacknowledged[neighbour] = {};
      node.every(gossip_interval, [&, neighbour] { gossip(neighbour); });
    }
  });
  node.on("topology", [&](const Message& request) {
    node.reply(request, {{"type", "topology_ok"}});
  });
  node.on("broadcast", [&](const Message& request) {
    learn(request.body.at("message"), request.src);
    node.reply(request, {{"type", "broadcast_ok"}});
  });
  node.on("gossip", [&](const Message& request) {
    for (const Json& value : request.body.at("values")) learn(value, request.src);
    node.reply(request, {{"type", "gossip_ok"}});
  });
  node.on("read", [&](const Message& request) {
    node.reply(request, {{"type", "read_ok"}, {"messages", values}});
  });
  return node.run();
}

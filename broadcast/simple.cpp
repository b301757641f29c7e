// A simple solution: the nodes form a star, with the first node as its hub. On a timer, each node
// sends each neighbour the values that the neighbour has not acknowledged. A value travels at most
// two hops, many values share a message, and whatever a partition drops is sent again.
//
// The values are only in memory, and nothing is delivered while the hub is down.

#include <map>
#include <set>

#include "glomers/node.hpp"

using namespace glomers;

namespace {

/// Json's own order would confuse -1 with 2^64 - 1.
struct ByText {
  bool operator()(const Json& a, const Json& b) const { return to_text(a) < to_text(b); }
};
using Values = std::set<Json, ByText>;

class Broadcast {
 public:
  Broadcast(Node& node, Time interval) : node_(node) {
    node.on_init([this, interval] {
      const std::string& hub = node_.ids().front();
      for (const std::string& id : node_.ids())
        if (id != node_.id() && (id == hub || node_.id() == hub)) unacknowledged_[id] = {};
      node_.every(interval, [this] { gossip(); });
    });
    node.on("topology", [this](const Message& request) {
      node_.reply(request, {{"type", "topology_ok"}});
    });
    node.on("broadcast", [this](const Message& request) {
      learn(request.body.at("message"), request.src);
      node_.reply(request, {{"type", "broadcast_ok"}});
    });
    node.on("read", [this](const Message& request) {
      node_.reply(request, {{"type", "read_ok"}, {"messages", values_}});
    });
    node.on("gossip", [this](const Message& request) {
      for (const Json& value : request.body.at("values")) learn(value, request.src);
      node_.reply(request, {{"type", "gossip_ok"}});
    });
  }

 private:
  void learn(const Json& value, const std::string& sender) {
    if (!values_.insert(value).second) return;
    for (auto& [neighbour, values] : unacknowledged_)
      if (neighbour != sender) values.insert(value);
  }

  void gossip() {
    for (const auto& [neighbour, values] : unacknowledged_)
      if (!values.empty()) send(neighbour, values);
  }

  void send(const std::string& neighbour, const Values& values) {
    const auto on_reply = [this, neighbour, values](const RpcResult& result) {
      if (!result.ok()) return;
      for (const Json& value : values) unacknowledged_[neighbour].erase(value);
    };
    node_.rpc(neighbour, {{"type", "gossip"}, {"values", values}}, on_reply);
  }

  Node& node_;
  Values values_;
  std::map<std::string, Values> unacknowledged_;  ///< by neighbour
};

}  // namespace

int main(int argc, char** argv) {
  const Json options =
      parse_options(argc, argv, "Gossips through a hub until values are acknowledged.",
                    {{"--interval-ms", 150, "Time between two rounds of gossip"}});
  const double interval_ms = options.at("--interval-ms");
  require_option(interval_ms >= 1 && interval_ms <= 60'000,
                 "--interval-ms must be from 1 to 60000");
  Node node;
  Broadcast broadcast(node, from_ms(interval_ms));
  return node.run({.guarantees = Guarantees{CrashTolerance::none}, .becomes_quiescent = true});
}

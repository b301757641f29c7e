#pragma once

#include "glomers/node.hpp"

namespace glomers::shared_log {

/// Chooses a node's leader: the lowest-numbered leader that answers, or else the node itself.
/// There is no election, because no guarantee depends on the choice. A node only follows
/// lower-numbered nodes, so forwards never go in circles.
class LeaderChoice {
 public:
  explicit LeaderChoice(Node& node) : node_(node) {}

  const std::string& leader() const { return node_.ids()[leader_]; }
  bool is_leader() const { return leader_ == node_.index(); }

  /// Asks all nodes below the current leader whether they lead, and follows any that confirms.
  void probe_lower_nodes() {
    for (std::size_t index = 0; index < leader_; ++index) {
      const auto on_reply = [this, index](const RpcResult& reply) {
        if (!reply.ok() || index >= leader_) return;
        leader_ = index;
        node_.log("the leader is now " + leader());
      };
      node_.rpc(node_.ids()[index], {{"type", "is_leader"}}, on_reply, {.timeout = 1s});
    }
  }

  /// Takes over from a suspected leader, until a lower-numbered leader answers.
  void become_leader() {
    leader_ = node_.index();
    probe_lower_nodes();
  }

 private:
  Node& node_;
  std::size_t leader_ = 0;  ///< an index into Node::ids()
};

}  // namespace glomers::shared_log

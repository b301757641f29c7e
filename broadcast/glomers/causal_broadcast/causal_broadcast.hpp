#pragma once

#include <functional>
#include <optional>

#include "glomers/causal_broadcast/send_policy.hpp"
#include "glomers/node.hpp"

namespace glomers {

/// Replicates the entries that each node appends to all other nodes. It is always available and
/// keeps everything in memory: entries that only crashed nodes held are lost.
///
/// - Reliable: an entry on a running node reaches every node that is connected to it by a path of
///   two-way links, unless it is erased on the way. No node receives it twice.
/// - Causal: between handlers, a node that holds an entry also holds everything its author held.
/// - Atomic: the entries that one handler appends arrive together.
///
/// Once all nodes hold everything, nothing is sent and no timer runs.
class CausalBroadcast {
 public:
  using EntryId = causal_broadcast::EntryId;

  struct Entry {
    EntryId id;
    const Json& value;
  };

  struct Options {
    /// Receives each entry, including this node's own as they are appended. Entries that arrive
    /// together are ordered only within each log. May call append() and erase(). If it throws, the
    /// entry still counts as delivered.
    std::function<void(const Entry&)> deliver;
    /// Throws if another node's entry is malformed. The whole batch is then refused.
    std::function<void(const Json&)> check_entry = nullptr;
    /// While all links work, an entry reaches every node within this time. A larger budget takes
    /// fewer messages.
    Time latency_budget = 500ms;
  };

  /// Must be constructed before the node receives `init`.
  CausalBroadcast(Node& node, Options options);
  CausalBroadcast(const CausalBroadcast&) = delete;
  CausalBroadcast& operator=(const CausalBroadcast&) = delete;

  /// Appends to this node's log. The node must be ready.
  void append(const Json& value);

  /// Compacts a log: this node forgets the entry and does not pass it on. The entry must be
  /// superseded: given the remaining entries, it makes no difference whether a node receives it
  /// before them, after them, or never.
  void erase(const EntryId& id);

 private:
  void receive(const Message& message);
  void check_position(const EntryId& id) const;
  void add(const EntryId& id, const Json& value);

  Node& node_;
  const Options options_;
  causal_broadcast::LogId own_log_ = 0;
  causal_broadcast::Logs logs_;
  std::optional<causal_broadcast::SendPolicy> policy_;  ///< empty until the node is ready
};

}  // namespace glomers

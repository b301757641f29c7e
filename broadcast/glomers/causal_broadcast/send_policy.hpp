#pragma once

#include <vector>

#include "glomers/causal_broadcast/link.hpp"
#include "glomers/causal_broadcast/ticks.hpp"
#include "glomers/node.hpp"

namespace glomers::causal_broadcast {

/// The fields of a `replicate` message that belong to SendPolicy. Times are in milliseconds.
struct Status {
  static constexpr const char* type = Batch::type;

  std::int64_t at = 0;               ///< the sender's clock
  std::optional<std::int64_t> echo;  ///< the receiver's last `at`, plus the time since it arrived

  // Only from a follower to its hub.
  std::optional<std::int64_t> waited;  ///< how long the oldest entry has waited; 0 if there is none

  // Only from a hub to a follower.
  std::optional<std::int64_t> send_in;                 ///< when to send, to catch the next tick
  std::optional<std::vector<std::int64_t>> unreached;  ///< the nodes that the hub does not serve
  std::optional<bool> quiet;                           ///< all others hold what the hub holds

  static constexpr auto fields =
      std::tuple(field("at", &Status::at), field("echo", &Status::echo),
                 field("waited", &Status::waited), field("send_in", &Status::send_in),
                 field("unreached", &Status::unreached), field("quiet", &Status::quiet));
};

/// Decides when this node sends a batch, and to which peer. Only liveness depends on it.
///
/// A node follows the lowest node that it does not suspect, its *hub*. New entries travel between
/// *neighbours*: a hub and its followers. Nodes need not agree on a hub. They form one star while
/// all links work, and trees otherwise.
///
/// Each node is responsible for getting its entries to every node. It delegates that to its hub,
/// but
/// - it watches the hub until the hub reports that the work is done (`quiet`), and
/// - it occasionally probes one of the nodes that the hub does not reach, and catches it up.
///
/// A late reply may mean loss or overload, and retries make overload worse. So all intervals grow
/// with the round-trip time.
class SendPolicy {
 public:
  struct Peer {
    NodeIndex index;
    Link link;
    bool is_follower = false;
    bool is_unreached = false;  ///< according to this node's hub
    Time silent_since = never;  ///< the first probe since its last answer
    Time probed_at = long_ago;
    Time deadline = never;   ///< this node expects a batch by then
    Time reply_due = never;  ///< the peer expects a batch by then
    Time heard_at = long_ago;
    Time clock{0};  ///< the peer's clock at `heard_at`

    bool is_awaited() const { return deadline != never; }
  };

  /// Must be constructed when the node is ready.
  SendPolicy(Node& node, const Logs& logs, LogId own_log, Time latency_budget);

  /// The id must be that of another node.
  Peer& peer(const std::string& id);

  /// Records that this node has new entries: from a peer, or its own if `from` is null. They are
  /// sent after the current handler has returned.
  void add_unsent(const Peer* from);

  /// Accepts a message, and the entries that the peer's link has decoded from it.
  void receive(Peer& peer, const Batch& batch, const Status& status, const Link::Entries& entries);

 private:
  void receive_status(Peer& peer, const Status& status);
  void wake_at(Time time);
  void send_due();
  void choose_hub();
  void repair();
  void probe(Peer& peer);
  void send(Peer& peer);
  Status status_for(const Peer& peer) const;

  const std::string& id_of(const Peer& peer) const { return node_.ids()[peer.index]; }
  bool is_own_hub() const { return hub_ == node_.index(); }
  bool is_neighbour(const Peer& peer) const { return peer.index == hub_ || peer.is_follower; }
  static bool is_responsive(const Peer& peer) { return peer.silent_since == never; }
  /// Whether a probe went unanswered and was repeated. Such a peer cannot be this node's hub.
  static bool is_suspected(const Peer& peer) { return peer.probed_at > peer.silent_since; }
  bool is_unreached(const Peer& peer) const;
  bool has_entries_to_send() const;
  bool is_quiet() const;
  Time probe_due(const Peer& peer) const;
  Time probe_interval(const Peer& peer) const;
  Time retry_interval() const;
  Time timeout() const { return reply_time_ + retry_interval(); }

  Node& node_;
  const Logs& logs_;
  const Time started_at_;
  const Time reply_time_;    ///< a batch is acknowledged within this time
  std::vector<Peer> peers_;  ///< ordered by index, without this node
  NodeIndex hub_ = 0;
  RttEstimator rtt_;
  Ticks ticks_;
  Time repair_due_ = never;
  TimerId timer_;
  Time timer_due_ = never;
};

}  // namespace glomers::causal_broadcast

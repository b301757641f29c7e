#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

#include "glomers/node.hpp"
#include "glomers/replication/logs.hpp"

namespace glomers {

/// An estimate of the round-trip time to other nodes, as in TCP (RFC 6298) but smoother.
class RttEstimator {
 public:
  void add(Time sample) {
    sample = std::max<Time>(sample, 0s);  // clocks that differ can make it negative
    if (std::exchange(is_first_, false)) srtt_ = sample;
    const Time error = sample - srtt_;
    srtt_ += error / 16;
    rttvar_ += (std::chrono::abs(error) - rttvar_) / 16;
  }

  Time margin() const { return 4 * rttvar_ + 2ms; }
  /// The retransmission timeout: few round trips take longer.
  Time rto() const { return srtt_ + margin(); }

 private:
  bool is_first_ = true;
  Time srtt_ = 200ms;
  Time rttvar_ = 10ms;
};

/// The timing fields of a batch, in microseconds.
struct Timing {
  static constexpr const char* type = "replicate";

  std::int64_t sent_at = 0;                  ///< by the sender's clock; grows with each batch
  std::optional<std::int64_t> echo;          ///< `sent_at` of the receiver's newest batch
  std::optional<std::int64_t> echo_delay;    ///< time since that batch arrived
  std::optional<std::int64_t> reply_within;  ///< the sender expects a batch within this time
  std::optional<std::int64_t> waited;        ///< how long the oldest entry has waited at a leaf
  std::optional<std::int64_t> send_in;       ///< from the hub: when to send, to catch its next tick
  std::optional<bool> gossip;                ///< the sender suspects a peer

  static constexpr auto fields =
      std::tuple(field("sent_at", &Timing::sent_at), field("echo", &Timing::echo),
                 field("echo_delay", &Timing::echo_delay),
                 field("reply_within", &Timing::reply_within), field("waited", &Timing::waited),
                 field("send_in", &Timing::send_in), field("gossip", &Timing::gossip));
};

/// Decides when this node sends a batch to which peer.
///
/// Node 0 is the hub, the other nodes are leaves. Leaves send entries to the hub, and the hub sends
/// them on to all leaves at regular ticks. It tells the leaves when to send in order to catch the
/// next tick, so entries wait for each other and travel together. A neighbour that does not reply
/// in time is asked again until it does, and meanwhile all nodes gossip with random others.
///
/// A late reply may mean loss or overload, and retries make overload worse.
/// So all intervals grow with the round-trip time.
class Schedule {
 public:
  /// Entries reach all nodes within the budget; `needs_prompt_acks`: their acknowledgements do,
  /// too. To be constructed when the node knows its id.
  Schedule(Node& node, Time latency_budget, bool needs_prompt_acks,
           std::function<void(NodeIndex, const Timing&)> send);

  /// There is new data for the neighbours. `from` is the peer that it came from,
  /// or this node.
  void add_pending(NodeIndex from);

  /// Sends what is due, and sets a timer for the rest. Must follow any other call.
  void send_due();

  /// Applies a batch's timing fields.
  void receive(NodeIndex from, const Timing& timing);

  /// Sends the peer a batch, and asks for one at once.
  void probe(NodeIndex peer) { send(links_[peer], Time(0)); }

  /// Probes the neighbours that have not been heard from yet.
  void contact_neighbours();

  /// The peer has restarted and knows nothing.
  void reset(NodeIndex peer) {
    Link& link = links_[peer];
    link = {.peer = peer, .is_neighbour = link.is_neighbour, .has_pending = link.is_neighbour};
  }

 private:
  struct Link {
    NodeIndex peer;
    bool is_neighbour;                        ///< of the hub: all leaves; of a leaf: the hub
    bool has_pending = false;                 ///< there is unsent data for it
    Time contacted_at{0};                     ///< when it was last sent a batch
    std::deque<std::int64_t> in_flight = {};  ///< `sent_at` of batches that it has not replied to
    Time reply_due = Time::max();             ///< it expects a batch by then
    std::int64_t peer_sent_at = 0;            ///< `sent_at` of its newest batch
    Time received_at{0};                      ///< when that batch arrived
  };

  void send(Link& link, std::optional<Time> reply_within = std::nullopt);
  void flush();
  void gossip();
  Time next_due() const;
  Time flush_due() const;
  Time next_tick(Time time) const;
  Time compute_interval() const;
  Time reply_time() const;
  Time retry_interval() const;
  Time suspect_deadline(const Link& link) const;
  bool is_suspected(const Link& link) const { return suspect_deadline(link) <= node_.now(); }
  bool is_hub() const { return node_.index() == 0; }

  Node& node_;
  const Time latency_budget_;
  const bool needs_prompt_acks_;
  const std::function<void(NodeIndex, const Timing&)> send_;
  std::vector<Link> links_;  ///< by index of the peer
  RttEstimator rtt_;
  std::int64_t last_sent_at_ = 0;

  std::optional<Time> pending_since_;  ///< when the oldest unsent data was added
  Time overdue_at_ = Time::max();      ///< the deadline for the next flush
  Time tick_ = Time::min() / 2;        ///< hub: its last tick; leaf: when to send for the next
  Time interval_;                      ///< between ticks
  Time last_flush_ = Time::min() / 2;
  Time gossip_until_{0};
  Time next_gossip_{0};
  TimerId timer_ = {};
};

}  // namespace glomers

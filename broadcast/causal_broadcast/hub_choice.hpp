#pragma once

#include <algorithm>
#include <bit>
#include <cstddef>

#include "glomers/time.hpp"

namespace glomers::causal_broadcast {

using NodeIndex = std::size_t;

/// Chooses a node's hub: the lowest-numbered hub that it hears from, or else the node itself. There
/// is no election, because no guarantee depends on the choice.
class HubChoice {
 public:
  HubChoice(NodeIndex self, Time timeout) : self_(self), timeout_(timeout), successor_(self) {}

  NodeIndex hub() const { return hub_; }

  /// When two hubs meet, the lower-numbered hub wins, and the other hub's spokes move over with it.
  void on_message(NodeIndex sender, NodeIndex senders_hub) {
    const bool is_from_a_hub = sender == senders_hub;
    if (sender == hub_ || (is_from_a_hub && sender < hub_))
      follow(senders_hub);
    else if (is_from_a_hub)
      successor_ = std::min(successor_, sender);
  }

  /// Replaces the hub if it has been silent for too long.
  void on_silence(Time silence) {
    const bool must_take_over = successor_ == self_;
    if (silence >= timeout_ + (must_take_over ? takeover_delay() : 0s)) follow(successor_);
  }

 private:
  /// If all spokes took over together, they would all have to merge again. So low-numbered nodes go
  /// first: n1 immediately, then n2 and n3, then n4 to n7, and so on.
  Time takeover_delay() const { return static_cast<int>(std::bit_width(self_ / 2)) * 500ms; }

  void follow(NodeIndex hub) {
    hub_ = hub;
    successor_ = self_;
  }

  const NodeIndex self_;
  const Time timeout_;
  NodeIndex hub_ = 0;
  /// Replaces a failed hub. It is the lowest-numbered of this node and the other hubs that it has
  /// heard from since the last message from `hub_`.
  NodeIndex successor_;
};

}  // namespace glomers::causal_broadcast

#pragma once

#include <algorithm>

#include "glomers/rtt_estimator.hpp"

namespace glomers::causal_broadcast {

/// Decides when new entries are sent. A hub sends at regular ticks, as far apart as the latency
/// budget allows, and its followers send so that their entries arrive just before a tick.
class Ticks {
 public:
  Ticks(Time latency_budget, const RttEstimator& rtt) : budget_(latency_budget), rtt_(rtt) {}

  void set_pending(bool has_entries_to_send, Time now) {
    pending_since_ = has_entries_to_send ? std::min(pending_since_, now) : never;
    if (!has_entries_to_send) overdue_at_ = never;
  }

  /// When to send what is pending: at the next tick, or at once if nothing has been sent recently.
  Time flush_due() const {
    if (pending_since_ == never) return never;
    const bool is_idle = std::max(tick_, last_flush_) + interval_ <= pending_since_;
    return std::min(is_idle ? pending_since_ : next_tick(pending_since_), overdue_at_);
  }

  void flush(Time now) {
    last_flush_ = now;
    if (tick_ + interval_ <= now) set_tick(now);  // an early flush does not shift the ticks
  }

  // A follower reports how long its entries have waited. If they have missed a tick, the hub may
  // have to send them before the next one.
  Time waited(Time now) const { return now - std::min(pending_since_, now); }
  void hurry(Time waited, Time now) {
    overdue_at_ = std::min(overdue_at_, now + interval_ + rtt_.margin() - waited);
  }

  // The hub tells its followers how long to wait before they send.
  Time send_in(Time now) const { return next_tick(now + rtt_.rto()) - now - rtt_.rto(); }
  void set_tick(Time tick) {
    tick_ = tick;
    interval_ = compute_interval();
  }

 private:
  /// An entry waits for one interval and travels two hops. If the network is too slow for the
  /// budget, ticks that are closer than a quarter of a round trip would gain little.
  Time compute_interval() const {
    return std::max({budget_ - rtt_.rto(), rtt_.rto() / 4, Time(1ms)});
  }

  /// The first tick after `time`, which is never more than an interval away.
  Time next_tick(Time time) const {
    if (time < tick_) return std::min(tick_, time + interval_);
    return tick_ + ((time - tick_) / interval_ + 1) * interval_;
  }

  const Time budget_;
  const RttEstimator& rtt_;
  Time interval_ = compute_interval();
  Time tick_ = long_ago;  ///< hub: its last tick; follower: when to send for the next
  Time last_flush_ = long_ago;
  Time pending_since_ = never;  ///< when the oldest unsent entry arrived
  Time overdue_at_ = never;     ///< the deadline for the next flush
};

}  // namespace glomers::causal_broadcast

#pragma once

#include <algorithm>
#include <optional>

#include "glomers/time.hpp"

namespace glomers::shared_log {

/// A fixed duration would be too long for a fast network and too short for a slow network. So this
/// class estimates the round-trip time, and derives the protocol's durations from the estimate.
class Timing {
 public:
  /// Even on the fastest network, a busy machine may delay a reply this long.
  static constexpr Time min_probe_timeout = 25ms;
  /// A longer wait for a reply is blamed on a fault rather than on the network.
  static constexpr Time max_round_trip = 1s;
  static constexpr Time min_staleness = 15ms;
  static constexpr Time max_staleness = 1s;

  /// The wait between rounds, which lets more commands join and a competing leader catch up.
  Time pacing() const { return round_trip() / 2; }
  /// How long a node waits for a reply before it suspects a failure.
  Time probe_timeout() const { return min_probe_timeout + 2 * round_trip(); }
  /// A busy follower's state can be two rounds old, which is about five round trips.
  Time staleness_bound() const {
    return std::clamp(5 * round_trip(), min_staleness, max_staleness);
  }

  void note_round_trip(Time sample) {
    sample = std::min(sample, max_round_trip);
    round_trip_ = (3 * round_trip_.value_or(sample) + sample) / 4;
  }

  /// A forward takes at least two round trips (to the leader, then to lin-kv), so its duration is
  /// halved. Either node may also have been paused, so the sample is capped at one probe timeout.
  void note_forward(Time duration) { note_round_trip(std::min(duration / 2, probe_timeout())); }

  bool knows_round_trip() const { return round_trip_.has_value(); }
  void forget_round_trip() { round_trip_.reset(); }

 private:
  Time round_trip() const { return round_trip_.value_or(0s); }

  std::optional<Time> round_trip_;  ///< a moving average of the samples
};

}  // namespace glomers::shared_log

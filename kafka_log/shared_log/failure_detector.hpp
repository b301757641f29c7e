#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "glomers/node.hpp"

namespace glomers::shared_log {

/// Tells a follower when to give up on its leader. A fixed timeout would be too long for a fast
/// network and too short for a slow network, so the timeout follows an estimate of the round-trip
/// time. A wrong suspicion is safe, because it only adds a leader.
class FailureDetector {
 public:
  /// Even on the fastest network, a busy machine may delay a reply this long.
  static constexpr Time min_probe_timeout = 25ms;
  /// A longer wait for a reply is blamed on a fault rather than on the network.
  static constexpr Time max_round_trip = 1s;

  using OnSuspicion = std::function<void(const std::string& reason)>;

  explicit FailureDetector(Node& node) : node_(node) {}
  FailureDetector(const FailureDetector&) = delete;
  FailureDetector& operator=(const FailureDetector&) = delete;

  // The round-trip time.

  bool knows_round_trip() const { return round_trip_.has_value(); }
  /// A moving average of the samples, or 0 if there are none.
  Time round_trip() const { return round_trip_.value_or(0s); }
  /// How long a node waits for a reply before it suspects a failure.
  Time probe_timeout() const { return min_probe_timeout + 2 * round_trip(); }

  void note_round_trip(Time sample) {
    sample = std::min(sample, max_round_trip);
    round_trip_ = (3 * round_trip_.value_or(sample) + sample) / 4;
  }

  void forget_round_trip() { round_trip_.reset(); }

  // Probes.

  /// Call this after sending a forward. A late leader may merely be busy, so until stop_watching(),
  /// the detector keeps asking whether it has the forward. Calls back if a probe fails.
  void watch(const std::string& leader, const OnSuspicion& on_suspicion) {
    node_.after_detached(probe_timeout(), [=, this, number = watch_number_] {
      if (number == watch_number_) probe(leader, on_suspicion);
    });
  }

  void stop_watching() { ++watch_number_; }

 private:
  void probe(const std::string& leader, const OnSuspicion& on_suspicion) {
    const auto on_reply = [=, this, number = watch_number_](const RpcResult& reply) {
      if (number != watch_number_) return;
      if (!reply.ok()) return on_suspicion(reply.error().what());
      watch(leader, on_suspicion);
    };
    node_.rpc(leader, {{"type", "has_forward"}}, on_reply, {.timeout = probe_timeout()});
  }

  Node& node_;
  std::optional<Time> round_trip_;
  std::int64_t watch_number_ = 0;  ///< so that an earlier watch's timer and probe can be ignored
};

}  // namespace glomers::shared_log

#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "glomers/node.hpp"
#include "kafka_log/shared_log/timing.hpp"

namespace glomers::shared_log {

/// Tells a follower when to give up on its leader. A wrong suspicion is safe, because it only adds
/// a leader.
class FailureDetector {
 public:
  using OnSuspicion = std::function<void(const std::string& reason)>;

  FailureDetector(Node& node, const Timing& timing) : node_(node), timing_(timing) {}
  FailureDetector(const FailureDetector&) = delete;
  FailureDetector& operator=(const FailureDetector&) = delete;

  /// Call this after sending a forward. A late leader may merely be busy, so until stop_watching(),
  /// the detector keeps asking whether it has the forward. Calls back if a probe fails.
  void watch(const std::string& leader, const OnSuspicion& on_suspicion) {
    node_.after_detached(timing_.probe_timeout(), [=, this, number = watch_number_] {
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
    node_.rpc(leader, {{"type", "has_forward"}}, on_reply, {.timeout = timing_.probe_timeout()});
  }

  Node& node_;
  const Timing& timing_;
  std::int64_t watch_number_ = 0;  ///< so that an earlier watch's timer and probe can be ignored
};

}  // namespace glomers::shared_log

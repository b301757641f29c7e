#pragma once

#include <cstdint>
#include <map>

#include "glomers/node.hpp"
#include "glomers/shared_log/rtt_estimator.hpp"

namespace glomers::shared_log {

/// What a timeout allows for a busy machine.
constexpr Time timeout_slack = 100ms;
/// Bounds the timeouts. Clients must not give up before their node gives up on a lost message.
constexpr Time max_log_timeout = 2500ms;

/// Repeats requests to lin-kv until it replies, without overloading a slow link.
///
/// An overdue request may be lost, or it may be large, have a large reply, or wait behind such a
/// message. Repeating it would then only lengthen the queue. So the client first sends a *ping*, a
/// tiny read, and repeats the request only if the ping overtakes it. TCP detects loss in the same
/// way (RFC 8985).
class RetryingClient {
 public:
  explicit RetryingClient(Node& node) : node_(node) {}
  RetryingClient(const RetryingClient&) = delete;
  RetryingClient& operator=(const RetryingClient&) = delete;

  /// Calls back with the first success or definite error other than temporarily-unavailable. Even
  /// after an error, another copy of the request may take effect.
  void call(Json body, Node::RpcCallback done);

  /// Measures the round-trip time, and repeats the overdue requests that the ping overtakes.
  void ping();

  const RttEstimator& rtt() const { return rtt_; }
  Time timeout() const { return std::min(timeout_slack + rtt_.rto(), max_log_timeout); }

 private:
  using CallId = std::int64_t;

  struct Call {
    Json body;
    Node::RpcCallback done;
    Time began_at;
    Time overdue_at = never;  ///< of the last copy
    TimerId timer = {};
  };

  void send(CallId id);
  void on_reply(CallId id, const RpcResult& result);
  void ping_later(CallId id);
  Time backoff(const Call& call) const;

  Node& node_;
  RttEstimator rtt_;
  std::map<CallId, Call> calls_;  ///< those without a reply
  CallId last_id_ = 0;
  Time pinged_at_ = long_ago;
};

}  // namespace glomers::shared_log

#include "glomers/shared_log/retrying_client.hpp"

#include <algorithm>

#include "glomers/shared_log/log_format.hpp"

namespace glomers::shared_log {
namespace {

/// A reply is welcome however late it is. This timeout only frees the memory of a lost request.
constexpr RetryPolicy send_once = {.timeout = 5min};

}  // namespace

void RetryingClient::call(Json body, Node::RpcCallback done) {
  calls_[++last_id_] = {std::move(body), std::move(done), node_.now()};
  send(last_id_);
}

void RetryingClient::send(CallId id) {
  Call& call = calls_.at(id);
  const auto on_result = [this, id, sent = node_.now()](const RpcResult& result) {
    // A later reply says more about its size, or a pause of this node, than about the network.
    if (node_.now() - sent < timeout()) rtt_.add(node_.now() - sent);
    on_reply(id, result);
  };
  node_.rpc("lin-kv", call.body, on_result, send_once);
  call.overdue_at = node_.now() + backoff(call);
  ping_later(id);
}

void RetryingClient::on_reply(CallId id, const RpcResult& result) {
  if (result.failed_with(ErrorCode::temporarily_unavailable)) return;
  if (!result.ok() && !result.error().definite()) return;
  const auto call = calls_.extract(id);
  if (!call) return;  // another copy was answered first
  node_.cancel(call.mapped().timer);
  call.mapped().done(result);
}

void RetryingClient::ping_later(CallId id) {
  Call& call = calls_.at(id);
  node_.cancel(call.timer);
  call.timer = node_.after_detached(backoff(call), [this, id] {
    if (node_.now() >= pinged_at_ + timeout_slack) ping();  // all overdue calls share one
    ping_later(id);
  });
}

void RetryingClient::ping() {
  pinged_at_ = node_.now();
  const auto on_result = [this, sent = node_.now()](const RpcResult& result) {
    if (result.failed_with(ErrorCode::timeout)) return;
    if (node_.now() - sent < max_log_timeout) rtt_.add(node_.now() - sent);
    for (const auto& [id, call] : calls_)
      if (call.overdue_at <= sent) send(id);
  };
  node_.rpc("lin-kv", {{"type", "read"}, {"key", log_key_prefix + "ping"}}, on_result, send_once);
}

/// Grows during an outage, but slowly, so that a few lost messages do not delay a call for long.
Time RetryingClient::backoff(const Call& call) const {
  const Time longest = std::min(4 * timeout(), max_log_timeout);
  return std::clamp((node_.now() - call.began_at) / 8, timeout(), longest);
}

}  // namespace glomers::shared_log

#include "glomers/services.hpp"

#include <algorithm>

namespace glomers {

void Kv::send_read(const Json& key, ReadCallback<Json> callback, RetryPolicy policy) {
  const auto on_reply = [callback = std::move(callback)](const RpcResult& reply) {
    callback(reply.ok() ? result_of<Json>([&] { return read_field(reply.get(), "value"); })
                        : reply);
  };
  policy.is_read_only = true;
  node_.rpc(service_, {{"type", "read"}, {"key", key}}, on_reply, policy);
}

void Kv::write(const Json& key, Json value, Node::RpcCallback callback, RetryPolicy policy) {
  ensure_not_empty(callback, "write()");
  Json body = {{"type", "write"}, {"key", key}, {"value", std::move(value)}};
  node_.rpc(service_, std::move(body), std::move(callback), policy);
}

void Kv::cas(const Json& key, const Json& from, const Json& to, IfMissing if_missing,
             Node::RpcCallback callback, RetryPolicy policy) {
  ensure_not_empty(callback, "cas()");
  Json body = {{"type", "cas"}, {"key", key}, {"from", from}, {"to", to}};
  if (if_missing == IfMissing::create) body["create_if_not_exists"] = true;
  node_.rpc(service_, std::move(body), std::move(callback), policy);
}

// The steps of update(). Their callbacks copy this object, because it is usually a temporary.

void Kv::attempt(Update update) {
  ++update.attempts;
  update.started_at = node_.now();
  const auto on_read = [*this, update](const Result<Json>& current) mutable {
    if (!current.ok()) return update.callback(current);
    write_back(update, current.get());
  };
  read_or<Json>(update.key, update.initial, on_read, {.timeout = update.policy.timeout});
}

void Kv::write_back(const Update& update, const Json& current) {
  const Result<Json> next = result_of<Json>([&] { return update.change(current); });
  // Json's own comparison would confuse -1 with 2^64 - 1.
  if (!next.ok() || to_text(next.get()) == to_text(current)) return update.callback(next);
  const auto on_cas = [*this, update, next](const RpcResult& result) mutable {
    if (result.failed_with(ErrorCode::precondition_failed)) return back_off(update);
    update.callback(result.ok() ? next : result);
  };
  cas(update.key, current, next.get(), IfMissing::create, on_cas,
      {.timeout = update.policy.timeout});
}

/// Without a random back-off, the losers of a race would collide again. The back-off scales with
/// the duration of an attempt, so it suits any network. It does not grow exponentially, because
/// newer requests would then starve older requests.
void Kv::back_off(const Update& update) {
  const RpcError gave_up(ErrorCode::timeout, "gave up updating key " + truncated(update.key) +
                                                 " after " + std::to_string(update.attempts) +
                                                 " conflicts");
  if (update.attempts == update.policy.attempts) return update.callback(gave_up);
  const Time max_wait = std::max<Time>(node_.now() - update.started_at, 1ms);
  node_.after(node_.random().between(0s, max_wait), [*this, update, gave_up]() mutable {
    const Node::Request request = node_.current_request();
    if (request && node_.has_expired(*request)) return update.callback(gave_up);
    attempt(update);
  });
}

}  // namespace glomers

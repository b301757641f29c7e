#include "glomers/services.hpp"

namespace glomers {

void Kv::send_read(const Json& key, Node::RpcCallback callback, RetryPolicy policy) {
  policy.is_read_only = true;
  node_.rpc(service_, {{"type", "read"}, {"key", key}}, std::move(callback), policy);
}

void Kv::write(const Json& key, const Json& value, Node::RpcCallback callback, RetryPolicy policy) {
  node_.rpc(service_, {{"type", "write"}, {"key", key}, {"value", value}}, std::move(callback),
            policy);
}

void Kv::cas(const Json& key, const Json& from, const Json& to, IfMissing if_missing,
             Node::RpcCallback callback, RetryPolicy policy) {
  Json body = {{"type", "cas"}, {"key", key}, {"from", from}, {"to", to}};
  if (if_missing == IfMissing::create) body["create_if_not_exists"] = true;
  node_.rpc(service_, std::move(body), std::move(callback), policy);
}

}  // namespace glomers

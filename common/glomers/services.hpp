#pragma once

#include <string>
#include <type_traits>
#include <utility>

#include "glomers/node.hpp"

namespace glomers {

/// What Kv::cas() does with a key that was never written.
enum class IfMissing {
  fail,   ///< with key-does-not-exist
  create  ///< whatever value was expected
};

/// A client of a key-value service of Maelstrom. Keys are any JSON value; values any type that a
/// field of a body may have (body.hpp). Each call calls back exactly once.
class Kv {
 public:
  Kv(Node& node, std::string service) : node_(node), service_(std::move(service)) {}

  template <class T>
  using ReadCallback = std::function<void(const Result<T>&)>;

  /// Reads a key. Fails with key-does-not-exist if it was never written.
  template <class T>
  void read(const Json& key, ReadCallback<T> callback, RetryPolicy policy = {}) {
    const auto on_reply = [callback](const RpcResult& reply) {
      Result<T> result{std::nullopt, reply.error};
      try {
        if (reply.ok()) result.value.emplace(read_field<T>(*reply.value, "value"));
      } catch (const RpcError& error) {
        result = {std::nullopt, error};
      }
      callback(result);
    };
    send_read(key, on_reply, policy);
  }

  /// The same, with a value for a key that was never written.
  template <class T>
  void read_or(const Json& key, T fallback, std::type_identity_t<ReadCallback<T>> callback,
               RetryPolicy policy = {}) {
    const auto on_read = [fallback, callback](const Result<T>& result) {
      const bool is_new = result.failed_with(ErrorCode::key_does_not_exist);
      callback(is_new ? Result<T>{fallback, std::nullopt} : result);
    };
    read<T>(key, on_read, policy);
  }

  /// Writes a key. If the result is a timeout, or after a retry, the write may still take effect
  /// later, and overwrite newer values.
  void write(const Json& key, const Json& value, Node::RpcCallback callback,
             RetryPolicy policy = {});

  /// Compare-and-set: writes `to` if the key's value is `from`, and otherwise fails with
  /// precondition-failed. A retry fails with crash instead, because the first attempt may have
  /// succeeded.
  void cas(const Json& key, const Json& from, const Json& to, IfMissing if_missing,
           Node::RpcCallback callback, RetryPolicy policy = {});

 private:
  void send_read(const Json& key, Node::RpcCallback callback, RetryPolicy policy);

  Node& node_;
  std::string service_;
};

/// Sequentially consistent: a node sees its own writes, but may read old values of other keys.
inline Kv seq_kv(Node& node) {
  return {node, "seq-kv"};
}

/// Linearizable: a read sees every write that was acknowledged before it.
inline Kv lin_kv(Node& node) {
  return {node, "lin-kv"};
}

}  // namespace glomers

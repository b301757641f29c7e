// Linearizable registers in seq-kv, which by itself is only sequentially consistent.

#include "glomers/services.hpp"

using namespace glomers;

/// Reads a value that is at least as new as every write that completed before this call.
void read_fresh(Node& node, const Json& key, const Kv::ReadCallback<Json>& callback) {
  const auto on_written = [&node, key, callback](const RpcResult& written) {
    written.throw_if_failed();
    seq_kv(node).read<Json>(key, callback);
  };
  seq_kv(node).write("sync", std::to_string(node.random().next()), on_written);
}

int main() {
  Node node;
  const auto reply_when_done = [&](const Message& request) {
    return [&, request](const RpcResult& result) {
      if (!result.ok()) throw result.error();  // no register has changed before this request
      node.reply(request, {{"type", result.get().at("type")}});
    };
  };
  node.on("read", [&](const Message& request) {
    read_fresh(node, read_field(request.body, "key"), [&, request](const Result<Json>& value) {
      if (!value.ok()) throw value.error();
      node.reply(request, {{"type", "read_ok"}, {"value", value.get()}});
    });
  });
  // An operation that changes nothing may also run on an old state, so these read first.
  node.on("write", [&](const Message& request) {
    read_fresh(node, read_field(request.body, "key"), [&, request](const Result<Json>&) {
      seq_kv(node).write(read_field(request.body, "key"), read_field(request.body, "value"),
                         reply_when_done(request));
    });
  });
  node.on("cas", [&](const Message& request) {
    read_fresh(node, read_field(request.body, "key"), [&, request](const Result<Json>&) {
      const Json& body = request.body;
      seq_kv(node).cas(read_field(body, "key"), read_field(body, "from"), read_field(body, "to"),
                       IfMissing::fail, reply_when_done(request));
    });
  });
  return node.run();
}

// A simple solution: one sum in seq-kv, updated with compare-and-set, so that concurrent adds
// cannot overwrite each other. A read from seq-kv may be stale, so the nodes also tell each other
// the greatest sum that they have seen, and answer reads with that.
//
// A sum that only crashed nodes have seen stays unknown until the next add.

#include <algorithm>

#include "glomers/services.hpp"

using namespace glomers;

/// `known` is the greatest sum that this node has seen. Gives up at the deadline.
void add(Node& node, std::int64_t& known, const Message& request, Time deadline) {
  if (node.now() > deadline) return;  // the client would not get the reply
  const std::int64_t delta = read_uint53(request.body.at("delta"), "delta");
  const std::int64_t sum = read_uint53(known + delta, "delta");  // refuses too large a sum

  const auto try_again = [&, request, deadline](const Result<std::int64_t>& stored) {
    known = std::max(known, stored.get());
    add(node, known, request, deadline);
  };
  const auto on_cas = [&, request, sum, try_again](const RpcResult& result) {
    if (result.failed_with(ErrorCode::precondition_failed))
      return seq_kv(node).read_or<std::int64_t>("sum", 0, try_again);
    result.get();  // throws after a timeout: the add may have counted, so it must not be repeated
    known = std::max(known, sum);
    node.reply(request, {{"type", "add_ok"}});
  };
  seq_kv(node).cas("sum", known, sum, IfMissing::create, on_cas);
}

int main(int argc, char** argv) {
  parse_options(argc, argv, "Keeps one sum in seq-kv, and gossips it.");
  Node node;
  std::int64_t known = 0;

  node.on("add", [&](const Message& request) {
    add(node, known, request, node.now() + default_reply_limit);
  });
  node.on("read", [&](const Message& request) {
    node.reply(request, {{"type", "read_ok"}, {"value", known}});
  });
  node.on_init([&] {
    node.every(1s, [&] {
      for (const std::string& peer : node.peers())
        node.send(peer, {{"type", "gossip"}, {"sum", known}});
    });
  });
  node.on("gossip", [&](const Message& message) {
    known = std::max(known, read_uint53(message.body.at("sum"), "sum"));
  });
  return node.run();
}

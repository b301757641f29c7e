// A simple solution: one sum in seq-kv, updated with compare-and-set, so that concurrent adds
// cannot overwrite each other. A read from seq-kv may be stale, so the nodes also tell each other
// the greatest sum that they have seen, and answer reads with that.
//
// That sum is only a cache. The nodes keep reading seq-kv, so a restart loses nothing.

#include <algorithm>

#include "glomers/services.hpp"

using namespace glomers;

/// Reads the stored sum. `known` is the greatest sum that this node has seen.
void fetch(Node& node, std::int64_t& known, const std::function<void()>& done) {
  seq_kv(node).read_or<std::int64_t>("sum", 0, [&known, done](const auto& stored) {
    known = std::max(known, stored.get());
    done();
  });
}

void add(Node& node, std::int64_t& known, const Message& request) {
  if (node.has_expired(request)) return;
  const std::int64_t sum = known + read_field<std::uint32_t>(request.body, "delta");
  const auto on_cas = [&, request, sum](const RpcResult& result) {
    if (result.failed_with(ErrorCode::precondition_failed))
      return fetch(node, known, [&, request] { add(node, known, request); });
    result.throw_if_failed();  // after a timeout, the add may have counted, so do not repeat it
    known = std::max(known, sum);
    node.reply(request, {{"type", "add_ok"}});
  };
  seq_kv(node).cas("sum", known, sum, IfMissing::create, on_cas);
}

int main(int argc, char** argv) {
  parse_options(argc, argv, "Keeps one sum in seq-kv, and gossips it.");
  Node node;
  std::int64_t known = 0;

  node.on("add", [&](const Message& request) { add(node, known, request); });
  node.on("read", [&](const Message& request) {
    const auto reply = [&, request] {
      node.reply(request, {{"type", "read_ok"}, {"value", known}});
    };
    if (known == 0) return fetch(node, known, reply);  // the node may have just restarted
    reply();
  });

  const auto gossip = [&] {
    for (const std::string& peer : node.peers())
      node.send(peer, {{"type", "gossip"}, {"sum", known}});
    fetch(node, known, [] {});
  };
  node.on_init([&] { node.every(1s, gossip); });
  node.on_peer("gossip", [&](const Message& message) {
    known = std::max(known, read_field<std::int64_t>(message.body, "sum"));
  });
  return node.run();
}

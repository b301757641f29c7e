// A simple solution: a transaction runs immediately on this node's registers, so it never waits or
// aborts. Its final writes go to each other node in one message, which is resent until it is
// acknowledged. No node can therefore see a value from the middle of a transaction.
//
// The registers are only in memory, and a node that crashes may have reached only some peers.

#include "glomers/node.hpp"

using namespace glomers;

using MicroOp = std::tuple<Json, Json, Json>;  ///< "r" or "w", a key and a value
using Writes = std::map<std::string, Json>;    ///< values, by their keys as JSON text

/// A Lamport timestamp. The node's id breaks ties, so all nodes order writes alike.
using Timestamp = std::pair<std::int64_t, std::string>;

struct Register {
  Timestamp written_at;
  Json value;
};

int main(int argc, char** argv) {
  parse_options(argc, argv, "Replicates each transaction's final writes.");
  Node node;
  node.set_reply_deadline(never);  // this workload's clients stay connected after a timeout
  std::map<std::string, Register> registers;
  std::int64_t clock = 0;

  // The last writer wins, so neither the order of messages nor duplicates matter.
  const auto apply = [&](const Writes& writes, const Timestamp& timestamp) {
    clock = std::max(clock, timestamp.first);
    for (const auto& [key, value] : writes)
      if (registers[key].written_at < timestamp) registers[key] = {timestamp, value};
  };
  const auto commit = [&](const Writes& writes) {
    apply(writes, {clock + 1, node.id()});
    const Json body = {{"type", "replicate"}, {"time", clock}, {"writes", writes}};
    const auto ignore_reply = [](const RpcResult&) {};
    for (const std::string& peer : node.peers())
      node.rpc(peer, body, ignore_reply, {.attempts = RetryPolicy::unlimited});
  };

  node.on("txn", [&](const Message& request) {
    auto txn = read_field<std::vector<MicroOp>>(request.body, "txn");
    Writes writes;
    for (auto& [kind, json_key, value] : txn) {
      const std::string key = to_text(json_key);
      if (kind == "w")
        writes[key] = value;
      else if (kind == "r")
        value = writes.contains(key) ? writes[key] : registers[key].value;
      else
        throw_malformed("txn", "may contain only reads and writes");
    }
    if (!writes.empty()) commit(writes);
    node.reply(request, {{"type", "txn_ok"}, {"txn", txn}});
  });
  node.on_peer("replicate", [&](const Message& request) {
    const Timestamp timestamp = {read_field<std::int64_t>(request.body, "time"), request.src};
    apply(read_field<Writes>(request.body, "writes"), timestamp);
    node.reply(request, {{"type", "replicate_ok"}});
  });
  return node.run();
}

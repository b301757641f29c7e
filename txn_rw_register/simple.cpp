// A simple solution: a transaction runs at once on this node's registers, so it never waits or
// aborts. Its final writes go to each other node in one message, which is resent until it is
// acknowledged. No node can therefore see a value from the middle of a transaction.
//
// The registers are only in memory, and a node that crashes may have reached only some peers.

#include "glomers/node.hpp"

using namespace glomers;

namespace {

using Writes = std::map<std::string, Json>;  ///< values, by their keys as JSON text

struct Replicate {
  static constexpr const char* type = "replicate";
  std::int64_t time = 0;
  Writes writes;
  static constexpr auto fields =
      std::tuple(field("time", &Replicate::time), field("writes", &Replicate::writes));
};

class Registers {
 public:
  explicit Registers(Node& node) : node_(node) {
    node.on("txn", [this](const Message& request) { run(request); });
    node.on<Replicate>([this](const Message& request, const Replicate& body) {
      apply(body.writes, {read_uint53(body.time, "time"), request.src});
      node_.reply(request, {{"type", "replicate_ok"}});
    });
  }

 private:
  /// A Lamport timestamp. The node's id breaks ties, so all nodes order writes alike.
  using Timestamp = std::pair<std::int64_t, std::string>;

  struct Register {
    Timestamp written_at;
    Json value;
  };

  void run(const Message& request) {
    std::vector<Json> txn = request.body.at("txn");
    Writes writes;
    for (Json& operation : txn) {
      const std::string key = to_text(operation.at(1));
      if (operation.at(0) == "w")
        writes[key] = operation.at(2);
      else if (operation.at(0) == "r")
        operation.at(2) = writes.contains(key) ? writes[key] : registers_[key].value;
      else
        throw_malformed("txn", "may contain only reads and writes");
    }
    node_.reply(request, {{"type", "txn_ok"}, {"txn", txn}});
    if (writes.empty()) return;

    apply(writes, {clock_ + 1, node_.id()});
    const Json body = to_body(Replicate{clock_, writes});
    for (const std::string& peer : node_.ids())
      if (peer != node_.id())
        node_.rpc(peer, body, [](const RpcResult&) {}, {.attempts = RetryPolicy::unlimited});
  }

  /// The last writer wins, so neither the order of messages nor duplicates matter.
  void apply(const Writes& writes, const Timestamp& timestamp) {
    clock_ = std::max(clock_, timestamp.first);
    for (const auto& [key, value] : writes)
      if (registers_[key].written_at < timestamp) registers_[key] = {timestamp, value};
  }

  Node& node_;
  std::map<std::string, Register> registers_;
  std::int64_t clock_ = 0;
};

}  // namespace

int main(int argc, char** argv) {
  parse_options(argc, argv, "Replicates each transaction's final writes.");
  Node node;
  Registers registers(node);
  const Guarantees guarantees = {CrashTolerance::none, "read-committed"};
  return node.run({.guarantees = guarantees, .becomes_quiescent = true});
}

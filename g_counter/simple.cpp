// A simple solution: one sum in seq-kv, updated with compare-and-set, so that concurrent adds
// cannot overwrite each other. A read from seq-kv may be stale, so the nodes also tell each other
// the greatest sum that they have seen, and answer reads with that.
//
// A sum that only crashed nodes have seen stays unknown until the next add.

#include <algorithm>

#include "glomers/services.hpp"

using namespace glomers;

namespace {

class Counter {
 public:
  explicit Counter(Node& node) : node_(node), store_(seq_kv(node)) {
    node.on_init([this] { node_.every(1s, [this] { gossip(); }); });
    node.on("add", [this](const Message& request) {
      add(request, read_uint53(request.body.at("delta"), "delta"));
    });
    node.on("read", [this](const Message& request) {
      node_.reply(request, {{"type", "read_ok"}, {"value", sum_}});
    });
    node.on("gossip",
            [this](const Message& message) { learn(read_uint53(message.body.at("sum"), "sum")); });
  }

 private:
  void add(const Message& request, std::int64_t delta) {
    const std::int64_t sum = read_uint53(sum_ + delta, "delta");  // refuses too large a sum
    store_.cas("sum", sum_, sum, [=, this](const RpcResult& result) {
      if (!result.ok() && result.error->code == ErrorCode::precondition_failed)
        return refresh_and_add(request, delta);
      result.get();  // throws after a timeout: the add may have counted, so it must not be repeated
      learn(sum);
      node_.reply(request, {{"type", "add_ok"}});
    });
  }

  void refresh_and_add(const Message& request, std::int64_t delta) {
    store_.read_or<std::int64_t>("sum", 0, [=, this](const Result<std::int64_t>& sum) {
      learn(sum.get());
      add(request, delta);
    });
  }

  void learn(std::int64_t sum) { sum_ = std::max(sum_, sum); }

  void gossip() {
    for (const std::string& peer : node_.ids())
      if (peer != node_.id()) node_.send(peer, {{"type", "gossip"}, {"sum", sum_}});
  }

  Node& node_;
  Kv store_;
  std::int64_t sum_ = 0;  ///< the greatest that this node has seen
};

}  // namespace

int main(int argc, char** argv) {
  parse_options(argc, argv, "Keeps one sum in seq-kv, and gossips it.");
  Node node;
  Counter counter(node);
  return node.run({.guarantees = Guarantees{CrashTolerance::survivors}});
}

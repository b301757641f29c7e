// Transactions over lists, on a replicated state: each one is a single command.

#include "tests/eddy/examples/raft/replicated_state.hpp"

using namespace glomers;

namespace {

class TxnListAppend {
 public:
  explicit TxnListAppend(Node& node)
      : state_(node, 3s, [this](const Json& request) { return run(request); }) {
    state_.on("txn");
  }

 private:
  Json run(const Json& request) {
    Json txn = request.at("txn");
    for (const Json& operation : txn)
      if (!operation.is_array() || operation.size() != 3 ||
          (operation[0] != "r" && operation[0] != "append"))
        throw_malformed(
            "txn", "must contain [\"r\" or \"append\", key, value], got " + truncated(operation));
    for (Json& operation : txn) {
      Json& list = lists_[operation[1]];  // null until something is appended
      if (operation[0] == "append")
        list.push_back(operation[2]);
      else
        operation[2] = list;
    }
    return {{"type", "txn_ok"}, {"txn", txn}};
  }

  std::map<Json, Json> lists_;
  raft::ReplicatedState state_;
};

}  // namespace

int main() {
  Node node;
  TxnListAppend lists(node);
  return node.run();
}

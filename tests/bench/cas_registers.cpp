// What scripts/compare.py compares serializable_txn_rw_register with: the plainest way to run
// strictly serializable transactions. All registers are one value in lin-kv. A transaction reads
// it, runs, and writes it back with compare-and-set, until no other write comes in between.

#include "glomers/services.hpp"

using namespace glomers;

namespace {

/// Returns the transaction with the values that it has read.
Json run(Json txn, Json& registers) {
  for (Json& operation : txn) {
    const std::string key = to_text(operation.at(1));
    if (operation.at(0) == "w")
      registers[key] = operation.at(2);
    else
      operation.at(2) = registers.value(key, Json());
  }
  return txn;
}

void attempt(Node& node, const Message& request) {
  if (node.has_expired(request)) return;
  const auto on_read = [=, &node](const Result<Json>& current) {
    Json next = current.get();
    const Json reply = {{"type", "txn_ok"}, {"txn", run(request.body.at("txn"), next)}};
    if (next == current.get()) return node.reply(request, reply);
    const auto on_written = [=, &node](const RpcResult& result) {
      if (result.failed_with(ErrorCode::precondition_failed)) return attempt(node, request);
      result
          .throw_if_failed();  // after a timeout, the write may have happened, so do not repeat it
      node.reply(request, reply);
    };
    lin_kv(node).cas("registers", current.get(), next, IfMissing::create, on_written,
                     {.timeout = 3s});
  };
  lin_kv(node).read_or<Json>("registers", Json::object(), on_read, {.timeout = 3s});
}

}  // namespace

int main(int argc, char** argv) {
  parse_options(argc, argv, "Runs transactions with compare-and-set of one value in lin-kv.");
  Node node;
  node.on("txn", [&node](const Message& request) { attempt(node, request); });
  return node.run();
}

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

void submit(Node& node, const Message& request) {
  const auto result = std::make_shared<Json>();  // of the last attempt
  const auto change = [result, txn = read_field(request.body, "txn")](Json registers) {
    *result = run(txn, registers);
    return registers;
  };
  const auto reply = [=, &node](const Result<Json>& registers) {
    registers.throw_if_failed();
    node.reply(request, {{"type", "txn_ok"}, {"txn", *result}});
  };
  lin_kv(node).update<Json>("registers", Json::object(), change, reply, {.timeout = 3s});
}

}  // namespace

int main(int argc, char** argv) {
  parse_options(argc, argv, "Runs transactions with compare-and-set of one value in lin-kv.");
  Node node;
  node.on("txn", [&node](const Message& request) { submit(node, request); });
  return node.run();
}

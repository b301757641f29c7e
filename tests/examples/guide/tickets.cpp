// Unique ids from a counter in lin-kv.

#include "glomers/services.hpp"

using namespace glomers;

void generate(Node& node, const Message& request) {
  lin_kv(node).read_or<int>("last", 0, [&node, request](const Result<int>& last) {
    const int id = last.get() + 1;
    const auto on_cas = [&node, request, id](const RpcResult& result) {
      // Another request may have taken this number.
      if (result.failed_with(ErrorCode::precondition_failed)) return generate(node, request);
      result.get();  // throws after any other error, and the client gets an error too
      node.reply(request, {{"type", "generate_ok"}, {"id", id}});
    };
    lin_kv(node).cas("last", last.get(), id, IfMissing::create, on_cas);
  });
}

int main() {
  Node node;
  node.on("generate", [&](const Message& request) { generate(node, request); });
  return node.run();
}

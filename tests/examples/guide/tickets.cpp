// Unique ids from a counter in lin-kv.

#include "glomers/services.hpp"

using namespace glomers;

int main() {
  Node node;
  node.on("generate", [&](const Message& request) {
    const auto increment = [](int last) { return last + 1; };
    lin_kv(node).update<int>("last", 0, increment, [&, request](const Result<int>& id) {
      node.reply(request, {{"type", "generate_ok"}, {"id", id.get()}});
    });
  });
  return node.run();
}

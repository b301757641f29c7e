// The obvious solution: keep one sum in seq-kv. To add, read the sum and write back the new sum.

#include "glomers/services.hpp"

using namespace glomers;

int main() {
  Node node;
  node.on("add", [&](const Message& request) {
    const auto delta = request.body.at("delta").get<std::int64_t>();
    seq_kv(node).read_or<std::int64_t>("sum", 0, [=, &node](const Result<std::int64_t>& sum) {
      seq_kv(node).write("sum", sum.get() + delta, [=, &node](const RpcResult& written) {
        written.throw_if_failed();
        node.reply(request, {{"type", "add_ok"}});
      });
    });
  });
  node.on("read", [&](const Message& request) {
    seq_kv(node).read_or<std::int64_t>("sum", 0, [=, &node](const Result<std::int64_t>& sum) {
      node.reply(request, {{"type", "read_ok"}, {"value", sum.get()}});
    });
  });
  return node.run();
}

// A durable counter on a SharedLog.

#include "kafka_log/shared_log/shared_log.hpp"

using namespace glomers;

int main() {
  Node node;
  std::int64_t sum = 0;
  SharedLog log(node, {.apply = [&](const Json& delta) { return sum += delta.get<std::int64_t>(); },
                       .validate = [](const Json& delta) { read_uint53(delta, "delta"); },
                       .save = [&] { return sum; },
                       .load = [&](const Json& snapshot) { snapshot.get_to(sum); }});

  node.on("add", [&](const Message& request) {
    log.submit(read_field(request.body, "delta"), [&, request](const Result<Json>& new_sum) {
      if (!new_sum.ok()) return node.reply(request, new_sum.error().to_body());
      node.reply(request, {{"type", "add_ok"}});
    });
  });
  node.on("read", [&](const Message& request) {
    log.linearizable_read([&, request] {
      node.reply(request, {{"type", "read_ok"}, {"value", sum}});
    });
  });
  return node.run();
}

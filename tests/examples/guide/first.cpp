// An echo node.

#include "glomers/node.hpp"

using namespace glomers;

int main() {
  Node node;
  node.on("echo", [&](const Message& request) {
    node.reply(request, {{"type", "echo_ok"}, {"echo", read_field(request.body, "echo")}});
  });
  return node.run();
}

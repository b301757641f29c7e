// An echo node.

#include "glomers/node.hpp"

using namespace glomers;

int main() {
  Node node;
  node.on("echo", [&](const Message& request) {
    node.reply(request, {{"type", "echo_ok"}, {"echo", request.body.at("echo")}});
  });
  return node.run();
}

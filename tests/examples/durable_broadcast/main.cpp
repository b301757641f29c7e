#include "tests/examples/durable_broadcast/durable_broadcast.hpp"

int main() {
  glomers::Node node;
  glomers::DurableBroadcast broadcast(node);
  return node.run();
}

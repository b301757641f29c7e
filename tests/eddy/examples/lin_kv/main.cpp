#include "tests/eddy/examples/lin_kv/lin_kv.hpp"

int main() {
  glomers::Node node;
  glomers::LinKv store(node);
  return node.run();
}

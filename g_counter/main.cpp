#include "g_counter/g_counter.hpp"

using namespace glomers;

int main(int argc, char** argv) {
  parse_options(argc, argv, "Maintains a grow-only counter in seq-kv.");
  Node node;
  GCounter counter(node);
  return node.run();
}

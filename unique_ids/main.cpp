#include "unique_ids/unique_ids.hpp"

using namespace glomers;

int main(int argc, char** argv) {
  parse_options(argc, argv, "Generates unique ids (version 7 UUIDs).");
  Node node;
  UniqueIds ids(node);
  return node.run();
}

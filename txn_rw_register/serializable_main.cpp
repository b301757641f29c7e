#include "txn_rw_register/serializable.hpp"

using namespace glomers;

int main(int argc, char** argv) {
  parse_options(argc, argv, "Runs strictly serializable transactions over read-write registers.");
  Node node;
  SerializableTransactions transactions(node);
  return node.run();
}

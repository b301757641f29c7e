#include "txn_rw_register/txn_rw_register.hpp"

using namespace glomers;

int main(int argc, char** argv) {
  parse_options(argc, argv, "Runs causally consistent transactions over read-write registers.");
  Node node;
  CausalTransactions transactions(node);
  return node.run();
}

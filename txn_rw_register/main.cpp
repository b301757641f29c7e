#include "txn_rw_register/txn_rw_register.hpp"

using namespace glomers;

int main(int argc, char** argv) {
  bool is_durable = false;
  parse_options(
      argc, argv, "Runs transactions over read-write registers.",
      {{"--durable", &is_durable,
        "Order and store transactions in lin-kv, which makes them strictly serializable"}});

  Node node;
  Transactions transactions(node, is_durable);
  return node.run();
}

#include "kafka_log/broker.hpp"

using namespace glomers;

int main(int argc, char** argv) {
  std::string acks = "stored";
  parse_options(
      argc, argv, "Maintains one append-only log per key.",
      {{"--acks", &acks,
        "When to acknowledge a send: once it is in lin-kv (stored), or immediately (local).\n"
        "      With local, polls return no new messages while any node is unreachable"}});
  const bool is_local = acks == "local";
  require_option(is_local || acks == "stored", "--acks must be stored or local");

  Node node;
  kafka::serve(node,
               is_local ? kafka::make_leaderless_broker(node) : kafka::make_durable_broker(node));
  return node.run();
}

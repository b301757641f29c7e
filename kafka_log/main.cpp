#include "kafka_log/kafka_log.hpp"

using namespace glomers;

int main(int argc, char** argv) {
  double linger_ms = to_ms(SharedLog::Options().linger);
  parse_options(argc, argv, "Maintains one append-only log per key.",
                {{"--linger-ms", &linger_ms,
                  "Pause in ms between two writes to lin-kv. Larger values send fewer messages"}});
  require_option(linger_ms >= 0 && linger_ms <= 500, "--linger-ms must be from 0 to 500");

  Node node;
  KafkaLog log(node, from_ms(linger_ms));
  return node.run();
}

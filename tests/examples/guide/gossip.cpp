// A grow-only set whose nodes send each other all their elements on a timer.

#include <set>

#include "glomers/node.hpp"

using namespace glomers;

struct Gossip {
  std::set<int> elements;
};

void from_json(const Json& body, Gossip& gossip) {
  gossip.elements = read_field<std::set<int>>(body, "elements");
}

void to_json(Json& body, const Gossip& gossip) {
  body = {{"type", "gossip"}, {"elements", gossip.elements}};
}

int main(int argc, char** argv) {
  int interval_ms = 500;
  parse_options(argc, argv, "A set that spreads by gossip.",
                {{"--interval-ms", &interval_ms, "Time between two rounds"}});
  require_option(interval_ms >= 1, "--interval-ms must be at least 1");

  Node node;
  std::set<int> elements;
  node.on("add", [&](const Message& request) {
    elements.insert(read_field<int>(request.body, "element"));
    node.reply(request, {{"type", "add_ok"}});
  });
  node.on("read", [&](const Message& request) {
    node.reply(request, {{"type", "read_ok"}, {"value", elements}});
  });

  node.every(from_ms(interval_ms), [&] {
    for (const std::string& peer : node.peers()) node.send(peer, Gossip{elements});
  });
  node.on_peer("gossip", [&](const Message& message) {
    elements.merge(message.body.get<Gossip>().elements);
  });
  return node.run();
}

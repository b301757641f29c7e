// A grow-only set whose nodes send each other all their elements on a timer.

#include <set>

#include "glomers/node.hpp"

using namespace glomers;

struct Gossip {
  static constexpr const char* type = "gossip";
  std::set<int> elements;
  static constexpr auto fields = std::tuple(field("elements", &Gossip::elements));
};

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

  node.on_init([&] {
    node.every(from_ms(interval_ms), [&] {
      for (const std::string& peer : node.peers()) node.send(peer, to_body(Gossip{elements}));
    });
  });
  node.on_peer<Gossip>([&](const Message&, const Gossip& gossip) {
    elements.insert(gossip.elements.begin(), gossip.elements.end());
  });
  return node.run();
}

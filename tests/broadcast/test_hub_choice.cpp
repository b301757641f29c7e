#include "broadcast/causal_broadcast/hub_choice.hpp"
#include "tests/testing/catch.hpp"

using namespace glomers;
using namespace glomers::causal_broadcast;

TEST_CASE("low-numbered nodes are the first to take over from a silent hub") {
  const std::pair<NodeIndex, Time> cases[] = {{1, 2s}, {2, 2500ms}, {3, 2500ms}, {24, 4s}};
  for (const auto& [self, silence] : cases) {
    HubChoice choice(self, 2s);
    choice.on_silence(silence - 1ms);
    CHECK(choice.hub() == 0);
    choice.on_silence(silence);
    CHECK(choice.hub() == self);
  }
}

TEST_CASE("a node that loses its hub follows the lowest-numbered hub that it has heard from") {
  HubChoice choice(9, 2s);
  choice.on_message(3, 3);
  choice.on_message(4, 4);
  choice.on_message(2, 1);  // not a hub
  CHECK(choice.hub() == 0);
  choice.on_silence(2s);
  CHECK(choice.hub() == 3);
}

TEST_CASE("a node that hears from its hub forgets the other hubs") {
  HubChoice choice(9, 2s);
  choice.on_message(3, 3);
  choice.on_message(0, 0);
  choice.on_silence(1min);
  CHECK(choice.hub() == 9);
}

TEST_CASE("when two hubs meet, the lower-numbered hub wins and takes over the other's spokes") {
  HubChoice choice(5, 2s);
  choice.on_silence(1min);
  choice.on_message(6, 6);
  choice.on_message(2, 1);  // not a hub
  CHECK(choice.hub() == 5);
  choice.on_message(4, 4);
  CHECK(choice.hub() == 4);
  choice.on_message(4, 1);
  CHECK(choice.hub() == 1);
}

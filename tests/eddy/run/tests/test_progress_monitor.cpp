#include <thread>

#include "tests/catch.hpp"
#include "tests/eddy/run/progress_monitor.hpp"

using namespace eddy;

TEST_CASE("progress is shown while virtual time stands still, and names what takes the time") {
  const VirtualLoop loop;
  Strings shown;
  MessageBudget budget(2, 1);
  ProgressMonitor monitor(loop, budget,
                          [&](const std::string& culprit) { shown.push_back(culprit); });
  monitor.on_delivery({"c1", "n0", {{"type", "txn"}}});
  monitor.on_delivery({"c2", "n1", {{"type", "read"}}});
  std::this_thread::sleep_for(500ms);
  monitor.sample("n0", "keeps computing");
  REQUIRE_FALSE(shown.empty());
  CHECK(shown.back() == "n0 keeps computing after it received `txn`");

  for (int i = 0; i < 100; ++i)
    for (const Message& message :
         {Message{"n0", "n1", {{"type", "ping"}}}, Message{"n1", "n0", {{"type", "pong"}}}}) {
      budget.spend(message, 0s, 0);
      monitor.on_delivery(message);
    }
  std::this_thread::sleep_for(500ms);
  monitor.poll();
  CHECK(contains(shown, "many messages, mostly n0 -> n1 `ping`, n1 -> n0 `pong`"));
}

#include <string>
#include <thread>

#include "tests/catch.hpp"
#include "tests/eddy/cluster/event_loop.hpp"

using namespace eddy;

TEST_CASE("virtual time runs callbacks by their time, and then in the order of the calls") {
  VirtualLoop loop;
  std::string order;
  loop.at(2s, [&] { order += 'c'; });
  loop.at(1s, [&] { order += 'a'; });
  loop.at(1s, [&] { order += 'b'; });
  loop.cancel(loop.at(1s, [&] { order += 'x'; }));
  loop.at(3s, [&] { loop.stop(); });
  loop.run();
  CHECK(order == "abc");
  CHECK(loop.now() == 3s);
  CHECK(loop.max_timer_delay() == 0ms);
}

TEST_CASE("a loop in real time measures how late it runs") {
  RealLoop loop;
  loop.after(0ms, [] { std::this_thread::sleep_for(30ms); });
  loop.after(10ms, [&] { loop.stop(); });
  loop.run();
  CHECK(loop.max_timer_delay() >= 19ms);
}

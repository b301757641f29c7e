#include <random>
#include <set>

#include "glomers/exponential.hpp"
#include "glomers/random.hpp"
#include "glomers/time.hpp"
#include "tests/testing/catch.hpp"

using namespace glomers;

TEST_CASE("adding a delay never overflows") {
  CHECK(add_delay(2s, 3s) == 5s);
  CHECK(add_delay(1s, never - 1s - 1ns) == never - 1ns);
  CHECK(add_delay(1s, never - 1ns) == never);
  CHECK(add_delay(-1s, never) == never);
  CHECK(add_delay(-1s, never - 1ns) == never - 1ns - 1s);
}

TEST_CASE("conversions to and from milliseconds keep fractions") {
  CHECK(to_ms(1500us) == 1.5);
  CHECK(from_ms(1.5) == 1500us);
}

TEST_CASE("a timer is due at its time, and not before") {
  Timers timers;
  CHECK(!timers.next_due());
  timers.at(0s, [] {});
  timers.at(never, [] {});
  timers.cancel(TimerId());
  CHECK(timers.next_due() == 0s);
  CHECK(!timers.pop_due(-1ns));
  CHECK(timers.pop_due(0s));
  CHECK(!timers.next_due());
}

TEST_CASE("a seed gives the same random numbers on every platform") {
  Random random(1);
  CHECK(random.next() == 0x910a2dec89025cc1);
  CHECK(random.below(1000) == 0xbeeb8da1658eec67 % 1000);
  CHECK(Random(1).uniform() == 0x1.22145bd91204bp-1);
  CHECK(Random(1).split().next() == Random(0x910a2dec89025cc1).next());
  double sum = 0;
  for (int i = 0; i < 10'000; ++i) sum += exponential(random);
  CHECK(sum / 10'000 == Approx(1).epsilon(0.05));
}

TEST_CASE("random ranges include their lower bound and exclude their upper bound") {
  Random random(1);
  std::set<Time> times;
  for (int i = 0; i < 100; ++i) times.insert(random.between(5ns, 8ns));
  CHECK(times == std::set<Time>{5ns, 6ns, 7ns});
  CHECK(random.below(1) == 0);
  CHECK_THROWS_AS(random.below(0), InvariantError);
  const double drawn = Random(1).uniform();
  CHECK(!Random(1).chance(drawn));
  CHECK(Random(1).chance(drawn + 1e-9));
}

TEST_CASE("a shuffle can produce every order") {
  Random random(1);
  std::set<std::vector<int>> orders;
  for (int i = 0; i < 100; ++i) {
    std::vector<int> items = {1, 2, 3};
    random.shuffle(items);
    orders.insert(items);
  }
  CHECK(orders.size() == 6);
}

TEST_CASE("Random works with the standard library's distributions and std::shuffle") {
  static_assert(std::uniform_random_bit_generator<Random>);
  CHECK(Random(1)() == Random(1).next());
  Random random(1);
  std::set<int> rolls;
  for (int i = 0; i < 1000; ++i) rolls.insert(std::uniform_int_distribution(1, 6)(random));
  CHECK(rolls == std::set{1, 2, 3, 4, 5, 6});
  std::string letters = "abcdefghijklmnopqrstuvwxyz";
  std::shuffle(letters.begin(), letters.end(), random);
  CHECK(!std::ranges::is_sorted(letters));
}

#include <algorithm>

#include "glomers/random.hpp"
#include "tests/catch.hpp"
#include "tests/eddy/check/lin_kv/linearizability.hpp"

using namespace eddy;
using glomers::Random;

namespace {

constexpr std::size_t initial_value = 0;  ///< the register's first value

RegisterOperation read_of(std::size_t value, std::size_t call, std::size_t end) {
  return {RegisterOperation::Kind::read, value, 0, call, end};
}

RegisterOperation write_of(std::size_t value, std::size_t call, std::optional<std::size_t> end) {
  return {RegisterOperation::Kind::write, value, 0, call, end};
}

RegisterOperation cas_of(std::size_t from, std::size_t to, std::size_t call,
                         std::optional<std::size_t> end) {
  return {RegisterOperation::Kind::cas, to, from, call, end};
}

/// Tries all orders.
bool has_order(const std::vector<RegisterOperation>& ops, std::vector<bool>& done,
               std::size_t held) {
  const auto is_left = [&](std::size_t i) { return !done[i] && ops[i].ret; };
  bool all_done = true;
  std::size_t first_end = SIZE_MAX;
  for (std::size_t i = 0; i < ops.size(); ++i)
    if (is_left(i)) {
      all_done = false;
      first_end = std::min(first_end, *ops[i].ret);
    }
  if (all_done) return true;
  for (std::size_t i = 0; i < ops.size(); ++i) {
    if (done[i] || ops[i].call > first_end || !ops[i].is_enabled(held)) continue;
    done[i] = true;
    const bool found =
        has_order(ops, done, ops[i].kind == RegisterOperation::Kind::read ? held : ops[i].value);
    done[i] = false;
    if (found) return true;
  }
  return false;
}

/// A few processes, three values, and outcomes of which some are unknown.
std::vector<RegisterOperation> draw_ops(Random& random) {
  constexpr std::size_t processes = 3;
  std::vector<std::optional<std::size_t>> open(processes);
  std::vector<RegisterOperation> ops;
  std::size_t position = 0;
  for (const std::size_t events = 4 + random.below(12); position < events; ++position) {
    std::optional<std::size_t>& mine = open[random.below(processes)];
    if (mine) {
      const bool is_lost = ops[*mine].kind != RegisterOperation::Kind::read && random.chance(0.2);
      if (!is_lost) ops[*mine].ret = position;
      mine.reset();
      continue;
    }
    RegisterOperation op;
    op.kind = static_cast<RegisterOperation::Kind>(random.below(3));
    op.value = random.below(3);
    op.from = random.below(3);
    op.call = position;
    mine = ops.size();
    ops.push_back(op);
  }
  std::erase_if(ops, [](const RegisterOperation& op) {
    return op.kind == RegisterOperation::Kind::read && !op.ret;
  });
  return ops;
}

}  // namespace

TEST_CASE("operations that overlap may be in either order") {
  CHECK(check_linearizability({write_of(1, 0, 3), read_of(1, 1, 2)}, initial_value).verdict ==
        Verdict::valid);
  CHECK(check_linearizability({write_of(1, 0, 3), read_of(0, 1, 2)}, initial_value).verdict ==
        Verdict::valid);
  const LinearizabilityResult stale =
      check_linearizability({write_of(1, 0, 1), read_of(0, 2, 3)}, initial_value);
  CHECK(stale.verdict == Verdict::invalid);
  CHECK(stale.stuck == 1);
  REQUIRE(stale.orders.size() == 1);
  CHECK(stale.orders.contains(1));
  // A write that is still open may have taken effect or not.
  const LinearizabilityResult open =
      check_linearizability({write_of(1, 0, 3), read_of(2, 1, 2)}, initial_value);
  CHECK(open.verdict == Verdict::invalid);
  CHECK(open.orders.size() == 2);
}

TEST_CASE("an operation without an end takes effect once, late, or never") {
  const RegisterOperation lost = write_of(1, 0, std::nullopt);
  CHECK(check_linearizability({lost, read_of(0, 1, 2), read_of(1, 3, 4)}, initial_value).verdict ==
        Verdict::valid);
  CHECK(check_linearizability({lost, read_of(1, 1, 2), read_of(0, 3, 4)}, initial_value).verdict ==
        Verdict::invalid);
  CHECK(check_linearizability({lost, read_of(1, 1, 2), write_of(2, 3, 4), read_of(1, 5, 6)},
                              initial_value)
            .verdict == Verdict::invalid);
}

TEST_CASE("the verdict is that of trying all orders") {
  Random random(1);
  int valid = 0;
  constexpr int histories = 20'000;
  for (int i = 0; i < histories; ++i) {
    const std::vector<RegisterOperation> ops = draw_ops(random);
    std::vector<bool> done(ops.size(), false);
    const bool expected = has_order(ops, done, initial_value);
    INFO("history " << i);
    REQUIRE((check_linearizability(ops, initial_value).verdict == Verdict::valid) == expected);
    valid += expected;
  }
  // Otherwise the comparison would mean little.
  CHECK(valid > histories / 20);
  CHECK(valid < histories * 19 / 20);
}

TEST_CASE("orders are cut to their last 50 steps") {
  std::vector<RegisterOperation> ops;
  for (std::size_t i = 0; i < 120'000; ++i) ops.push_back(write_of(i, 2 * i, 2 * i + 1));
  ops.push_back(read_of(0, 240'000, 240'001));
  const LinearizabilityResult found = check_linearizability(ops, initial_value);
  CHECK(found.stuck == 120'000);
  const std::vector<LinearizabilityResult::Step>& order = found.orders.at(119'999);
  REQUIRE(order.size() == 50);
  CHECK(order.front().op == 119'950);
  CHECK(order.back().op == 119'999);
}

TEST_CASE("many operations without an end cost little") {
  // 1,000 operations, ten at a time, and 20 others that never end.
  Random random(3);
  std::vector<RegisterOperation> ops;
  std::size_t position = 0;
  for (int i = 0; i < 20; ++i)
    ops.push_back(cas_of(random.below(5), random.below(5), position++, std::nullopt));
  std::size_t held = 0;
  for (int round = 0; round < 100; ++round) {
    const std::size_t call = position;
    for (std::size_t i = 0; i < 10; ++i) {
      const std::size_t value = random.below(5);
      ops.push_back(i % 2 == 0 ? write_of(value, call + i, call + 10 + i)
                               : read_of(held, call + i, call + 10 + i));
      if (i % 2 == 0) held = value;
    }
    position += 20;
  }
  // If reads took effect at their end only, there would be more than 32,000 configurations.
  CHECK(check_linearizability(ops, initial_value, 10'000).verdict == Verdict::valid);
  CHECK(check_linearizability(ops, initial_value, 1'000).verdict == Verdict::unknown);
}

#include "tests/catch.hpp"
#include "tests/eddy/check/checker.hpp"
#include "tests/eddy/check/tests/test_findings.hpp"
#include "tests/eddy/check/tests/test_script.hpp"

using namespace eddy;

namespace {

CheckResult check_set(const Script& script) {
  return check(find_checker("g-set"), script.history());
}

Script one_add() {
  return Script().invoke(0, "add", 7).ok(0);
}

const Json no_values = Json::array();

}  // namespace

TEST_CASE("an element in the latest read is stable") {
  const CheckResult result = check_set(one_add().read(1, {7}));
  CHECK(result.verdict() == Verdict::valid);
  CHECK(result.metrics["attempt-count"] == 1);
  CHECK(result.metrics["stable-count"] == 1);
  CHECK(result.metrics["stable-latencies"]["1"] == 0);
  CHECK_FALSE(result.metrics.contains("lost-latencies"));
}

TEST_CASE("a known element that is missing from the latest read is lost") {
  const CheckResult result = check_set(one_add().read(1, {7}).read(1, no_values));
  CHECK(result.verdict() == Verdict::invalid);
  CHECK(result.metrics["lost"] == Json::array({7}));
  CHECK(result.count("lost") == 1);
  // A read makes an element known, too.
  CHECK(check_set(Script().invoke(0, "add", 7).info(0).read(1, {7}).read(1, no_values))
            .metrics["lost"] == Json::array({7}));
  CHECK(check_set(Script().invoke(0, "add", 7).info(0).read(1, no_values)).metrics["lost-count"] ==
        0);
}

TEST_CASE("a lost element is explained") {
  History history = one_add().wait_ms(10'300).read(1, no_values).history();
  for (Op& op : history) {
    op.client = "c" + std::to_string(op.process + 1);
    op.node = "n" + std::to_string(op.process);
  }
  CHECK(first_finding(check(find_checker("g-set"), history)) ==
        "lost: c2 of n1 did not read value 7, 10.301 s after n0 had acknowledged it.");
}

TEST_CASE("the latest of two reads is the one that began later") {
  Script script = one_add().invoke(1, "read").invoke(2, "read").ok(2, no_values).ok(1, {7});
  CHECK(check_set(script).verdict() == Verdict::invalid);
}

TEST_CASE("a read that began before the add may miss the element") {
  Script script = Script().invoke(1, "read").invoke(0, "add", 7).ok(0).ok(1, no_values);
  CHECK(check_set(script).verdict() == Verdict::unknown);
}

TEST_CASE("a set without stable elements is unknown") {
  CHECK(check_set({}).verdict() == Verdict::unknown);
  CHECK(check_set(one_add()).verdict() == Verdict::unknown);
}

TEST_CASE("an element is stale until the last read that misses it") {
  const CheckResult result = check_set(one_add().wait_ms(29).read(1, no_values).read(1, {7}));
  CHECK(result.verdict() == Verdict::valid);
  CHECK(result.metrics["stale"] == Json::array({7}));
  CHECK(result.metrics["stable-latencies"]["1"] == 30);
  CHECK(result.metrics["worst-stale"][0]["stable-latency"] == 30);
}

TEST_CASE("strange reads of a set are strict-only") {
  const CheckResult result =
      check_set(one_add().invoke(2, "add", 8).fail(2).read(1, {7, 7, 8, 99}));
  CHECK(result.verdict() == Verdict::valid);
  for (const char* kind : {"repeated", "failed-but-read"}) CHECK(result.count(kind) == 1);
  CHECK(strict_only_kinds(result).size() == 3);  // and a value that nobody added
  CHECK(check_set(one_add().read(1, nullptr).read(1, {7})).count("null-list") == 1);
  CHECK_THROWS_AS(check(find_checker("broadcast"), Script().read(0, 5).history()), OpError);
}

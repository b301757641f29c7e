#include <set>

#include "glomers/random.hpp"
#include "tests/catch.hpp"
#include "tests/eddy/check/checker.hpp"
#include "tests/eddy/check/tests/test_findings.hpp"
#include "tests/eddy/check/tests/test_script.hpp"
#include "tests/eddy/check/text.hpp"

using namespace eddy;

namespace {

CheckResult with_final_read(Script script, const Json& value) {
  return find_checker("pn-counter").check(script.read(9, value).final().history(), {});
}

/// Why Maelstrom's checker fails on that history; empty if it does not.
std::string error_of(const Script& script, const Json& read) {
  try {
    with_final_read(script, read);
  } catch (const UncheckableHistory& error) {
    return error.code;
  }
  return "";
}

/// Acknowledged adds, by processes 0, 1, ...
Script adds_of(const std::vector<Json>& deltas) {
  Script script;
  for (std::size_t i = 0; i < deltas.size(); ++i)
    script.invoke(static_cast<std::int64_t>(i), "add", deltas[i]).ok(static_cast<std::int64_t>(i));
  return script;
}

}  // namespace

TEST_CASE("a final read must return the sum of the acknowledged adds") {
  const CheckResult good = with_final_read(adds_of({2, 3}), 5);
  CHECK(good.verdict() == Verdict::valid);
  CHECK(good.metrics["final-reads"] == Json::array({5}));
  CHECK(good.metrics["acceptable"] == Json::array({Json::array({5, 5})}));
  const CheckResult bad = with_final_read(adds_of({2, 3}), 4);
  CHECK(bad.verdict() == Verdict::invalid);
  CHECK(bad.metrics["errors"][0]["value"] == 4);
  CHECK(bad.count("final-read") == 1);
}

TEST_CASE("an add of unknown outcome may count or not, and a failed one does not") {
  const Script script = adds_of({5}).invoke(0, "add", 3).info(0).invoke(0, "add", 10).fail(0);
  CHECK(with_final_read(script, 5).verdict() == Verdict::valid);
  CHECK(with_final_read(script, 8).verdict() == Verdict::valid);
  CHECK(with_final_read(script, 6).verdict() == Verdict::invalid);
  CHECK(with_final_read(script, 15).verdict() == Verdict::invalid);
}

TEST_CASE("the acceptable sums are those of all subsets of indefinite adds") {
  glomers::Random random(1);
  for (int i = 0; i < 300; ++i) {
    const auto draw = [&] { return static_cast<std::int64_t>(random.below(81)) - 40; };
    std::set<std::int64_t> expected = {draw()};
    Script script = adds_of({*expected.begin()});
    for (int process = 1; process <= 6; ++process) {
      const std::int64_t delta = draw();
      script.invoke(process, "add", delta).info(process);
      const std::set<std::int64_t> without = expected;
      for (const std::int64_t sum : without) expected.insert(sum + delta);
    }
    std::set<std::int64_t> found;
    const CheckResult result = find_checker("pn-counter").check(script.history(), {});
    for (const Json& range : result.metrics["acceptable"])
      for (auto sum = range[0].get<std::int64_t>(); sum <= range[1]; ++sum) found.insert(sum);
    REQUIRE(found == expected);
  }
}

TEST_CASE("with too many possible sums the verdict is unknown") {
  Script script;
  std::int64_t delta = 1;
  for (int i = 0; i < 39; ++i, delta *= 3) script.invoke(i, "add", delta).info(i);
  const CheckResult result = check(find_checker("pn-counter"), script.history());
  CHECK(result.verdict() == Verdict::unknown);
  CHECK(first_finding(result).ends_with("allow too many different sums."));
}

TEST_CASE("a wrong sum is explained") {
  const auto explain = [](const Script& script, int read) {
    return first_finding(with_final_read(script, read));
  };
  Script unknown;
  for (int i = 0; i < 4; ++i) unknown.invoke(i, "add", 10 << i).info(i);
  CHECK(
      contains(explain(unknown, 7), "but no combination of the adds with unknown outcomes gives"));
  CHECK(contains(explain(unknown, 151), "but the adds sum to at least 0 and at most 150."));
  CHECK(contains(explain(adds_of({0, 1, 2, 3}), 4), "but the adds sum to 6."));
  CHECK(contains(explain(adds_of({4, 4}), 9), "but the adds sum to 8."));
}

TEST_CASE("values that Maelstrom's checker cannot add up make the verdict unknown") {
  CHECK(error_of(adds_of({INT64_MAX, 1}), 0) == "sum-overflow");
  CHECK(error_of({}, std::uint64_t{1} << 63) == "sum-overflow");
  CHECK(with_final_read(adds_of({INT64_MAX - 1}), 0).verdict() == Verdict::invalid);
  // Its checker adds them up in their order, and ignores adds that never ended.
  const std::int64_t half = INT64_MAX / 2;
  CHECK(with_final_read(adds_of({half, half, -half, half}), 2 * half).verdict() == Verdict::valid);
  CHECK(with_final_read(Script().invoke(0, "add", "2"), 0).verdict() == Verdict::valid);
  CHECK(error_of(adds_of({2}), 2.0) == "non-integer-final-read");
  CHECK(error_of(adds_of({"2"}), 0) == "non-integer-delta");
}

TEST_CASE("strange reads of a counter are strict-only") {
  Script script = adds_of({2}).invoke(0, "add", 5).fail(0);
  script.read(1, 2).read(1, 0).read(2, 7).read(2, "x").read(0, 0);
  const CheckResult result = with_final_read(script, 2);
  CHECK(result.verdict() == Verdict::valid);
  for (const char* kind : {"went-back", "impossible-read", "non-integer-read", "own-add-missing"})
    CHECK(result.count(kind) == 1);

  const Script indefinite = Script().invoke(0, "add", 2).info(0).read(1, 0).final();
  const History differing = Script(indefinite).read(2, 2).final().history();
  CHECK(check_final_state(find_checker("g-counter"), differing, {}).count("disagreement") == 1);
}

TEST_CASE("after a kill a counter may go back") {
  CHECK(find_checker("pn-counter")
            .check(adds_of({2}).read(1, 2).read(1, 0).history(), {})
            .count("went-back") == 1);
  const Script killed = adds_of({2}).read(1, 2).fault("kill").read(1, 0);
  CHECK(find_checker("pn-counter").check(killed.history(), {}).findings.empty());
}

TEST_CASE("an add of unknown outcome that has been read cannot hide a lost add") {
  const auto lost_adds = [](Script script, int final_read, const CheckOptions& options = {},
                            const char* workload = "g-counter") {
    const CheckResult result =
        find_checker(workload).check(script.read(9, final_read).final().history(), options);
    CHECK((result.verdict() == Verdict::valid || options.reads_survive_crashes));
    return result.count("lost-add");
  };
  const Script unknown = Script().invoke(0, "add", 1).info(0);
  const Script hidden = Script(unknown).read(1, 1).invoke(2, "add", 1).ok(2);
  CHECK(lost_adds(hidden, 1) == 1);
  CHECK(lost_adds(hidden, 2) == 0);
  CHECK(lost_adds(hidden, 1, {}, "pn-counter") == 0);
  CHECK(lost_adds(Script(hidden).read(3, 0), 1) == 1);  // a stale read excuses nothing
  CHECK(lost_adds(Script(unknown).read(1, 1), 0) == 1);

  // The read may have counted an add that was invoked before the read completed.
  CHECK(lost_adds(Script(unknown).invoke(1, "read").invoke(2, "add", 1).ok(1, 1).ok(2), 1) == 0);
  // Only acknowledged adds must count, and a negative one may cancel them.
  CHECK(lost_adds(Script(unknown).read(1, 1).invoke(2, "add", 1).info(2), 1) == 0);
  CHECK(lost_adds(Script(hidden).invoke(3, "add", -1).info(3), 1) == 0);

  // A read before a kill counts only if a crash tolerance protects it.
  const Script killed = Script(hidden).fault("kill");
  CHECK(lost_adds(killed, 1) == 0);
  CHECK(lost_adds(killed, 1, {.reads_survive_crashes = true}) == 1);
  const Script during = Script(unknown).invoke(1, "read").fault("kill").ok(1, 1);
  CHECK(lost_adds(Script(during).invoke(2, "add", 1).ok(2), 1) == 0);
  CHECK(lost_adds(Script(killed).read(1, 1).invoke(2, "add", 0).ok(2), 1) == 0);
  CHECK(lost_adds(Script(unknown).fault("kill").read(1, 1).invoke(2, "add", 1).ok(2), 1) == 1);
}

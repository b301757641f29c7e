// The checkers of echo and unique-ids.

#include "tests/catch.hpp"
#include "tests/eddy/check/checker.hpp"
#include "tests/eddy/check/tests/test_findings.hpp"
#include "tests/eddy/check/tests/test_script.hpp"
#include "tests/eddy/check/text.hpp"

using namespace eddy;

namespace {

CheckResult check_echo_reply(const Json& payload, const Json& reply) {
  return check(find_checker("echo"), Script().invoke(0, "echo", payload).ok(0, reply).history());
}

CheckResult check_ids(const std::vector<Json>& ids) {
  Script script;
  for (const Json& id : ids) script.invoke(0, "generate").ok(0, id);
  return check(find_checker("unique-ids"), script.history());
}

}  // namespace

TEST_CASE("an echo must return what was sent, with the same type") {
  CHECK(check_echo_reply("hi", {{"type", "echo_ok"}, {"echo", "hi"}}).verdict() == Verdict::valid);
  for (const Json& wrong : {Json("5"), Json(5.0), Json(6), Json()}) {
    const CheckResult result = check_echo_reply(5, {{"echo", wrong}});
    CHECK(result.verdict() == Verdict::invalid);
    CHECK(result.metrics["error-count"] == 1);
    CHECK(result.count("echo") == 1);
  }
}

TEST_CASE("a failed echo is an error, and one without a reply is not") {
  const CheckResult result =
      check(find_checker("echo"), Script().invoke(0, "echo", "a").fail(0).history());
  CHECK(result.verdict() == Verdict::invalid);
  CHECK(contains(first_finding(result), "process 0 sent \"a\" and got an error."));
  CHECK(check(find_checker("echo"), Script().invoke(0, "echo", "a").info(0).history()).verdict() ==
        Verdict::valid);
  CHECK(check(find_checker("echo"), Script().invoke(0, "echo", "a").history()).verdict() ==
        Verdict::valid);
}

TEST_CASE("ids must be unique") {
  const CheckResult good = check_ids({"b", "a", "c"});
  CHECK(good.verdict() == Verdict::valid);
  CHECK(good.metrics["acknowledged-count"] == 3);
  CHECK(good.metrics["range"] == Json({"a", "c"}));
  const CheckResult bad = check_ids({"a", "b", "a", "a"});
  CHECK(bad.verdict() == Verdict::invalid);
  CHECK(bad.metrics["duplicated"] == Json::array({Json::array({"a", 3})}));
  CHECK(bad.count("duplicated") == 1);
}

TEST_CASE("integers of 128 bits are compared exactly") {
  const Json a = parse_json("340282366920938463463374607431768211455");
  const Json b = parse_json("340282366920938463463374607431768211454");
  CHECK(check_ids({a, b}).verdict() == Verdict::valid);
  CHECK(dump_json(check_ids({a, b, a}).metrics["duplicated"]) ==
        "[[340282366920938463463374607431768211455,2]]");
}

TEST_CASE("ids of different types have no range, so the verdict is unknown") {
  const CheckResult result = check_ids({1, "a", "a"});
  CHECK(result.verdict() == Verdict::unknown);
  CHECK(result.metrics["error"] == "not-comparable");
  CHECK(result.count("duplicated") == 1);
}

TEST_CASE("null as an id is strict-only") {
  CHECK(check_ids({nullptr}).findings.empty());
}

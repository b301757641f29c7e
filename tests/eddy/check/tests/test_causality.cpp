// The consistency model "causal", which Elle does not have.

#include "tests/catch.hpp"
#include "tests/eddy/check/tests/test_findings.hpp"
#include "tests/eddy/check/tests/test_script.hpp"
#include "tests/eddy/check/tests/test_txn_script.hpp"
#include "tests/eddy/check/text.hpp"

using namespace eddy;

namespace {

/// Checks that the history breaks causality and nothing that Elle knows.
void check_not_causal(const char* history) {
  const CheckResult result = check_script(history, "causal");
  CAPTURE(history, to_json(result));
  CHECK(result.verdict() == Verdict::invalid);
  CHECK(result.metrics["anomaly-types"] == Json::array({"causality"}));
  for (const char* weaker : {"causal-cerone", "strong-session-read-committed"})
    CHECK(check_script(history, weaker).verdict() == Verdict::valid);
}

}  // namespace

TEST_CASE("concurrent writes may be seen in any order that all agree on") {
  CHECK(check_script(R"(
    0 txn w x 1
    1 txn w x 2
    2 txn r x 1
    3 txn r x 1
    2 txn r x 2
    3 txn r x 2)",
                     "causal")
            .verdict() == Verdict::valid);
  check_not_causal(R"(
    0 txn w x 1
    1 txn w x 2
    2 txn r x 1
    3 txn r x 2
    2 txn r x 2
    3 txn r x 1)");
}

TEST_CASE("a process must see its own writes") {
  check_not_causal("0 txn w x 1 \n 0 txn w x 2 \n 0 txn r x 1");
  check_not_causal("0 txn w x 1 \n 1 txn r x 1 \n 0 txn r x");
  check_not_causal("0 txn append x 1 \n 0 txn r x \n 1 txn r x [1]");
}

TEST_CASE("reads must not go back") {
  check_not_causal("0 txn w x 1 \n 0 txn w x 2 \n 1 txn r x 2 \n 1 txn r x 1");
  check_not_causal("0 txn w x 1 \n 1 txn r x 1, w x 2 \n 2 txn r x 2 \n 2 txn r x 1");
  check_not_causal("0 txn append x 1 \n 1 txn r x [1] \n 1 txn r x []");
}

TEST_CASE("a process that has seen an effect must see its causes") {
  check_not_causal("0 txn w x 1 \n 0 txn w x 2 \n 1 txn r x 2, w y 1 \n 2 txn r y 1, r x 1");
  check_not_causal("0 txn append x 1 \n 1 txn r x [1], append y 1 \n 2 txn r y [1], r x");
  check_not_causal(R"(
    0 txn append x 1, append y 1
    1 txn append x 2
    2 txn r x [1,2], r y
    3 txn r y [1])");
}

TEST_CASE("a process must not read what it writes only later") {
  check_not_causal("0 txn r x 3, w x 2 \n 0 invoke w x 3");
  check_not_causal("0 txn r x [1] \n 0 invoke append x 1 \n 0 info append x 1");
}

TEST_CASE("a write of unknown outcome counts once it was read") {
  check_not_causal("0 txn w x 1 \n 0 invoke w x 2 \n 0 info w x 2 \n 1 txn r x 2 \n 1 txn r x 1");
}

TEST_CASE("a stale read is causal if the process has seen nothing newer") {
  CHECK(check_script(
            "0 txn w x 1 \n 0 txn w y 1 \n 1 txn r x 1 \n 1 txn r y \n 2 txn r y \n 2 txn r x",
            "causal")
            .verdict() == Verdict::valid);
  CHECK(check_script("0 txn append x 1 \n 1 txn r x [1] \n 2 txn r x", "causal").verdict() ==
        Verdict::valid);
}

TEST_CASE("a causality violation is explained") {
  const std::string text = first_finding(
      check_script("0 txn w x 1 \n 0 txn w x 2 \n 1 txn r x 2 \n 1 txn r x 1", "causal"));
  CAPTURE(text);
  for (const char* part : {"process 1", "read 1 from key \"x\"", "process 0", "written 2"})
    CHECK(contains(text, part));
}

TEST_CASE("under read-committed, a list may lack any element but those of its own transaction") {
  const auto overlooked = [](const char* history) {
    return strict_only_kinds(check_script(history, "read-committed"));
  };
  using Kinds = std::vector<std::string>;
  CHECK(overlooked("0 txn append x 1 \n 1 txn r x [1] \n 1 txn r x [1]") == Kinds{});
  CHECK(overlooked("0 txn append x 1 \n 1 txn r x [1] \n 1 txn r x") == Kinds{});
  CHECK(overlooked("0 txn append x 1 \n 1 txn r x, r x [1]") == Kinds{});
  CHECK(overlooked("0 txn append x 1, r x") == Kinds{"own-write-missing"});
}

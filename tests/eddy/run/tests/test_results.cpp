// Results and explanations of recorded tests, and what the user reads of them.

#include <algorithm>

#include "tests/catch.hpp"
#include "tests/eddy/check/explanations.hpp"
#include "tests/eddy/check/tests/test_script.hpp"
#include "tests/eddy/check/text.hpp"
#include "tests/eddy/report/terminal.hpp"
#include "tests/eddy/run/run.hpp"
#include "tests/eddy/workloads/client.hpp"

using namespace eddy;

namespace {

using Texts = std::vector<std::string>;

/// A simulated test with three nodes and this history. Client cN+1 of process N talks to node nN.
struct Recorded : Trial {
  explicit Recorded(const std::string& workload = "broadcast", const Script& script = {}) {
    options.workload = workload;
    options.lockstep = true;
    options.node_count = 3;
    history = script.history();
    for (Op& op : history) {
      if (op.process == nemesis_process) continue;
      op.client = "c" + std::to_string(op.process + 1);
      op.node = "n" + std::to_string(op.process);
      if (Time(op.time_ns) >= 11s && Time(op.time_ns) < 12s) op.phase = Phase::final;
    }
    main_phase_duration = 1s;
    quiescent = true;
    traffic.server_messages = 1;
    traffic.uses_node_links = true;
  }

  TrialResult check() {
    test = resolve(options);
    return check_trial(*this);
  }

  TestOptions options;
};

Script broadcast(Script script, int time_ms, int process, int value) {
  return script.at_ms(time_ms).invoke(process, "broadcast", value).ok(process);
}

Script read_nothing(Script script) {
  return script.at_ms(9000).read(0, Json::array());
}

const Json n1_alone =
    Json::parse(R"({"cut": [["n1","n0"], ["n0","n1"], ["n1","n2"], ["n2","n1"]]})");

}  // namespace

TEST_CASE("an explanation has the operations, and the faults of their nodes") {
  Script script = Script().at_ms(500).fault("start-partition", n1_alone);
  script = broadcast(script, 1200, 1, 7).at_ms(2000).fault("kill", {"n1"});
  script.at_ms(3000).fault("start").at_ms(4000).fault("stop-partition");
  const Explanation found = Recorded("broadcast", read_nothing(script)).check().explanations.at(0);
  CHECK(found.kind == "lost");
  CHECK(found.sentence.text ==
        "c1 of n0 did not read value 7, 7.799 s after n1 had acknowledged it.");
  CHECK(found.sentence.op_indices == std::vector<std::int64_t>{6, 2});
  CHECK(found.sentence.nodes == Texts{"n0", "n1"});
  CHECK(found.evidence ==
        Texts{"1.201 s: c2 of n1, broadcast 7, ok", "9.000 s: c1 of n0, read -> []"});
  CHECK(found.active_faults ==
        "n0 was cut off from n1 from 0.500 s to 4.000 s. "
        "n1 was cut off from n0 n2 from 0.500 s to 4.000 s. "
        "n1 was dead from 2.000 s to 3.000 s.");
}

TEST_CASE("similar findings are explained once, with their count") {
  Script script;
  for (int value = 0; value < 20; ++value) script = broadcast(script, 1000 + 10 * value, 1, value);
  const TrialResult results = Recorded("broadcast", read_nothing(script)).check();
  REQUIRE(results.explanations.size() == 1);
  CHECK(results.explanations[0].count == 20);
  const std::string text = format_summary(results);
  CHECK(
      text.starts_with("verdict     INVALID\nwhy         lost (20 total): c1 of n0 did not read "));
}

TEST_CASE("the first explanation of a kind counts all of its findings, whatever their nodes") {
  Script script;
  for (int value = 0; value < 20; ++value)
    script = broadcast(script, 1000 + 10 * value, 1 + value % 2, value);
  const TrialResult results = Recorded("broadcast", read_nothing(script)).check();
  REQUIRE(results.explanations.size() == 2);
  CHECK(results.explanations[0].count == 20);
  CHECK(results.explanations[1].count == 1);
}

TEST_CASE("the summary of a valid test has the verdict and the metrics") {
  Recorded test("broadcast", broadcast({}, 100, 1, 7).at_ms(11'000).read(0, {7}));
  test.options.rate = 2;
  const TrialResult results = test.check();
  CHECK(results.passed());
  CHECK(format_summary(results).starts_with("verdict     valid\noperations  2 (ok 2"));
}

TEST_CASE("a kind of operation that never succeeded is explained with its errors") {
  Recorded test("broadcast", Script().invoke(0, "read").info(0).invoke(1, "read").info(1));
  test.history[1].error = {"crash", "no handler for read"};
  test.history[3].error = {"crash", "another text"};
  const Explanation found = test.check().explanations.at(0);
  CHECK(found.kind == "stats");
  CHECK(contains(found.sentence.text, "none of the 2 `read` operations succeeded: 2 crash. "));
  CHECK(contains(found.sentence.text, "\"no handler for read\""));
}

TEST_CASE("a reply to another request comes first in the explanations") {
  Script script;
  script.invoke(0, "txn", Json::parse(R"([["w",8,1],["w",8,2]])"));
  script.ok(0, Json::parse(R"([["w",8,1]])"));
  script.invoke(1, "txn", Json::parse(R"([["r",8,null]])")).ok(1, Json::parse(R"([["r",8,1]])"));
  for (const char* model : {"read-committed", "read-uncommitted"}) {
    Recorded test("txn-rw-register", script);
    test.options.consistency_models = {model};
    test.options.strict = true;
    const TrialResult results = test.check();
    CHECK(results.verdict == Verdict::invalid);
    CHECK(results.explanations[0].kind == "mismatched-reply");
  }
}

TEST_CASE("what silenced a node comes before what was lost") {
  Recorded test("broadcast", read_nothing(broadcast({}, 1000, 1, 7)));
  test.violations.silenced.push_back({"n1", 1500ms, "replied to c9 too late."});
  const TrialResult results = test.check();
  CHECK(results.explanations[0].kind == "silenced");
  CHECK(results.explanations[1].kind == "lost");
  CHECK(contains(results.why(), "n1 replied to c9 too late."));
  test.history = broadcast({}, 100, 1, 7).at_ms(900).read(0, {7}).history();
  CHECK(test.check().passed());
}

TEST_CASE("timeouts that no fault explains come after the violations") {
  const auto kinds = [](Script script, bool was_explored = false) {
    script = broadcast(script, 1000, 1, 7).invoke(2, "read").at_ms(6000).info(2);
    Recorded test("broadcast", read_nothing(script));
    test.was_explored = was_explored;
    test.history[test.history.size() - 3].error = net_timeout;
    Texts found;
    for (const Explanation& each : test.check().explanations) found.push_back(each.kind);
    return found;
  };
  CHECK(kinds({}) == Texts{"lost", "unanswered"});
  CHECK(kinds({}, /*was_explored=*/true) == Texts{"lost"});
  CHECK(kinds(Script().fault("kill", {"n0"}).fault("start")) == Texts{"lost"});
}

TEST_CASE("a low final sum comes before a read that lags, even if an add timed out") {
  Script script = Script().invoke(1, "add", 5).ok(1).read(1, 0).invoke(2, "add", 10).info(2);
  Recorded test("g-counter", script.read(0, 12));
  test.history.back().final = true;
  test.options.strict = true;
  const TrialResult result = test.check();
  CHECK(result.notes.contains("own-add-missing"));
  CHECK(result.first_anomaly() == "final-read");
  CHECK(result.explanations.at(0).symptom == Symptom::low_sum);  // so a stale read is looked for
}

TEST_CASE("in a strict test, the final read of every node must have every value") {
  for (const auto& [workload, add] : {std::pair("broadcast", "broadcast"), {"g-set", "add"}}) {
    Script script = Script().invoke(1, add, 7).ok(1).at_ms(11'000);
    Recorded test(workload, script.read(0, Json::array()).read(1, {7}));
    for (Op& op : test.history) op.phase = op.index < 2 ? Phase::main : Phase::final;
    CHECK(test.check().passed());
    test.options.strict = true;
    CHECK(test.check().first_anomaly() == "disagreement");
    test.history[2].phase = test.history[3].phase = Phase::main;  // now it is merely stale
    CHECK(test.check().passed());
  }
}

TEST_CASE("a valid test says if a reply matched no request") {
  Recorded test("broadcast",
                broadcast({}, 100, 1, 7).invoke(2, "read").info(2).at_ms(11'000).read(0, {7}));
  test.history[3].error = {"net-timeout", "n2 replied to `read` without `in_reply_to`"};
  CHECK(format_summary(test.check())
            .starts_with("verdict     valid\nnote        n2 replied to `read` with"));
}

TEST_CASE("a valid test says if nothing was judged at its end") {
  const auto report = [](const std::string& workload, const Script& script) {
    return format_summary(Recorded(workload, script).check());
  };
  for (const auto& [workload, value] :
       {std::pair("g-counter", Json(1)), std::pair("g-set", Json::array({1}))}) {
    const Script load = Script().invoke(0, "add", 1).ok(0).read(0, value).at_ms(11'000);
    const std::string note = "final state was not checked";
    CHECK(contains(report(workload, Script(load).invoke(0, "read").info(0)), note));
    CHECK_FALSE(contains(report(workload, Script(load).read(0, value)), note));
  }
}

TEST_CASE("a poll whose commit was refused comes before messages that nobody polled") {
  const auto json = [](const char* text) { return Json::parse(text); };
  Script script;
  script.invoke(0, "send", json(R"([["send","1",5]])")).ok(0, json(R"([["send","1",[0,5]]])"));
  script.invoke(1, "poll", json(R"([["poll"]])")).fail(1);
  Recorded test("kafka", script);
  test.history.back().error = {"not-supported", "`commit_offsets`: no"};
  test.history.back().extra["commits"] = {{"1", 0}};
  const std::vector<Explanation> found = test.check().explanations;
  CHECK(found[0].kind == "refused-commit");
  CHECK(found[2].kind == "unseen");

  test.options.strict = true;  // its clients recover
  CHECK(test.check().explanations.at(0).kind != "refused-commit");
}

TEST_CASE("the rate counts operations that began in the main phase") {
  Recorded test("broadcast", Script().read(0, {}).fault("kill").read(0, {}).read(0, {}));
  test.history[5].phase = Phase::final;
  CHECK(test.rate() == 2);
}

TEST_CASE("a test is invalid if any part of its results is") {
  Recorded test("echo");
  CHECK(test.check().passed());
  SECTION("malformed replies") {
    test.history =
        Script().invoke(0, "echo", 1).info(0).invoke(1, "echo", 2).ok(1, {{"echo", 2}}).history();
    test.history[1].error = {malformed_reply, "field 'echo' is missing", "{}"};
    CHECK(contains(format_summary(test.check()),
                   "received a malformed reply: field 'echo' is missing"));
    test.history[1].error[2] = Json::array({7});  // in a history that eddy did not write
    CHECK(contains(format_summary(test.check()), "is missing, got [7]"));
  }
  SECTION("nodes that never stop sending") {
    test.quiescent = false;
    CHECK(contains(test.check().explanations[0].sentence.text, "--quiescent"));
  }
  SECTION("low availability") {
    Script script;
    for (int i = 0; i < 9; ++i) script.invoke(0, "echo", 1).ok(0, {{"echo", 1}});
    test.history = script.invoke(0, "echo", 1).info(0).history();
    test.traffic.operation_count = 10;
    test.options.availability = 0.89;
    CHECK(test.check().passed());
    test.options.availability = 0.9;  // as in Maelstrom
  }
  CHECK(test.check().verdict == Verdict::invalid);
}

TEST_CASE("a history of unknown origin is judged, too") {
  const HistoryResult results = check_history(
      find_checker("broadcast"), read_nothing(broadcast({}, 1000, 1, 7)).history(), {});
  CHECK(results.verdict == Verdict::invalid);
  CHECK(results.explanations[0].kind == "lost");
}

TEST_CASE("notes say which options had no effect") {
  TestOptions options;
  options.workload = "echo";
  options.lockstep = true;
  options.node_count = 1;
  options.faults = {FaultKind::partition, FaultKind::pause};
  REQUIRE(option_notes(resolve(options)).size() == 1);
  CHECK(contains(option_notes(resolve(options))[0], "--nemesis partition did nothing"));
  options.node_count = 2;
  CHECK(option_notes(resolve(options)).empty());
}

TEST_CASE("a user's workload may have a request that is always refused") {
  const auto results = [](const char* workload, Script script, const char* error) {
    Recorded test(workload, script.invoke(0, "overdraw").fail(0));
    test.history.back().error = Json::array({error, ""});
    return test.check();
  };
  const char* const content_checker = "/usr/bin/true";
  const Script read = Script().read(0, Json::array());
  const TrialResult refused = results(content_checker, read, "precondition-failed");
  CHECK(refused.passed());
  CHECK(contains(refused.notes.at("rejected overdraw"), "no `overdraw` succeeded"));
  CHECK(!results(content_checker, read, "not-supported").passed());
  CHECK(!results(content_checker, read, "temporarily-unavailable").passed());
  CHECK(!results(content_checker, {}, "precondition-failed").passed());
  CHECK(results("broadcast", read, "precondition-failed").anomalies().contains("stats"));
}

TEST_CASE("a refusal also counts if only the survivors of crashes are judged") {
  Recorded test("/usr/bin/true", Script().read(0, 1).invoke(0, "overdraw").fail(0));
  test.history.back().error = {"precondition-failed", ""};
  test.options.crash_tolerance = CrashTolerance::survivors;
  CHECK(test.check().passed());
}

TEST_CASE("a user's request that is called crash must succeed like any other") {
  const Script script = Script().invoke(0, "crash").info(0);
  CHECK(Recorded("/usr/bin/true", script).check().anomalies().contains("stats"));
  CHECK_FALSE(Recorded("kafka", script).check().anomalies().contains("stats"));
}

TEST_CASE("notes say if the machine was too busy to measure latencies") {
  Recorded test("echo");
  test.options.rate = 0;
  test.max_timer_delay = 19ms;
  CHECK_FALSE(test.check().notes.contains("was-busy"));
  test.max_timer_delay = 180ms;
  CHECK(contains(test.check().notes.at("was-busy"), "180 ms"));
}

TEST_CASE("a test is inconclusive only if faults explain the operations that failed") {
  const auto is_inconclusive = [](Script script, int read_at_ms, unsigned messages = 1) {
    script.at_ms(read_at_ms).invoke(0, "read").fail(0);
    Recorded test("broadcast", broadcast(script, 30'000, 1, 7));
    test.traffic.server_messages = messages;
    const TrialResult results = test.check();
    CHECK(results.anomalies().contains("stats"));
    return results.status() == TrialResult::Status::inconclusive;
  };
  const auto partition = [](const Json& cut) {
    return Script().fault("start-partition", cut).at_ms(1000).fault("stop-partition");
  };
  CHECK(is_inconclusive(partition(n1_alone), 2000));
  CHECK_FALSE(is_inconclusive(partition(n1_alone), 2000, /*messages=*/0));
  CHECK_FALSE(is_inconclusive(Script(), 2000));
  CHECK_FALSE(is_inconclusive(partition({{"cut", Json::array()}}), 2000));
  CHECK_FALSE(is_inconclusive(partition(n1_alone), 11'000));
}

TEST_CASE("a partition does nothing to nodes that talk only to services") {
  Recorded test("broadcast", Script().fault("start-partition", n1_alone));
  CHECK(count_effective_faults(test).size() == 1);
  test.traffic.uses_node_links = false;
  CHECK(count_effective_faults(test).empty());
}

TEST_CASE("empty polls of a key are inconclusive only if no send to it was acknowledged") {
  const auto results_after = [](const char* key) {
    const auto json = [](const std::string& text) { return Json::parse(text); };
    Script script = Script().fault("start-partition", n1_alone);
    script.invoke(0, "send", json(fmt::format(R"([["send", "{}", 7]])", key)))
        .ok(0, json(fmt::format(R"([["send", "{}", [0, 7]]])", key)));
    script.invoke(0, "poll", json(R"([["poll"]])"))
        .ok(0, json(key[0] == '1' ? R"([["poll", {"1": [[0, 7]], "2": []}]])"
                                  : R"([["poll", {"2": []}]])"));
    return Recorded("kafka", script).check();
  };
  CHECK(results_after("1").status() == TrialResult::Status::inconclusive);
  CHECK(results_after("2").anomalies().contains("never-polled"));
  CHECK_FALSE(results_after("2").status() == TrialResult::Status::inconclusive);
}

TEST_CASE("a test without operations is valid, as in Maelstrom, but not a strict one") {
  Recorded test("echo");
  CHECK(contains(format_summary(test.check()), "--strict would fail this test: no-operations"));
  test.options.strict = true;
  CHECK(test.check().anomalies() == std::set<std::string>{"no-operations"});
}

// Whole tests with the fault crash-stop.

#include "tests/catch.hpp"
#include "tests/eddy/check/text.hpp"
#include "tests/eddy/cli/options.hpp"
#include "tests/eddy/cluster/nemesis.hpp"
#include "tests/eddy/report/terminal.hpp"
#include "tests/eddy/run/run.hpp"
#include "tests/eddy/search/shrink.hpp"

using namespace eddy;

namespace {

TestOptions crash_stop_test(const std::string& workload,
                            std::optional<CrashTolerance> tolerance = {}) {
  TestOptions options;
  options.workload = workload;
  options.lockstep = true;
  options.quiescent = true;
  options.strict = true;
  options.node_count = 3;
  options.concurrency = "2n";
  options.rate = 200;
  options.time_limit_s = 1;
  options.faults = {FaultKind::crash_stop};
  options.nemesis_interval_s = 0.3;
  options.crash_tolerance = tolerance;
  options.consistency_models = {"causal"};
  return options;
}

/// Sets the first seed with which the test loses something. Returns whether there is one.
bool find_loss(TestOptions& options) {
  for (options.seed = 1; options.seed <= 40; ++options.seed)
    if (run_trial(options).result.anomalies().contains("lost")) return true;
  return false;
}

}  // namespace

TEST_CASE("a minority crashes for good, and its clients move to the survivors") {
  TestOptions options = crash_stop_test("echo");
  options.faults = {FaultKind::kill, FaultKind::pause, FaultKind::crash_stop};
  options.concurrency = "40n";
  for (const auto& [nodes, most] : {std::pair(1, 0U), {2, 1U}, {4, 1U}, {5, 2U}}) {
    options.node_count = nodes;
    std::set<std::size_t> counts;
    for (options.seed = 1; options.seed <= 8; ++options.seed) {
      const Trial trial = run_trial(options);
      INFO(command_line(options) << "\n" << format_summary(trial.result));
      CHECK((trial.result.passed() || trial.result.status() == TrialResult::Status::inconclusive));
      std::set<std::string> crashed;
      for (const Op& op : trial.history) {
        if (op.f == "crash-stop") crashed.insert(op.value.at(0).get<std::string>());
        if (op.type == OpType::invoke && crashed.contains(op.node))
          FAIL("a request to " << op.node);
      }
      counts.insert(crashed.size());
    }
    CHECK(*counts.rbegin() == most);
    CHECK(*counts.begin() == std::min(most, 1U));
  }
}

TEST_CASE("nodes that keep their data in memory pass as survivors, but are not durable") {
  for (const char* workload : {"broadcast", "txn-rw-register"}) {
    TestOptions options = crash_stop_test(workload, CrashTolerance::durable);
    options.node_count = 2;
    REQUIRE(find_loss(options));
    options.crash_tolerance = CrashTolerance::survivors;
    const TrialResult results = run_trial(options).result;
    INFO(command_line(options) << "\n" << format_summary(results));
    CHECK(results.passed());
    CHECK(results.other_checks.contains("final-state"));
  }
}

TEST_CASE("a loss by a crash shrinks to a few operations") {
  TestOptions options = crash_stop_test("broadcast", CrashTolerance::durable);
  options.faults = {FaultKind::crash_stop, FaultKind::duplicate};
  REQUIRE(find_loss(options));
  const TestOptions smallest = shrink(run_trial(options), [](const std::string&) {});
  CHECK(smallest.faults == FaultKinds{FaultKind::crash_stop});
  CHECK(smallest.selected_operations.value().size() <= 2);
}

TEST_CASE("survivors may probe a crashed node, but must not chatter") {
  TestOptions options = crash_stop_test("echo");
  options.bin = EDDY_BROKEN_NODE;
  options.node_arguments = {"--bug", "probes"};
  CHECK(run_trial(options).result.passed());
  options.node_arguments = {"--bug", "chatter"};
  CHECK(run_trial(options).result.anomalies().contains("quiescence"));
  options.node_arguments = {"--bug", "probes"};
  options.faults = {};
  CHECK(run_trial(options).result.anomalies().contains("quiescence"));
}

TEST_CASE("crash-stop checks durability by default, also in real time") {
  TestOptions options = crash_stop_test("echo");
  options.bin = EDDY_BROKEN_NODE;
  options.lockstep = false;
  options.time_limit_s = 0.3;
  CHECK(resolve(options).tolerance == CrashTolerance::durable);
  const Trial trial = run_trial(options);
  CHECK(trial.result.workload.verdict() == Verdict::valid);
  CHECK_FALSE(fault_spans(trial.history).at(0).has_ended());
}

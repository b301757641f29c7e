// What the challenges' own nodes promise, in simulated tests.

#include <algorithm>
#include <set>

#include "tests/catch.hpp"
#include "tests/eddy/cli/options.hpp"
#include "tests/eddy/cluster/nemesis.hpp"
#include "tests/eddy/report/terminal.hpp"
#include "tests/eddy/run/run.hpp"
#include "tests/eddy/run/tests/test_freshness.hpp"

using namespace eddy;

namespace {

using Arguments = std::vector<std::string>;

constexpr std::uint64_t seeds = HAS_SANITIZERS ? 2 : 5;

/// A short test under one fault. Clients of a dead node wait for 5 s, so there are many.
TestOptions solution_test(const std::string& workload, const std::string& fault,
                          const std::string& program = "") {
  TestOptions options;
  options.workload = workload;
  options.lockstep = true;
  options.quiescent = true;
  options.bin = program;
  options.node_count = 3;
  options.concurrency = "20n";
  options.rate = 30;
  options.time_limit_s = 10;
  options.latency_ms = 10;
  options.latency_distribution = Latency::Distribution::exponential;
  options.faults = faults_named({fault});
  options.nemesis_interval_s = 2;
  options.consistency_models = {"causal"};
  return options;
}

/// Runs the test with several seeds, all of which must pass.
void check_passes(TestOptions options, std::uint64_t seed_count = seeds) {
  options.strict = true;
  for (options.seed = 1; options.seed <= seed_count; ++options.seed) {
    const Trial trial = run_trial(options);
    INFO(command_line(options) << "\n" << format_summary(trial.result));
    CHECK(trial.result.passed());
    CHECK(staleness_in(trial) == std::set<std::string>{});
  }
}

void check_survives(const std::string& workload, const std::string& program,
                    CrashTolerance tolerance) {
  std::vector<std::string> faults = {"partition", "loss", "duplicate", "reorder", "pause", "skew"};
  if (tolerance != CrashTolerance::none) faults.push_back("crash-stop");
  if (tolerance == CrashTolerance::durable) faults.push_back("kill");
  for (const std::string& fault : faults) DYNAMIC_SECTION(fault) {
      TestOptions options = solution_test(workload, fault, program);
      options.crash_tolerance = tolerance;
      check_passes(options);
    }
}

/// Kills nodes that are not durable. In the end all must have the same data. Returns the anomalies
/// that the losses cause.
std::set<std::string> anomalies_after_kills(const std::string& workload,
                                            const std::string& program = "") {
  TestOptions options = solution_test(workload, "kill", program);
  options.faults = {FaultKind::kill, FaultKind::reorder, FaultKind::loss, FaultKind::partition};
  std::set<std::string> anomalies;
  for (options.seed = 1; options.seed <= 60; ++options.seed) {
    const TrialResult results = run_trial(options).result;
    INFO(command_line(options) << "\n" << format_summary(results));
    TestOptions strict = options;
    strict.strict = true;
    CHECK(run_trial(strict).result.anomalies().count("disagreement") == 0);
    if (results.status() != TrialResult::Status::inconclusive) anomalies.merge(results.anomalies());
  }
  return anomalies;
}

/// The program that solves the workload durably; empty if the challenge's solution does.
std::string durable_program(const std::string& workload) {
  if (workload == "broadcast") return BUILD "/tests/examples/durable_broadcast";
  if (workload == "txn-rw-register") return BUILD "/txn_rw_register/serializable_txn_rw_register";
  return "";
}

/// The operations that began while no fault was on, and how many of these took longer than the
/// limit or failed. Operations shortly before the next fault do not count.
struct Recovery {
  int operations = 0;
  int late = 0;
};

Recovery recovery(const History& history, std::int64_t limit_ns) {
  const std::vector<FaultSpan> spans = fault_spans(history);
  Recovery result;
  for (const OpAndPartner& paired : pair_ops(history)) {
    const Op& op = paired.op;
    if (op.type != OpType::invoke || op.f == "crash") continue;
    const std::int64_t end_ns = op.time_ns + limit_ns;
    if (std::any_of(spans.begin(), spans.end(),
                    [&](const FaultSpan& span) { return span.overlaps(op.time_ns, end_ns); }))
      continue;
    ++result.operations;
    const Op* const end = paired.partner;
    result.late += !end || end->type != OpType::ok || end->time_ns > end_ns;
  }
  return result;
}

void check_recovers(const std::string& workload, const std::string& fault,
                    const std::string& program = "") {
  TestOptions options = solution_test(workload, fault, program);
  options.concurrency = "60n";
  options.latency_ms = 50;
  options.time_limit_s = 40;
  options.nemesis_interval_s = 8;
  const Recovery found = recovery(run_trial(options).history, 3'200'000'000);
  INFO(command_line(options));
  CHECK(found.operations > 20);
  CHECK(found.late == 0);
}

/// The challenge 3d and 3e: 25 nodes, 100 ms.
TestOptions efficient_broadcast(double lateness_ms, const Arguments& arguments) {
  TestOptions options;
  options.workload = "broadcast";
  options.lockstep = true;
  options.quiescent = true;
  options.node_arguments = arguments;
  options.node_count = 25;
  options.rate = 100;
  options.time_limit_s = 20;
  options.latency_ms = 100;
  options.lateness_ms = lateness_ms;
  return options;
}

void check_efficiency(const TestOptions& options, double median_ms, double max_ms,
                      double messages_per_op) {
  const Trial trial = run_trial(options);
  const TrialResult& results = trial.result;
  INFO(command_line(options));
  REQUIRE(results.passed());
  const Json& latencies = results.workload.metrics["stable-latencies"];
  CHECK(latencies["0.5"] < median_ms);
  CHECK(latencies["1"] < max_ms);
  CHECK(trial.traffic.messages_per_operation() <= messages_per_op);
}

}  // namespace

TEST_CASE("promises of echo") {
  check_survives("echo", {}, CrashTolerance::durable);
}
TEST_CASE("promises of unique_ids") {
  check_survives("unique-ids", {}, CrashTolerance::durable);
}
TEST_CASE("promises of broadcast") {
  check_survives("broadcast", {}, CrashTolerance::survivors);
}
TEST_CASE("promises of durable_broadcast") {
  check_survives("broadcast", durable_program("broadcast"), CrashTolerance::durable);
}
TEST_CASE("promises of g_counter") {
  check_survives("g-counter", {}, CrashTolerance::durable);
}
TEST_CASE("promises of kafka_log") {
  check_survives("kafka", {}, CrashTolerance::durable);
}
TEST_CASE("promises of txn_rw_register") {
  check_survives("txn-rw-register", {}, CrashTolerance::survivors);
}
TEST_CASE("promises of serializable_txn_rw_register") {
  check_survives("txn-rw-register", durable_program("txn-rw-register"), CrashTolerance::durable);
}

TEST_CASE("durable nodes lose nothing if lin-kv is slow, refuses requests or loses messages") {
  for (const char* workload : {"broadcast", "kafka", "txn-rw-register"}) {
    TestOptions options = solution_test(workload, "services", durable_program(workload));
    options.faults.push_back(FaultKind::kill);
    check_passes(options);
  }
}

TEST_CASE("nodes that are not durable converge after kills, but lose operations", "[.slow]") {
  using Kinds = std::set<std::string>;
  CHECK(anomalies_after_kills("broadcast") == Kinds{"lost"});
  CHECK(anomalies_after_kills("txn-rw-register") == Kinds{"causality"});
}

TEST_CASE("a counter stores its last adds although replies of lin-kv were lost") {
  TestOptions options = solution_test("g-counter", "services");
  options.faults = {FaultKind::loss, FaultKind::reorder, FaultKind::services, FaultKind::pause,
                    FaultKind::kill};
  options.node_count = 5;
  options.time_limit_s = 60;
  options.nemesis_interval_s = 5;
  check_passes(options);
}

TEST_CASE("operations succeed again soon after any fault", "[.slow]") {
  for (const char* fault : {"services", "loss", "one-way", "pause", "kill"}) {
    check_recovers("g-counter", fault);
    for (const char* workload : {"broadcast", "kafka", "txn-rw-register"})
      check_recovers(workload, fault, durable_program(workload));
  }
}

TEST_CASE("broadcast meets the limits of 3d and 3e, also on a busy machine", "[.slow]") {
  check_efficiency(efficient_broadcast(0, {}), 400, 600, 1.7);
  TestOptions busy = efficient_broadcast(100, {});
  for (busy.seed = 0; busy.seed <= 5; ++busy.seed) check_efficiency(busy, 400, 600, 1.7);
  check_efficiency(efficient_broadcast(0, {"--interval-ms", "1300"}), 1000, 2000, 0.75);
}

TEST_CASE("broadcast meets the limits of 3d on every seed if timers are 50 ms late", "[.slow]") {
  TestOptions options = efficient_broadcast(50, {});
  for (options.seed = 1; options.seed <= 20; ++options.seed)
    check_efficiency(options, 400, 600, 1.7);
}

TEST_CASE("nodes on a busy machine do not make it busier") {
  TestOptions options = efficient_broadcast(0, {});
  for (const double lateness_ms : {0, 800, 1600}) {
    options.lateness_ms = lateness_ms;
    INFO(command_line(options));
    CHECK(run_trial(options).traffic.server_messages < 3500);
  }
}

TEST_CASE("under steady load writes become visible in time", "[.slow]") {
  for (const char* workload : {"broadcast", "g-counter", "kafka", "txn-rw-register"}) {
    for (const double latency_ms : {0, 50, 200}) {
      TestOptions options = solution_test(workload, "partition");
      options.faults.clear();
      options.time_limit_s = 100;
      options.latency_ms = latency_ms;
      check_passes(options, 1);
    }
  }
}

TEST_CASE("during partitions, writes become visible in time where links remain", "[.slow]") {
  for (const char* workload : {"broadcast", "g-counter", "kafka", "txn-rw-register"}) {
    for (const int nodes : {3, 5, 7}) {
      TestOptions options = solution_test(workload, "partition");
      options.node_count = nodes;
      options.rate = 20;
      options.time_limit_s = 20;
      options.latency_ms = 50;
      options.nemesis_interval_s = 10;
      check_passes(options, 30);
    }
  }
}

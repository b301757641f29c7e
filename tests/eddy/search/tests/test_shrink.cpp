// CMake defines EDDY_BROKEN_NODE as the path of a node that has a bug of choice, and PROGRAMS as
// the directory of nodes in other languages.

#include <signal.h>

#include <algorithm>
#include <set>

#include "tests/catch.hpp"
#include "tests/eddy/check/text.hpp"
#include "tests/eddy/cluster/os.hpp"
#include "tests/eddy/cluster/tests/test_tracing.hpp"
#include "tests/eddy/report/diagnosis.hpp"
#include "tests/eddy/report/terminal.hpp"
#include "tests/eddy/run/run.hpp"
#include "tests/eddy/search/shrink.hpp"

using namespace eddy;

namespace {

using Numbers = std::vector<std::size_t>;

TestOptions failing(const std::string& workload, const std::string& bug) {
  TestOptions options;
  options.workload = workload;
  options.simulate = options.lockstep = true;
  options.bin = EDDY_BROKEN_NODE;
  options.node_arguments = {"--bug", bug};
  options.node_count = 1;
  options.concurrency = "4";
  options.rate = 50;
  options.time_limit_s = 5;
  return options;
}

struct Shrunk {
  TestOptions test;
  Trial trial;
  std::size_t operations = 0;
};

/// Shrinks the test, and checks that the result fails alike.
Shrunk shrunk(const TestOptions& options) {
  const Trial before = run_trial(options);
  Shrunk result;
  result.test = shrink(before, [](const std::string&) {});
  result.trial = run_trial(result.test);
  result.operations = executed_operations(result.trial).size();
  INFO(format_summary(result.trial.result));
  CHECK(result.trial.result.fails_like(before.result));
  return result;
}

}  // namespace

TEST_CASE("delta debugging finds the items that fail together") {
  Numbers hundred;
  for (std::size_t i = 0; i < 100; ++i) hundred.push_back(i);
  const auto contains_all = [](const Numbers& wanted) {
    return [wanted](const Numbers& numbers) {
      return std::includes(numbers.begin(), numbers.end(), wanted.begin(), wanted.end());
    };
  };
  for (const Numbers& wanted : {Numbers{}, Numbers{99}, Numbers{13, 77}, Numbers{1, 2, 50, 98}})
    CHECK(minimize(hundred, contains_all(wanted)) == wanted);
}

TEST_CASE("the last reads are no operations to remove, even if they are not marked as final") {
  TestOptions options = failing("g-set", "dropped-value");
  CHECK(shrunk(options).test.time_limit_s < options.time_limit_s);
}

TEST_CASE("shrinking keeps the anomaly and leaves little else") {
  TestOptions options = failing("echo", "wrong-echo");
  options.node_count = 3;
  options.faults = {FaultKind::pause, FaultKind::slow};
  const Shrunk smallest = shrunk(options);
  CHECK(smallest.test.faults.empty());
  CHECK(smallest.test.node_count == 1);
  CHECK(smallest.operations <= 5);

  options = failing("txn-rw-register", "none");
  options.node_count = 2;  // these know nothing of each other
  options.concurrency = "2";
  CHECK(shrunk(options).operations == 2);
}

TEST_CASE("a failure that needs no fault keeps none") {
  TestOptions options = failing("broadcast", "none");
  options.node_count = 2;  // these know nothing of each other
  options.strict = options.targeted = true;
  options.faults = {FaultKind::partition, FaultKind::loss};
  const Shrunk smallest = shrunk(options);
  CHECK(smallest.test.faults.empty());
}

TEST_CASE("shrinking first cuts the test at the witness, and then keeps only its key") {
  TestOptions options = failing("kafka", "skipped-offset");
  options.rate = 300;
  const Trial failed = run_trial(options);
  bool was_raised = false;
  catch_interrupts();
  const TestOptions cut = shrink(failed, [&](const std::string& progress) {
    if (contains(progress, "trial 3,") && !std::exchange(was_raised, true)) raise(SIGINT);
  });
  clear_interrupt();
  CHECK(cut.time_limit_s < 1);
  CHECK(cut.selected_operations.has_value());
}

TEST_CASE("shrinking keeps what the workload and each anomaly need") {
  TestOptions registers = failing("lin-kv", "stale-value");
  registers.node_count = 2;
  CHECK(resolve(shrunk(registers).test).worker_count == 2);  // two clients per node

  TestOptions unavailable = failing("echo", "none");
  unavailable.node_count = 3;
  unavailable.availability = 1;
  unavailable.faults = {FaultKind::slow, FaultKind::kill};
  unavailable.seed = 1;
  const Shrunk smallest = shrunk(unavailable);
  CHECK(smallest.trial.result.anomalies() == std::set<std::string>{"availability"});
  CHECK(smallest.test.faults == FaultKinds{FaultKind::kill});
}

TEST_CASE("tests that are unknown or end with a node's failure are shrunk, too") {
  TestOptions options = failing("broadcast", "none");
  options.rate = 0;
  options.node_count = 5;
  CHECK(shrunk(options).test.node_count == 1);
  const Shrunk failed = shrunk(failing("echo", "unknown-destination"));
  CHECK(contains(format_summary(failed.trial.result), "unknown `dest`: 'n99'"));
  CHECK(failed.operations == 1);
}

TEST_CASE("shrinking stops when it has done the allowed work") {
  const TestOptions options = failing("broadcast", "dropped-value");
  std::set<std::string> trials;  // their lines of progress
  const auto count = [&](const std::string& line) { trials.insert(line); };
  const TestOptions smallest = shrink(run_trial(options), count, 5000);
  CHECK((!trials.empty() && trials.size() <= 5));
  CHECK(run_trial(smallest).result.verdict == Verdict::invalid);
}

TEST_CASE("a test of processes is shrunk in a few trials", "[.slow]") {
  NEEDS_TRACING();
  TestOptions options = failing("broadcast", "");
  options.bin = PROGRAMS "/node.py";
  options.lockstep = false;
  options.node_arguments = {"sends-once"};
  options.node_count = 3;
  options.faults = {FaultKind::partition};
  std::set<std::string> trials;  // their lines of progress
  const TestOptions smallest =
      shrink(run_trial(options), [&](const std::string& line) { trials.insert(line); });
  CHECK(smallest.selected_operations->size() == 1);
  CHECK(run_trial(smallest).result.explanations.at(0).kind == "lost");
  CHECK(trials.size() <= 20);
}

TEST_CASE("a race between requests to a service is shrunk to a few operations on one node",
          "[.slow]") {
  NEEDS_TRACING();
  TestOptions options = failing("kafka", "");
  options.bin = PROGRAMS "/kafka_race.py";
  options.lockstep = false;
  options.node_arguments = {};
  options.strict = true;
  options.node_count = 3;
  options.concurrency = "4n";
  options.latency_ms = 5;
  options.faults = {FaultKind::slow, FaultKind::reorder};
  options.nemesis_interval_s = 1;
  // A seed that misses the race fails too, because these nodes do not share committed offsets.
  while (!run_trial(options).result.first_anomaly().ends_with("poll-skip"))
    REQUIRE(++options.seed < 10);
  const Shrunk smallest = shrunk(options);
  CHECK(smallest.operations <= 6);
  CHECK(smallest.test.node_count == 1);
}

TEST_CASE("a race in a long test is shrunk without repeating its beginning", "[.slow]") {
  NEEDS_TRACING();
  TestOptions options = failing("kafka", "");
  options.bin = PROGRAMS "/kafka_race.py";
  options.lockstep = false;
  options.node_arguments = {};
  options.seed = 1;
  options.node_count = 2;
  options.rate = 1000;
  options.time_limit_s = 2.2;
  Trial failed = run_trial(options);
  // Which seeds hit the race depends on the version of Python.
  while (failed.result.passed() && ++options.seed < 10) failed = run_trial(options);
  REQUIRE_FALSE(failed.result.passed());
  const std::size_t original = executed_operations(failed).size();
  std::set<std::size_t> sizes;  // of the smallest test so far
  const TestOptions smallest = shrink(failed, [&](const std::string& progress) {
    sizes.insert(std::stoul(progress.substr(progress.rfind(',') + 1)));
  });
  sizes.erase(original);
  CHECK(*sizes.rbegin() < 50);
  CHECK(smallest.selected_operations->size() <= 6);
  CHECK(smallest.faults.empty());  // none was requested
}

TEST_CASE("a process draws the same random numbers for an operation if others are removed") {
  NEEDS_TRACING();
  TestOptions options = failing("g-counter", "");
  options.bin = COMPATIBILITY_PROGRAMS "/uuid_ids.py";
  options.lockstep = false;
  options.node_arguments = {};
  const auto last_uuid = [&](const Numbers& operations) {
    options.selected_operations = operations;
    Json uuid;
    const auto observe = [&](const NetworkEvent& event) {
      if (event.message.dest == "seq-kv") uuid = event.message.body["msg_id"];
    };
    run_trial(options, {.on_network_event = observe});
    REQUIRE(uuid.is_string());
    return uuid;
  };
  CHECK(last_uuid({1, 2, 3, 4, 5, 20, 30, 40, 50}) == last_uuid({20, 30, 40, 50}));
}

TEST_CASE("an operation's messages take equally long if other operations are removed") {
  TestOptions options = failing("g-counter", "lost-update");
  options.rate = 2;
  options.time_limit_s = 30;
  options.latency_ms = 5;
  options.latency_distribution = Latency::Distribution::exponential;
  options.faults = {FaultKind::reorder};
  options.nemesis_interval_s = 0.5;
  options.targeted = true;
  const auto late_events = [&](const Numbers& operations) {
    options.selected_operations = operations;
    std::vector<std::int64_t> times_ns;
    for (const Op& op : run_trial(options).history)
      if (Time(op.time_ns) > 10s && Time(op.time_ns) < 30s) times_ns.push_back(op.time_ns);
    REQUIRE(times_ns.size() > 10);
    return times_ns;
  };
  Numbers late, all = {1, 2, 3, 4};
  for (std::size_t number = 30; number < 50; ++number) late.push_back(number);
  all.insert(all.end(), late.begin(), late.end());
  CHECK(late_events(all) == late_events(late));
}

TEST_CASE("an interrupt ends shrinking, and the smallest test so far stays") {
  const TestOptions options = failing("broadcast", "dropped-value");
  const Trial failed = run_trial(options);
  catch_interrupts();
  const TestOptions smallest = shrink(failed, [](const std::string& progress) {
    if (contains(progress, "trial 5,")) raise(SIGINT);
  });
  CHECK(clear_interrupt());
  CHECK(executed_operations(run_trial(smallest)).size() < executed_operations(failed).size());
}

TEST_CASE("a timeline has operations and messages in the order of time") {
  TestOptions options = failing("g-counter", "lost-update");
  options.time_limit_s = 1;
  MessageLog messages;
  TrialHooks hooks;
  hooks.on_network_event = [&](const NetworkEvent& event) { messages.observe(event); };
  const Trial trial = run_trial(options, hooks);
  const Timeline all = build_timeline(trial, messages);
  const std::vector<std::string>& lines = all.lines;
  CHECK(std::is_sorted(lines.begin(), lines.end(), [](const auto& a, const auto& b) {
    return std::stod(a) < std::stod(b);  // each begins with its time
  }));
  const auto count = [&](const std::string& part) {
    return std::count_if(lines.begin(), lines.end(),
                         [&](const std::string& line) { return contains(line, part); });
  };
  CHECK(count(" of n0: ") == static_cast<std::ptrdiff_t>(trial.history.size()));
  CHECK(count("lin-kv") > 0);
  CHECK(lines.size() > 50);
  CHECK(all.excerpt.size() <= 40);
}

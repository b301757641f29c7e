// Simulated tests of a node that has a bug of choice. CMake defines EDDY_BROKEN_NODE as its path.

#include <set>

#include "tests/catch.hpp"
#include "tests/eddy/check/text.hpp"
#include "tests/eddy/cluster/nemesis.hpp"
#include "tests/eddy/report/terminal.hpp"
#include "tests/eddy/run/run.hpp"
#include "tests/eddy/search/process_pool.hpp"
#include "tests/eddy/search/seeds.hpp"
#include "tests/eddy/workloads/workload.hpp"

using namespace eddy;

namespace {

/// A short test of a single node.
TestOptions broken(const std::string& workload, const std::string& bug) {
  TestOptions options;
  options.workload = workload;
  options.lockstep = true;
  options.quiescent = true;
  options.bin = EDDY_BROKEN_NODE;
  options.node_arguments = {"--bug", bug};
  options.node_count = 1;
  options.concurrency = "4";
  options.rate = 100;
  options.time_limit_s = 5;
  options.latency_ms = 5;
  return options;
}

struct Bug {
  const char* workload;
  const char* name;
  const char* anomaly;
};

std::string history_text(const TestOptions& options) {
  return to_jsonl(run_trial(options).history);
}

}  // namespace

TEST_CASE("a node without bugs passes every workload") {
  for (const std::string& workload : workload_names()) {
    TestOptions options = broken(workload, "none");
    options.consistency_models = {"serializable"};
    options.strict = true;
    const TrialResult results = run_trial(options).result;
    INFO(workload << ": " << format_summary(results));
    CHECK(results.passed());
    CHECK(sum_of(results.stats).count() > 400);
  }
}

TEST_CASE("each bug is found and named") {
  for (const auto& [workload, bug, anomaly] :
       {Bug{"echo", "wrong-echo", "echo"}, Bug{"echo", "extra-field", "malformed-reply"},
        Bug{"echo", "chatter", "quiescence"}, Bug{"echo", "refused-init", "node failure"},
        Bug{"unique-ids", "reused-id", "duplicated"}, Bug{"broadcast", "dropped-value", "lost"},
        Bug{"g-counter", "lost-update", "final-read"},
        Bug{"kafka", "reused-offset", "inconsistent-offsets"},
        Bug{"kafka", "skipped-offset", "int-poll-skip"}, Bug{"kafka", "lost-write", "lost-write"},
        Bug{"txn-rw-register", "dirty-read", "G1a"},
        Bug{"txn-rw-register", "fractured-read", "G-single-item"},
        Bug{"lin-kv", "stale-value", "not-linearizable"},
        Bug{"txn-list-append", "lost-append", "G-single-item"},
        Bug{"g-set", "dropped-value", "lost"}, Bug{"pn-counter", "lost-update", "final-read"}}) {
    const TrialResult results = run_trial(broken(workload, bug)).result;
    INFO(workload << ", " << bug << ": " << format_summary(results));
    CHECK(results.anomalies().count(anomaly) == 1);
  }
}

TEST_CASE("some bugs are found by strict tests only") {
  for (const auto& [workload, bug, anomaly] : {Bug{"broadcast", "garbage-read", "never-broadcast"},
                                               Bug{"kafka", "forgotten-commit", "forgotten-commit"},
                                               Bug{"echo", "late-reply", "silenced"}}) {
    TestOptions options = broken(workload, bug);
    options.time_limit_s = 10;
    CHECK(run_trial(options).result.passed());
    options.strict = true;
    const TrialResult results = run_trial(options).result;
    INFO(workload << ", " << bug << ": " << format_summary(results));
    CHECK(results.anomalies().count(anomaly) == 1);
  }
}

TEST_CASE("a seed gives the same history on every machine and with every compiler") {
  constexpr std::uint64_t expected = 0x691b3f46c6573d1e;
  std::uint64_t hash = 0xcbf29ce484222325;  // FNV-1a
  std::set<std::string> histories;
  for (const auto& [workload, node] : {std::pair("broadcast", "/broadcast/naive_broadcast"),
                                       std::pair("g-counter", "/g_counter/naive_g_counter")})
    for (const std::uint64_t seed : {0, 1}) {
      TestOptions options = broken(workload, "none");
      options.bin = std::string(BUILD) + node;
      options.node_arguments.clear();
      options.node_count = 3;
      options.latency_distribution = Latency::Distribution::exponential;
      options.faults = all_faults();
      options.nemesis_interval_s = 0.5;
      options.seed = seed;
      const std::string history = history_text(options);
      histories.insert(history);
      for (const char c : history) hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3;
    }
  CHECK(histories.size() == 4);
  INFO("If simulated tests are meant to run differently from now on, set `expected` to "
       << std::hex << "0x" << hash
       << ". If not, seeds that users have noted no longer repeat their tests.");
  CHECK(hash == expected);
}

TEST_CASE("each fault but crash-stop ends before the test does") {
  for (const FaultKind kind : all_faults()) {
    const std::string& fault = fault_spec(kind).name;
    if (fault_spec(kind).has(FaultSpec::permanent)) continue;
    TestOptions options = broken("echo", "none");
    options.node_count = 5;
    options.concurrency = "100n";  // a client of a dead node waits for as long as the test lasts
    options.nemesis_interval_s = 1;
    options.faults = {kind};
    const Trial trial = run_trial(options);
    INFO(fault << ": " << format_summary(trial.result));
    CHECK(trial.result.passed());
    std::string last_fault;
    for (const Op& op : trial.history)
      if (op.process == nemesis_process) last_fault = op.f;
    CHECK(last_fault == fault_spec(kind).end_f);
  }
}

TEST_CASE("operations begin at the requested rate") {
  TestOptions options = broken("echo", "none");
  options.time_limit_s = 50;
  const double achieved = run_trial(options).rate();
  CHECK((achieved > 96 && achieved < 104));
  options.rate = 1e-12;
  CHECK(run_trial(options).history.size() == 2);
}

TEST_CASE("a thread continues as a new process after an operation of unknown outcome") {
  TestOptions options = broken("echo", "none");
  options.faults = {FaultKind::kill};
  options.nemesis_interval_s = 0.5;
  options.time_limit_s = 12;
  std::set<std::int64_t> ended;
  std::set<std::int64_t> all;
  for (const Op& op : run_trial(options).history) {
    if (op.process == nemesis_process) continue;
    all.insert(op.process);
    CHECK(ended.count(op.process) == 0);
    if (op.type == OpType::info) ended.insert(op.process);
  }
  REQUIRE(!ended.empty());
  CHECK(all.count(*ended.begin() + 4) == 1);
}

TEST_CASE("clients have names as in Maelstrom, and each name is used for one node only") {
  for (const char* workload : {"broadcast", "kafka"}) {
    TestOptions options = broken(workload, "none");
    options.node_count = 3;
    options.faults = {FaultKind::kill};
    options.nemesis_interval_s = 0.5;
    options.time_limit_s = 12;
    options.rate = 10;
    std::map<std::string, std::set<std::string>> receivers;
    TrialHooks hooks;
    hooks.on_network_event = [&](const NetworkEvent& event) {
      if (event.message.src[0] != 'n') receivers[event.message.src].insert(event.message.dest);
    };
    run_trial(options, hooks);
    receivers.erase("c0");
    CHECK(receivers.size() > 4 + 3);  // some threads needed new clients
    for (const auto& [client, nodes] : receivers) {
      CHECK(client == "c" + std::to_string(std::atoi(client.c_str() + 1)));
      CHECK(nodes.size() == 1);
    }
  }
}

TEST_CASE("nodes that differ in the end are a failure") {
  for (const char* workload : {"txn-rw-register", "kafka"}) {
    TestOptions options = broken(workload, "none");
    options.consistency_models = {"read-uncommitted"};
    options.strict = true;
    options.node_count = 2;  // these know nothing of each other
    const TrialResult results = run_trial(options).result;
    INFO(workload << ": " << format_summary(results));
    CHECK(results.anomalies().count("disagreement") == 1);
  }
}

TEST_CASE("a sweep collects the seeds that fail") {
  CHECK(search_seeds({resolve(broken("echo", "none"))}, {.seeds = 20, .processes = 2}).passed ==
        20);
  const TestOptions bad = broken("echo", "wrong-echo");
  const SeedSearchResult all =
      search_seeds({resolve(bad)}, {.seeds = 4, .keep_going = true, .processes = 2});
  CHECK(all.failed.size() == 4);
  CHECK(all.failed.at(3).starts_with("echo"));
  const SeedSearchResult first = search_seeds({resolve(bad)}, {.seeds = 1000, .processes = 2});
  CHECK((!first.failed.empty() && first.failed.size() < 10));
}

TEST_CASE("an error of eddy or of its options ends all jobs, and does not count as a node's") {
  CHECK_THROWS_WITH(run_job([]() -> Json { throw std::out_of_range("map::at"); }), "map::at");
  CHECK_THROWS_WITH(run_job([]() -> Json { throw InternalError("oops"); }), "bug in eddy: oops");
  CHECK_THROWS_AS(run_job([]() -> Json { throw UsageError("no such choice point"); }), UsageError);
  const auto fail_to_fork = []() -> Json {
    throw std::system_error(EAGAIN, std::generic_category(), "fork");
  };
  CHECK_THROWS_AS(run_job(fail_to_fork), std::runtime_error);
}

TEST_CASE("a sweep is unknown if faults left most of its seeds nothing to judge") {
  TestOptions paused = broken("echo", "none");  // in most seeds its only node is, all the time
  paused.rate = 5;
  paused.time_limit_s = 2;
  paused.faults = {FaultKind::pause};
  paused.nemesis_interval_s = 30;
  const SeedSearchResult many = search_seeds({resolve(paused)}, {.seeds = 40, .processes = 2});
  CHECK(many.passed > 0);
  CHECK(many.failed.empty());
  REQUIRE(many.verdict == Verdict::unknown);

  while (!many.inconclusive.contains(paused.seed) || many.inconclusive.contains(paused.seed + 1))
    ++paused.seed;
  const SeedSearchResult half = search_seeds({resolve(paused)}, {.seeds = 2});
  CHECK(half.inconclusive == std::set{paused.seed});
  CHECK(half.verdict == Verdict::valid);
}

TEST_CASE("a sweep that passes names the mistakes that --strict would count") {
  const SeedSearchResult result =
      search_seeds({resolve(broken("broadcast", "garbage-read"))}, {.seeds = 2});
  CHECK(result.passed == 2);
  CHECK(result.notes.contains("never-broadcast"));
}

#include "tests/eddy/search/fuzz.hpp"

#include <algorithm>
#include <chrono>
#include <initializer_list>

#include "tests/eddy/check/faults.hpp"
#include "tests/eddy/check/text.hpp"
#include "tests/eddy/run/run.hpp"
#include "tests/eddy/search/process_pool.hpp"

namespace eddy {
namespace {

template <class T>
T one_of(std::initializer_list<T> values, Random& random) {
  return values.begin()[random.below(values.size())];
}

/// Each test has only some of the faults, because one fault can hide a bug that another would
/// expose: a restart repairs a corrupted state (Groce et al., "Swarm Testing", 2012). Few faults
/// stop nodes, so each of these is drawn more often.
Words draw_fuzz_faults(const Words& allowed, Random& random) {
  if (allowed.empty() || random.below(20) == 0) return {};
  const double share = one_of({0.2, 0.3, 0.5, 0.75}, random);
  Words faults;
  while (faults.empty())
    for (const std::string& fault : allowed)
      if (random.chance(fault_kind(fault).has(FaultKind::stops) ? 0.6 : share))
        faults.push_back(fault);
  return faults;
}

void draw_fuzz_workload(TestOptions& test, Random& random) {
  const bool has_transactions = workload_kind(test.workload).has_transactions;
  if (test.workload == "broadcast")
    test.topology = one_of({"grid", "line", "tree", "total"}, random);
  if (has_transactions || test.workload == "kafka") test.key_count = one_of({1, 3, 10}, random);
  if (has_transactions) test.max_txn_length = one_of({2, 4, 8}, random);
}

/// Runs a test in a worker process. Returns "failed", "inconclusive", or what the test has covered.
Json run_fuzz_test(const TestOptions& test) {
  const Trial trial = run_trial(test);
  if (!trial.results.passed()) return trial.results.is_inconclusive() ? "inconclusive" : "failed";
  Words faults;
  for (const FaultSpan& span : effective_faults(trial)) faults.push_back(span.kind->name);
  return {{"load_s", glomers::to_ms(trial.main_phase) / 1000},
          {"operations", trial.traffic.operations},
          {"ok", sum_of(trial.results.stats).ok},
          {"messages", trial.traffic.clients.sent + trial.traffic.servers.sent},
          {"nodes", test.node_count},
          {"faults", faults},
          {"notes", trial.node_notes}};
}

void add_coverage(const Json& covered, FuzzResult& result) {
  ++result.passed;
  result.load_s += covered["load_s"].get<double>();
  result.operations += covered["operations"].get<std::uint64_t>();
  result.ok_operations += covered["ok"].get<std::uint64_t>();
  result.messages += covered["messages"].get<std::uint64_t>();
  result.node_counts.insert(covered["nodes"].get<int>());
  for (const Json& fault : covered["faults"]) ++result.faults[fault.get<std::string>()];
  if (result.notes.empty()) result.notes = covered["notes"].get<Words>();
}

}  // namespace

Words default_fuzz_faults() {
  return {"partition", "one-way", "stall", "loss", "duplicate", "reorder", "hold", "slow", "pause"};
}

TestOptions draw_fuzz_test(const FuzzOptions& options, std::uint64_t seed) {
  TestOptions test = options.base;
  test.seed = seed;
  Random random = Random(~test.seed).split();  // unrelated to the numbers that the test draws
  test.simulate = test.strict = test.targeted = true;
  test.faults = draw_fuzz_faults(test.faults, random);
  test.node_count = one_of({2, 3, 3, 3, 3, 3, 3, 3, 3, 4, 5, 5}, random);
  if (!faults_with(FaultKind::permanent, test.faults).empty())  // a majority must survive
    test.node_count = std::max(test.node_count, 3);
  test.node_count = options.node_count.value_or(test.node_count);
  test.concurrency = one_of({"2n", "4n", "8n"}, random);

  // The nodes' timeouts are unknown, so each test has its own time scale. Most rates are low: for
  // the same CPU time, more faults find more than more operations do. Tests are short, because a
  // restart takes longer the more a node has stored.
  const double interval_s =
      one_of({0.25, 0.25, 0.5, 0.5, 0.5, 0.5, 1.0, 1.0, 1.0, 1.0, 2.0, 2.0, 4.0, 8.0}, random);
  test.rate = one_of({4, 8, 8, 8, 16, 16, 16, 50}, random) / std::max(1.0, interval_s);
  test.time_limit_s = std::min({24 * interval_s, 12 + 4 * interval_s, 400 / test.rate});

  // A node that takes a round trip for each operation must be able to keep up. Without any latency,
  // nodes that always have a message in flight would make virtual time crawl.
  test.latency_ms = std::min(one_of({1.0, 2.0, 5.0, 10.0, 20.0}, random), 400 / test.rate);
  test.latency_distribution = one_of({"constant", "exponential", "exponential"}, random);
  test.delivery = "ideal";

  // The promise under test must not depend on which of the faults were drawn.
  const auto tolerance = tested_tolerance(options.base);
  test.crash_tolerance.clear();
  if (tolerance && !faults_with(FaultKind::kills, test.faults).empty())
    test.crash_tolerance = tolerance == glomers::CrashTolerance::durable ? "durable" : "survivors";
  if (!test.faults.empty()) test.nemesis_interval_s = interval_s;
  if (contains(test.faults, "loss")) test.p_loss = one_of({0.1, 0.3, 0.5}, random);
  if (contains(test.faults, "duplicate")) test.p_duplicate = one_of({0.1, 0.5}, random);
  draw_fuzz_workload(test, random);
  return test;
}

FuzzResult fuzz(const FuzzOptions& options,
                const std::function<void(const FuzzResult&)>& on_progress) {
  using Clock = std::chrono::steady_clock;
  const Clock::time_point started = Clock::now();
  const std::uint64_t first_seed = options.base.seed;
  FuzzResult result;
  const auto run = [&](std::uint64_t number) {
    return run_fuzz_test(draw_fuzz_test(options, first_seed + number));
  };
  const auto count = [&](std::uint64_t number, const JobResult& job) {
    if (job.value.is_object())
      add_coverage(job.value, result);
    else if (job.value == "inconclusive")
      ++result.inconclusive;
    else
      result.failed_seed = first_seed + number;
    on_progress(result);
    const double elapsed_s = std::chrono::duration<double>(Clock::now() - started).count();
    return !result.failed_seed && (options.time_s == 0 || elapsed_s < options.time_s);
  };
  try {
    run_jobs(options.seeds, options.processes, run, count, [&] { on_progress(result); });
  } catch (const Interrupted&) {
    result.interrupted = true;
  }
  return result;
}

}  // namespace eddy

#include "tests/eddy/search/seeds.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "tests/eddy/check/explanations.hpp"
#include "tests/eddy/check/faults.hpp"
#include "tests/eddy/cluster/os.hpp"
#include "tests/eddy/run/run.hpp"
#include "tests/eddy/search/process_pool.hpp"

namespace eddy {

/// What a worker process reports about one seed.
struct SeedRun {
  enum class Outcome : std::uint8_t { passed, inconclusive, failed };

  Outcome outcome = Outcome::failed;
  std::string cause = {};  ///< of the failure
  Strings notes = {};
  std::map<std::string, std::string> strict_only = {};
  Coverage coverage = {};
};

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Coverage, load_s, operations, ok_operations, messages,
                                   node_counts, faults)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(SeedRun, outcome, cause, notes, strict_only, coverage)

namespace {

SeedRun run_seed(const TestOptions& test, const OnSeedProgress& on_progress) {
  using enum SeedRun::Outcome;
  const auto slow_after = std::chrono::steady_clock::now() + 2s;
  Hooks hooks;
  if (is_traced(test))  // in modules, measuring progress would slow down the search
    hooks.on_progress = [&](const std::string& line) {
      if (std::chrono::steady_clock::now() < slow_after) return;
      SeedResults progress;
      progress.slow_test = fmt::format("seed {}: {}", test.seed, line);
      on_progress(progress);
    };
  const Trial trial = run_trial(test, hooks);
  const Results& results = trial.results;
  if (!results.passed())
    return {results.is_inconclusive() ? inconclusive : failed, failure_summary(results)};

  Coverage coverage = {.load_s = glomers::to_ms(trial.main_phase) / 1000,
                       .operations = trial.traffic.operations,
                       .ok_operations = static_cast<std::uint64_t>(sum_of(results.stats).ok),
                       .messages = trial.traffic.client_messages + trial.traffic.server_messages,
                       .node_counts = {test.node_count}};
  for (const FaultSpan& span : effective_faults(trial)) ++coverage.faults[span.kind->name];
  return {passed, "", trial.node_notes, strict_only_notes(results), coverage};
}

void add_passed_seed(std::uint64_t seed, SeedRun run, SeedResults& results) {
  ++results.passed;
  if (results.notes.empty()) results.notes = run.notes;
  for (const auto& [kind, note] : run.strict_only)
    results.strict_only.emplace(kind, fmt::format("seed {}: {}", seed, note));

  Coverage& total = results.coverage;
  total.load_s += run.coverage.load_s;
  total.operations += run.coverage.operations;
  total.ok_operations += run.coverage.ok_operations;
  total.messages += run.coverage.messages;
  total.node_counts.merge(run.coverage.node_counts);
  for (const auto& [fault, count] : run.coverage.faults) total.faults[fault] += count;
}

SeedResults search_seeds(std::uint64_t first_seed,
                         const std::function<TestOptions(std::uint64_t seed)>& make_test,
                         const SeedLimits& limits, const OnSeedProgress& on_progress) {
  const auto started = std::chrono::steady_clock::now();
  SeedResults results;
  const auto job = [&](std::uint64_t i) {
    return Json(run_seed(make_test(first_seed + i), on_progress));
  };
  const auto on_result = [&](std::uint64_t i, const JobResult& result) {
    const std::uint64_t seed = first_seed + i;
    const SeedRun run =
        result.error.empty() ? result.value.get<SeedRun>() : SeedRun{.cause = result.error};
    if (run.outcome == SeedRun::Outcome::passed)
      add_passed_seed(seed, run, results);
    else if (run.outcome == SeedRun::Outcome::inconclusive)
      results.inconclusive.insert(seed);
    else
      results.failed[seed] = run.cause;
    on_progress(results);

    const std::chrono::duration<double> elapsed = std::chrono::steady_clock::now() - started;
    if (limits.time_s > 0 && elapsed.count() >= limits.time_s) return false;
    return limits.keep_going || results.failed.empty();
  };
  try {
    run_jobs(limits.seeds, limits.processes, job, on_result, [&] { on_progress(results); });
  } catch (const Interrupted&) {
    results.interrupted = true;
  }
  return results;
}

template <class T>
T one_of(std::initializer_list<T> values, Random& random) {
  return values.begin()[random.below(values.size())];
}

/// Each test has only some of the faults, because one fault can hide a bug that another would
/// expose: a restart repairs a corrupted state (Groce et al., "Swarm Testing", 2012). Few faults
/// stop nodes, so each of these is drawn more often.
Strings draw_fuzz_faults(const Strings& allowed, Random& random) {
  if (allowed.empty() || random.below(20) == 0) return {};
  const double share = one_of({0.2, 0.3, 0.5, 0.75}, random);
  Strings faults;
  while (faults.empty())
    for (const std::string& fault : allowed)
      if (random.chance(fault_kind(fault).has(FaultKind::stops) ? 0.6 : share))
        faults.push_back(fault);
  return faults;
}

void draw_fuzz_workload(TestOptions& test, Random& random) {
  const WorkloadSpec& kind = find_workload(test.workload);
  if (kind.has_topology) test.topology = one_of({"grid", "line", "tree", "total"}, random);
  if (kind.has_keys) test.key_count = one_of({1, 3, 10}, random);
  if (kind.has_transactions) test.max_txn_length = one_of({2, 4, 8}, random);
}

}  // namespace

SeedResults sweep(const TestOptions& test, const SeedLimits& limits,
                  const OnSeedProgress& on_progress) {
  const auto with_seed = [copy = test](std::uint64_t seed) mutable {
    copy.seed = seed;
    return copy;
  };
  SeedResults results = search_seeds(test.seed, with_seed, limits, on_progress);
  if (!results.failed.empty()) return results;

  Strings idle = possible_faults(test);
  for (const auto& [fault, count] : results.coverage.faults) std::erase(idle, fault);
  if (results.passed > 0 && !idle.empty())
    results.notes.push_back(fmt::format(
        "--nemesis {} did nothing in any seed that passed: no node or message was affected",
        join(idle, ", ")));

  const std::uint64_t allowed =
      results.passed == 0 ? 0 : std::max<std::uint64_t>(1, results.done() / 20);
  if (results.interrupted || results.inconclusive.size() <= allowed) return results;
  for (const std::uint64_t seed : std::exchange(results.inconclusive, {}))
    results.failed[seed] =
        "inconclusive: too few operations succeeded in more than 5% of the seeds. Use more "
        "clients (--concurrency 20n), shorter faults (--nemesis-interval), or a longer test.";
  return results;
}

SeedResults fuzz(const FuzzOptions& options, const SeedLimits& limits,
                 const OnSeedProgress& on_progress) {
  const auto make_test = [&](std::uint64_t seed) { return draw_fuzz_test(options, seed); };
  return search_seeds(options.base.seed, make_test, limits, on_progress);
}

Strings default_fuzz_faults() {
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

  // The nodes' timeouts are unknown, so each test draws its own time scale. Most rates are low,
  // because per CPU second extra faults find more bugs than extra operations. Tests are short,
  // because a restart takes longer the more a node has stored.
  const double interval_s =
      one_of({0.25, 0.25, 0.5, 0.5, 0.5, 0.5, 1.0, 1.0, 1.0, 1.0, 2.0, 2.0, 4.0, 8.0}, random);
  test.rate = one_of({4, 8, 8, 8, 16, 16, 16, 50}, random) / std::max(1.0, interval_s);
  test.time_limit_s = std::min({24 * interval_s, 12 + 4 * interval_s, 400 / test.rate});

  // A node that takes a round trip for each operation must be able to keep up. Without any latency,
  // nodes that always have a message in flight would make virtual time crawl.
  test.latency_ms = std::min(one_of({1.0, 2.0, 5.0, 10.0, 20.0}, random), 400 / test.rate);
  using enum Latency::Distribution;
  test.latency_distribution = one_of({constant, exponential, exponential}, random);
  test.delivery = Network::Delivery::ideal;

  // The guarantee under test must not depend on which of the faults were drawn.
  const bool kills = !faults_with(FaultKind::kills, test.faults).empty();
  test.crash_tolerance = kills ? tested_tolerance(options.base) : std::nullopt;
  if (!test.faults.empty()) test.nemesis_interval_s = interval_s;
  if (contains(test.faults, "loss")) test.p_loss = one_of({0.1, 0.3, 0.5}, random);
  if (contains(test.faults, "duplicate")) test.p_duplicate = one_of({0.1, 0.5}, random);
  draw_fuzz_workload(test, random);
  return test;
}

}  // namespace eddy

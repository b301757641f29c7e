#include "tests/eddy/search/seeds.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "tests/eddy/cluster/os.hpp"
#include "tests/eddy/run/run.hpp"
#include "tests/eddy/search/process_pool.hpp"

namespace eddy {

// The pool's processes send their results as JSON.
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(SeedSearchResult, notes, passed, inconclusive, failed, load_s,
                                   operation_count, faults)

namespace {

/// Thrown to stop the tests that are still running at the end of the overtime.
struct OutOfTime {};

Trial run_with_progress(const Test& test, const OnProgress& on_progress) {
  const auto slow_after = std::chrono::steady_clock::now() + 2s;
  const std::string prefix = fmt::format("seed {}: ", test.options.seed);
  TrialHooks hooks;
  hooks.on_progress = [&](const std::string& line) {
    if (std::chrono::steady_clock::now() >= slow_after) on_progress(prefix + line);
  };
  Trial trial;
  run_trial(test, hooks, trial);
  return trial;
}

/// Returns the results of one seed.
SeedSearchResult summarize(const Trial& trial) {
  const Test& test = trial.test;
  const std::string prefix = fmt::format("seed {}: ", test.options.seed);
  SeedSearchResult seed;
  const TrialResult::Status status = trial.result.status();
  if (status == TrialResult::Status::passed) {
    seed.passed = 1;
    seed.load_s = glomers::to_ms(trial.main_phase_duration) / 1000;
    seed.operation_count = trial.traffic.operation_count;
    seed.faults = count_effective_faults(trial);
    for (const auto& [topic, note] : trial.result.notes) seed.notes[topic] = prefix + note;
  } else if (status == TrialResult::Status::inconclusive) {
    seed.inconclusive = {test.options.seed};
  } else {
    seed.failed[test.options.seed] = trial.result.why();
  }
  return seed;
}

void add_seed(SeedSearchResult seed, SeedSearchResult& total) {
  total.passed += seed.passed;
  total.inconclusive.merge(seed.inconclusive);
  total.failed.merge(seed.failed);
  total.notes.merge(seed.notes);
  total.load_s += seed.load_s;
  total.operation_count += seed.operation_count;
  for (const auto& [fault, count] : seed.faults) total.faults[fault] += count;
}

/// Sets the verdict and completes the notes.
void conclude(const SeedTests& tests, const SeedLimits& limits, SeedSearchResult& results) {
  const bool is_sweep = tests.kind == SearchKind::sweep;
  const bool notes_faults = is_sweep && results.passed > 0;
  note_idle_faults(notes_faults ? tests.base.options.possible_faults() : FaultKinds(),
                   results.faults, results.notes);

  if (!results.failed.empty()) {
    results.verdict = Verdict::invalid;
    return;
  }
  if (!is_conclusive(results.passed, results.inconclusive.size()))
    results.why_unknown = fmt::format(
        "too many tests were inconclusive. Choose fewer faults{}",
        is_sweep ? ", shorter ones (--nemesis-interval), or more clients (--concurrency 20n)" : "");
  else if (tests.needs_faults && results.faults.empty())
    results.why_unknown = fmt::format(
        "inconclusive, because --nemesis {} had no effect on these nodes. Choose other faults",
        join(fault_names(tests.base.options.faults), ","));
  if (!results.why_unknown.empty() || !results.unfinished.empty())
    results.verdict = Verdict::unknown;

  constexpr std::uint64_t few_tests = 30;
  const std::uint64_t count = results.passed + results.inconclusive.size();
  if (0 < count && count < std::min(few_tests, limits.seeds) && limits.time_s > 0 &&
      !results.interrupted)
    results.notes["few-tests"] = fmt::format(
        "only {} test{} fitted into the time, which shows little. Run longer, with --seeds 100 "
        "instead of --time",
        count, count == 1 ? "" : "s");
}

template <class T>
T one_of(std::initializer_list<T> values, Random& random) {
  return values.begin()[random.below(values.size())];
}

/// Each test has only some of the faults, because one fault can hide a bug that another would
/// expose: a restart repairs a corrupted state (Groce et al., "Swarm Testing", 2012). Only a few
/// kinds of fault stop nodes, so they have a fixed, high probability.
FaultKinds draw_fuzz_faults(const FaultKinds& allowed, Random& random) {
  if (allowed.empty() || random.below(20) == 0) return {};
  const double share = one_of({0.2, 0.3, 0.5, 0.75}, random);
  FaultKinds faults;
  while (faults.empty())
    for (const FaultKind fault : allowed)
      if (random.chance(fault_spec(fault).has(FaultSpec::stops) ? 0.6 : share))
        faults.push_back(fault);
  return faults;
}

}  // namespace

SeedSearchResult search_seeds(const SeedTests& tests, const SeedLimits& limits,
                              const OnProgress& on_progress) {
  SeedSearchResult results;
  add_notes(option_notes(tests.base), results.notes);

  const auto started = std::chrono::steady_clock::now();
  const auto is_past = [&](double seconds) {
    const std::chrono::duration<double> elapsed = std::chrono::steady_clock::now() - started;
    return limits.time_s > 0 && elapsed.count() >= seconds;
  };
  const std::uint64_t first_seed = tests.base.options.seed;
  const auto job = [&](std::uint64_t i) {
    if (i >= limits.processes && is_past(limits.time_s)) return Json();
    const Test test = tests.test_for_seed(first_seed + i);
    return Json(summarize(run_with_progress(test, on_progress)));
  };
  const auto on_result = [&](std::uint64_t i, const JobResult& result) {
    if (result.error.empty())
      add_seed(result.value.get<SeedSearchResult>(), results);
    else
      results.failed[first_seed + i] = result.error;
    return limits.keep_going || results.failed.empty();
  };
  const auto on_wait = [&](const std::vector<std::uint64_t>& running) {
    if (is_past(limits.time_s + std::max(limits.time_s, limits.min_overtime_s))) {
      for (const std::uint64_t i : running) results.unfinished.insert(first_seed + i);
      throw OutOfTime();
    }
    const std::string of_all = limits.time_s > 0 ? "" : fmt::format(" of {}", limits.seeds);
    on_progress(fmt::format("{}: {}{} tests passed, {} failed", tests.base.options.workload,
                            results.passed, of_all, results.failed.size()));
  };
  try {
    run_jobs(limits.seeds, limits.processes, job, on_result, on_wait);
  } catch (const Interrupted&) {
    results.interrupted = true;
  } catch (const OutOfTime&) {
  }
  conclude(tests, limits, results);
  return results;
}

Test SeedTests::test_for_seed(std::uint64_t seed) const {
  TestOptions test = base.options;
  test.seed = seed;
  if (kind != SearchKind::fuzz) return resolve(test);

  Random random = Random(~test.seed).split();  // unrelated to the numbers that the test draws
  test.simulate = test.strict = test.targeted = true;
  test.faults = draw_fuzz_faults(test.faults, random);
  test.node_count = one_of({2, 3, 3, 3, 3, 3, 3, 3, 3, 4, 5, 5}, random);
  if (test.has_fault(FaultSpec::permanent))  // a majority must survive
    test.node_count = std::max(test.node_count, 3);
  if (node_count > 0) test.node_count = node_count;
  test.concurrency = one_of({"2n", "4n", "8n"}, random);

  // The nodes' timeouts are unknown, so each test draws its own time scale. Most rates are low,
  // because per CPU second extra faults find more bugs than extra operations. Tests are short,
  // because restarts get slower as a node's data grows.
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
  test.crash_tolerance = base.tolerance;
  if (!test.faults.empty()) test.nemesis_interval_s = interval_s;
  if (test.has_fault(FaultKind::loss)) test.p_loss = one_of({0.1, 0.3, 0.5}, random);
  if (test.has_fault(FaultKind::duplicate)) test.p_duplicate = one_of({0.1, 0.5}, random);
  if (base.spec->has_topology) test.topology = one_of({"grid", "line", "tree", "total"}, random);
  if (base.spec->has_keys) test.key_count = one_of({1, 3, 10}, random);
  if (base.spec->has_transactions) test.max_txn_length = one_of({2, 4, 8}, random);
  // Maelstrom sends `topology` once its slowest node has started.
  test.setup_delay_ms = base.spec->has_topology ? one_of({0, 0, 0, 200, 2000}, random) : 0;
  return resolve(test);
}

}  // namespace eddy

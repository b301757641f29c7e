#include "tests/eddy/search/seeds.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "tests/eddy/run/run.hpp"
#include "tests/eddy/search/process_pool.hpp"

namespace eddy {

/// What a worker process reports about one seed.
struct SeedRun {
  enum class Outcome : std::uint8_t { passed, inconclusive, failed };

  Outcome outcome = Outcome::failed;
  std::string cause = {};  ///< of the failure
  Words notes = {};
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
  if (!results.passed()) return {results.is_inconclusive() ? inconclusive : failed, why(results)};

  Coverage coverage = {.load_s = glomers::to_ms(trial.main_phase) / 1000,
                       .operations = trial.traffic.operations,
                       .ok_operations = static_cast<std::uint64_t>(sum_of(results.stats).ok),
                       .messages = trial.traffic.clients.sent + trial.traffic.servers.sent,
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

}  // namespace

SeedResults sweep(const TestOptions& test, const SeedLimits& limits,
                  const OnSeedProgress& on_progress) {
  const auto with_seed = [copy = test](std::uint64_t seed) mutable {
    copy.seed = seed;
    return copy;
  };
  SeedResults results = search_seeds(test.seed, with_seed, limits, on_progress);
  if (!results.failed.empty()) return results;

  Words idle = possible_faults(test);
  for (const auto& [fault, count] : results.coverage.faults) std::erase(idle, fault);
  if (results.passed > 0 && !idle.empty())
    results.notes.push_back(fmt::format(
        "--nemesis {} did nothing in any seed that passed: no node or message was affected",
        joined(idle, ", ")));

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

}  // namespace eddy

#include "tests/eddy/search/sweep.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "tests/eddy/run/run.hpp"
#include "tests/eddy/search/process_pool.hpp"

namespace eddy {

SweepResult sweep(const TestOptions& test, const SweepOptions& options,
                  const std::function<void(const SweepResult&)>& on_progress) {
  SweepResult result;
  Words idle_faults = test.faults;
  const auto run_seed = [&](std::uint64_t number) -> Json {
    TestOptions one = test;
    one.seed += number;
    const Trial trial = run_trial(one);
    const Results& results = trial.results;
    Words faults = impossible_faults(test);  // these have a note already
    for (const FaultSpan& span : effective_faults(trial)) faults.push_back(span.kind->name);
    if (results.passed())
      return {{"notes", trial.node_notes},
              {"strict-only", strict_only_notes(results)},
              {"faults", faults}};
    if (results.is_inconclusive()) return "inconclusive";
    return {joined(results.anomalies(), ", ") + results.failure, why(results)};
  };
  const auto count = [&](std::uint64_t number, const JobResult& job) {
    const std::uint64_t seed = test.seed + number;
    const Json* const notes = find_ptr(job.value, "notes");
    if (notes && result.notes.empty()) result.notes = *notes;
    if (notes)
      for (const auto& [kind, note] : job.value["strict-only"].items())
        result.strict_only.emplace(kind, fmt::format("seed {}: {}", seed, note.get<std::string>()));
    if (notes)
      for (const Json& fault : job.value["faults"])
        std::erase(idle_faults, fault.get<std::string>());
    if (notes)
      ++result.passed;
    else if (job.value == "inconclusive")
      result.inconclusive.push_back(seed);
    else if (job.error.empty())
      result.failed[seed] = {job.value[0], job.value[1]};
    else
      result.failed[seed] = {job.error, job.error};
    on_progress(result);
    return options.keep_going || result.failed.empty();
  };
  try {
    run_jobs(options.seeds, options.processes, run_seed, count, [&] { on_progress(result); });
  } catch (const Interrupted&) {
    result.interrupted = true;
  }
  if (result.failed.empty() && result.passed > 0 && !idle_faults.empty())
    result.notes.push_back(fmt::format(
        "--nemesis {} did nothing in any seed that passed: no node or message was affected",
        joined(idle_faults, ", ")));
  auto& inconclusive = result.inconclusive;
  std::ranges::sort(inconclusive);
  const std::uint64_t allowed =
      result.passed == 0 ? 0 : std::max<std::uint64_t>(1, result.done() / 20);
  if (result.failed.empty() && !result.interrupted && inconclusive.size() > allowed) {
    for (const std::uint64_t seed : std::exchange(inconclusive, {}))
      result.failed[seed] = {
          "inconclusive",
          "inconclusive: faults left too little to judge in more than 5 % of the seeds. Use more "
          "clients (--concurrency 20n), shorter faults (--nemesis-interval), or a longer test."};
  }
  return result;
}

}  // namespace eddy

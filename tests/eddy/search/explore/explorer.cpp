#include "tests/eddy/search/explore/explorer.hpp"

#include <algorithm>
#include <numeric>
#include <span>
#include <stdexcept>
#include <utility>

#include "tests/eddy/cluster/os.hpp"
#include "tests/eddy/search/process_pool.hpp"
#include "tests/eddy/search/shrink.hpp"

namespace eddy {

// Runs are sent from one process to another.
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ChoicePoint, number, state, offered)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ExploredRun, end, anomalies, notes, events, choice_points)

namespace {

/// Schedules run in batches of this size. Those of one batch do not see each other's states, so in
/// larger batches more of them run in vain; in smaller ones, processes wait for each other.
constexpr std::size_t batch_size = 512;

/// Runs the schedules in parallel. Throws Interrupted.
std::vector<JobResult> run_batch(const ExploredTest& test, std::span<const Schedule> schedules,
                                 const StateHashes& known, unsigned processes) {
  std::vector<JobResult> results(schedules.size());
  run_jobs(
      schedules.size(), processes,
      [&](std::uint64_t i) { return Json(run_schedule(test, schedules[i], &known)); },
      [&](std::uint64_t i, const JobResult& result) {
        results[i] = result;
        return true;
      });
  return results;
}

/// Adds the run's states to the known ones, and the schedules that deviate once more to `next`,
/// unless that is null. Returns false if the run has reached a known state.
bool expand(const Schedule& schedule, const ExploredRun& run, StateHashes& known,
            std::vector<Schedule>* next) {
  for (const ChoicePoint& point : run.choice_points) {
    // If another run of the same batch reached this state first, that run covers what follows.
    if (!known.insert(point.state).second) return false;
    if (!next) continue;
    for (const Deviation deviation : point.offered)
      next->emplace_back(schedule).push_back({point.number, deviation});
  }
  return run.end != ExploredRun::End::pruned;
}

}  // namespace

ExploredRun run_schedule(const ExploredTest& test, const Schedule& schedule,
                         const StateHashes* known) {
  ExploredRun run;
  try {
    const Trial trial =
        run_trial(test.options, {.driver = make_driver(test, schedule, run, known)});
    const Results& results = trial.results;
    if (schedule.empty()) run.notes = trial.node_notes;
    if (results.passed())
      run.end = ExploredRun::End::passed;
    else if (results.is_inconclusive())
      run.end = ExploredRun::End::inconclusive;
    else
      run.anomalies = join(results.anomalies(), ", ");
    if (run.end != ExploredRun::End::failed && run.deviations.size() < schedule.size())
      throw UsageError("--schedule: the run has fewer choice points than " + to_string(schedule));
  } catch (const Pruned&) {
    run.end = ExploredRun::End::pruned;
  }
  return run;
}

Exploration explore(const ExploredTest& test, const ExploreOptions& options,
                    const std::function<void(const Exploration&)>& on_progress) {
  Exploration found;
  StateHashes known;
  std::vector<Schedule> next = {{}};
  while (!next.empty()) {
    const std::vector<Schedule> schedules = std::exchange(next, {});
    LevelCounts& level = found.levels.emplace_back(LevelCounts{schedules.size()});
    const bool is_last = found.levels.size() > options.deviations;
    while (level.run < level.total) {
      const std::span batch(&schedules[level.run],
                            std::min<std::size_t>(batch_size, level.total - level.run));
      std::vector<JobResult> results;
      try {
        results = run_batch(test, batch, known, options.processes);
      } catch (const Interrupted&) {
        found.interrupted = true;
        return found;
      }
      for (const auto& [value, error] : results) {
        const Schedule& schedule = schedules[level.run++];
        const ExploredRun run = error.empty() ? value.get<ExploredRun>()
                                              : ExploredRun{{}, ExploredRun::End::failed, error};
        ++found.schedules;
        found.events += run.events;
        if (schedule.empty()) found.notes = run.notes;
        if (run.end == ExploredRun::End::failed) {
          found.failure = {schedule, run.anomalies};
          return found;
        }
        level.inconclusive += run.end == ExploredRun::End::inconclusive;
        level.pruned += !expand(schedule, run, known, is_last ? nullptr : &next);
      }
      on_progress(found);
      if (found.events > options.max_events) return found;
    }
  }
  return found;
}

FailingTest with_fewer_operations(FailingTest failing, ExploreOptions options,
                                  const std::function<void(const Exploration&)>& on_progress) {
  options.deviations = failing.failure.schedule.size();
  const ClientScript script = failing.test.script;
  std::vector<std::size_t> all(script.size());
  std::iota(all.begin(), all.end(), std::size_t{0});
  minimize(all, [&](const std::vector<std::size_t>& kept) {
    if (kept.empty()) return false;  // a script needs an operation
    ExploredTest smaller = failing.test;
    smaller.script.clear();
    for (const std::size_t i : kept) smaller.script.push_back(script[i]);
    const Exploration found = explore(smaller, options, on_progress);
    const bool fails = found.failure && found.failure->anomalies == failing.failure.anomalies;
    if (fails) failing = {std::move(smaller), *found.failure};
    return fails;
  });
  return failing;
}

}  // namespace eddy

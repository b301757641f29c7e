#include "tests/eddy/search/explore/explorer.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

#include "tests/eddy/cluster/os.hpp"
#include "tests/eddy/search/process_pool.hpp"
#include "tests/eddy/search/shrink.hpp"

namespace eddy {

// The pool's processes send their results as JSON.
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ChoicePoint, number, state, offered)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(DriverLog, events, choice_points)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ExploredTrial, status, is_pruned, why, signature, notes, log)

namespace {

/// Schedules in one batch do not see each other's states, so larger batches do more redundant work.
/// Smaller ones leave processes idle.
constexpr std::uint64_t batch_size = 512;

/// Adds the trial's states to the known ones, and the schedules that deviate once more to `next`,
/// unless that is null. Returns false if the trial has reached a known state.
bool expand(const Schedule& schedule, const ExploredTrial& trial, StateHashes& known,
            std::vector<Schedule>* next) {
  for (const ChoicePoint& point : trial.log.choice_points) {
    // If another trial of the same batch reached this state first, that trial covers what follows.
    if (!known.insert(point.state).second) return false;
    if (!next) continue;
    for (const Deviation deviation : point.offered)
      next->emplace_back(schedule).push_back({point.number, deviation});
  }
  return !trial.is_pruned;
}

/// Runs one level after another, and records them in `found`. Throws Interrupted.
void run_levels(const ExploredTest& test, const ExploreOptions& options, Exploration& found) {
  using enum TrialResult::Status;
  StateHashes known;
  std::vector<Schedule> next = {{}};
  while (!next.empty()) {
    const std::vector<Schedule> schedules = std::exchange(next, {});
    auto& level = found.levels.emplace_back(DeviationLevel{found.levels.size(), schedules.size()});
    const bool is_last = level.deviations == options.deviations;
    while (level.run < level.total) {
      const auto job = [&, first = level.run](std::uint64_t i) {
        return Json(run_schedule(test, schedules[first + i], &known));
      };
      const auto on_result = [&](std::uint64_t, const JobResult& result) {
        const Schedule& schedule = schedules[level.run++];
        ExploredTrial trial = {.status = failed, .why = result.error};
        if (result.error.empty()) trial = result.value.get<ExploredTrial>();
        ++found.run;
        if (const auto fault =
                schedule.empty() ? std::nullopt : fault_of(schedule.back().deviation))
          ++found.faults[*fault];
        found.events += trial.log.events;
        found.notes.merge(trial.notes);
        if (trial.status == failed) found.failure = {test, schedule, trial.why, trial.signature};
        level.inconclusive += trial.status == inconclusive;
        found.inconclusive += trial.status == inconclusive;
        level.pruned +=
            !found.failure && !expand(schedule, trial, known, is_last ? nullptr : &next);
        return !found.failure;
      };
      const std::uint64_t count = std::min(batch_size, level.total - level.run);
      run_jobs_in_order(count, options.processes, job, on_result);
      options.on_progress(fmt::format("deviations {}: {} of {} schedules run", level.deviations,
                                      level.run, level.total));
      if (found.failure || found.events > options.max_events) return;
    }
  }
}

}  // namespace

ExploredTrial run_schedule(const ExploredTest& test, const Schedule& schedule,
                           const StateHashes* known) {
  ExploredTrial explored;
  try {
    Trial trial;
    TrialHooks hooks;
    hooks.driver = make_driver(test, schedule, explored.log, known);
    run_trial(test, hooks, trial);
    if (trial.result.passed()) explored.notes = trial.result.notes;
    explored.status = trial.result.status();
    explored.why = trial.result.why();
    explored.signature = trial.result.signature();
    if (explored.status != TrialResult::Status::failed &&
        explored.log.deviations.size() < schedule.size())
      throw UsageError("--schedule: the test has fewer choice points than " + to_string(schedule));
  } catch (const Pruned&) {
    explored.is_pruned = true;
  }
  return explored;
}

Exploration explore(const ExploredTest& test, const ExploreOptions& options) {
  Exploration found;
  add_notes(option_notes(test), found.notes);
  try {
    run_levels(test, options, found);
  } catch (const Interrupted&) {
    found.interrupted = true;
  }
  const std::uint64_t passed = found.run - found.inconclusive;
  const bool is_enough = is_conclusive(passed, found.inconclusive);
  if (found.levels[0].inconclusive > 0)
    found.why_unknown = "some type of operation never succeeded, even in the regular schedule";
  else if (!is_enough)
    found.why_unknown =
        fmt::format("{} of {} schedules were inconclusive", found.inconclusive, found.run);
  found.verdict = found.failure               ? Verdict::invalid
                  : found.why_unknown.empty() ? Verdict::valid
                                              : Verdict::unknown;
  if (!found.failure && !found.interrupted)
    note_idle_faults(test.options.possible_faults(), found.faults, found.notes);
  return found;
}

FailingSchedule with_fewer_operations(FailingSchedule failing, ExploreOptions options) {
  options.deviations = failing.schedule.size();
  options.max_events = 20'000'000;  // for each attempt
  const ClientScript script = failing.test.script;
  std::vector<std::size_t> all(script.size());
  std::iota(all.begin(), all.end(), std::size_t{0});
  minimize(all, [&](const std::vector<std::size_t>& kept) {
    if (kept.empty()) return false;  // a script needs an operation
    ExploredTest smaller = failing.test;
    smaller.script.clear();
    for (const std::size_t i : kept) smaller.script.push_back(script[i]);
    const std::optional<FailingSchedule> failure = explore(smaller, options).failure;
    const bool fails = failure && failure->signature == failing.signature;
    if (fails) failing = *failure;
    return fails;
  });
  return failing;
}

}  // namespace eddy

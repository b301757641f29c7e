// The command `eddy explore`.

#include <fmt/format.h>

#include <cmath>
#include <iostream>

#include "tests/eddy/cli/commands.hpp"
#include "tests/eddy/cluster/os.hpp"
#include "tests/eddy/report/terminal.hpp"
#include "tests/eddy/search/explore/explorer.hpp"
#include "tests/eddy/search/process_pool.hpp"

namespace eddy {
namespace {

std::string verdict_line(const Exploration& found) {
  const std::uint64_t run = found.run, inconclusive = found.inconclusive;
  if (found.failure) return labeled_line("fails", "schedule {}: {}", run, found.failure->why);
  if (found.interrupted) return labeled_line("interrupted", "after {} schedules; none failed", run);
  if (found.verdict == Verdict::unknown) return labeled_line("unknown", found.why_unknown);
  if (inconclusive == 0) return labeled_line("passes", "all {} schedules", run);
  return labeled_line("passes", "{} of {} schedules; the others were inconclusive",
                      run - inconclusive, run);
}

TestOptions explore_defaults() {
  TestOptions options;
  options.simulate = true;
  options.rate = 0;
  options.node_count = 2;
  return options;
}

/// Returns the command line that reproduces this schedule.
std::string schedule_command(const ExploredTest& test, const Schedule& schedule) {
  TestOptions defaults = explore_defaults();
  defaults.time_limit_s = test.options.time_limit_s;  // printed as --window instead
  defaults.consistency_models = {test.spec->default_model};
  return command_line(
      test.options, "explore", defaults,
      fmt::format("--window {} --long-fault {} --script {} --schedule {}",
                  std::lround(1000 * defaults.time_limit_s), test.fault_duration / 1ms,
                  shell_quote(to_string(test, test.script)), to_string(schedule)));
}

/// Prints the deviations of a schedule, then saves and shows its trial. Returns the exit status.
int show_schedule(const ExploredTest& test, const Schedule& schedule, const std::string& store) {
  const Strings deviations = run_schedule(test, schedule).log.deviations;
  std::cout << labeled_line("schedule", to_string(schedule));
  for (const std::string& sentence : deviations) std::cout << "  - " << sentence << '\n';
  DriverLog log;
  return run_and_show(test, {.store = store,
                             .no_shrink = true,
                             .driver = make_driver(test, schedule, log),
                             .again = schedule_command(test, schedule),
                             .deviations = deviations});
}

/// Explores the test, and shows the smallest failure. Returns the exit status.
int run_exploration(const ExploredTest& test, ExploreOptions options, const std::string& store) {
  ProgressLine progress;
  options.on_progress = progress.callback();
  const Exploration found = explore(test, options);
  progress.clear();
  std::cout << labeled_line("script", to_string(test, test.script));
  for (const DeviationLevel& level : found.levels)
    std::cout << fmt::format(
        "deviations {}  {} of {} schedules run; {} ended in a known state, {} were inconclusive\n",
        level.deviations, level.run, level.total, level.pruned, level.inconclusive);
  std::cout << note_lines(found.notes) << checked_line(test) << verdict_line(found);
  if (found.failure) {
    std::cout << labeled_line("again", schedule_command(test, found.failure->schedule))
              << std::flush;
    const FailingSchedule smallest = with_fewer_operations(*found.failure, options);
    progress.clear();
    if (show_schedule(smallest.test, smallest.schedule, store) == exit_unknown) return exit_unknown;
  }
  return exit_status_of(found);
}

struct ExploreArguments {
  TestOptions options = explore_defaults();
  ExploreOptions limits = {.processes = processor_count()};
  int window_ms = 5000;
  int fault_duration_ms = 1000;
  std::uint64_t operations = 3;
  std::string script;
  std::string schedule;
  std::string store = "store";
};

int run_explore(const CLI::App& app, const std::shared_ptr<ExploreArguments>& arguments,
                const Strings& node_arguments) {
  auto& [options, limits, window_ms, fault_duration_ms, operations, script, schedule, store] =
      *arguments;
  note_unless(script.empty(), app, "--operations", "with --script", options);
  note_unless(schedule.empty(), app, "--deviations", "with --schedule", options);
  options.simulate = true;
  options.time_limit_s = window_ms / 1000.0;
  options.node_arguments = node_arguments;
  ExploredTest test = {finish_options(app, options), {}, glomers::from_ms(fault_duration_ms)};
  test.script = script.empty() ? generate_script(test, operations) : parse_script(test, script);
  Time waits{0};
  for (const ScriptedOperation& operation : test.script) waits += operation.wait;
  require_usage(waits < options.time_limit(),
                "the script's last operation would run without faults. Choose a longer --window");

  catch_interrupts();
  if (schedule.empty()) return run_exploration(test, limits, store);
  return show_schedule(test, parse_schedule(schedule), store);
}

}  // namespace

RunCommand explore_command(CLI::App& app) {
  const auto arguments = std::make_shared<ExploreArguments>();
  TestOptions& options = arguments->options;
  options.workload = "";  // required
  options.consistency_models.clear();
  app.allow_extras();
  add_test_options(app, options,
                   {"--workload", "--bin", "--simulate", "--lockstep", "--env", "--node-count",
                    "--concurrency", "--topology", "--crash-tolerance", "--strict", "--quiescent",
                    "--message-budget", "--consistency-models"});
  add_faults(app, options.faults, explorable_faults(), "faults that schedules may contain");
  add_number(app, "--seed", "N", options.seed, "seed for the script and the nodes (default: 0)", 0,
             UINT64_MAX);
  add_number(app, "--operations", "N", arguments->operations, "number of operations to generate", 1,
             1000);
  add_text(app, "--script", "SCRIPT", arguments->script,
           "run these operations instead, e.g. 'n0 add 1; wait 500; n1 read'");
  add_number(app, "--deviations", "N", arguments->limits.deviations,
             "maximum number of faults or timing changes in one run");
  add_number(app, "--window", "MS", arguments->window_ms, "period in which deviations may occur", 1,
             1'000'000);
  add_number(app, "--long-fault", "MS", arguments->fault_duration_ms,
             "duration of a fault that takes time, such as a pause", 1, 1'000'000);
  add_text(app, "--schedule", "SCHEDULE", arguments->schedule,
           "replay one schedule, such as 12:lost,31:killed, or `regular`");
  add_store_option(app, arguments->store);
  return std::bind_front(run_explore, std::cref(app), arguments);
}

}  // namespace eddy

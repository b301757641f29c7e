#include <fmt/format.h>

#include <cmath>
#include <iostream>
#include <stdexcept>

#include "tests/eddy/cli/commands.hpp"
#include "tests/eddy/cli/saved_test.hpp"
#include "tests/eddy/cluster/os.hpp"
#include "tests/eddy/report/progress_line.hpp"
#include "tests/eddy/report/summary.hpp"
#include "tests/eddy/search/explore/explorer.hpp"
#include "tests/eddy/search/process_pool.hpp"

namespace eddy {
namespace {

/// The defaults of `eddy explore`.
TestOptions default_options() {
  TestOptions options;
  options.simulate = true;
  options.rate = 0;
  options.node_count = 2;
  return options;
}

/// Returns the command line that reproduces this schedule.
std::string schedule_command(const ExploredTest& test, const Schedule& schedule) {
  TestOptions defaults = default_options();
  defaults.time_limit_s = test.options.time_limit_s;  // this is the window
  const auto window_ms = std::lround(1000 * test.options.time_limit_s);
  return fmt::format("{} explore{} --window {} --long-fault {} --script {} --schedule {}{}",
                     shell_quote(invocation_name()), changed_options(test.options, defaults),
                     window_ms, test.long_fault / 1ms,
                     shell_quote(to_string(test.options, test.script)), to_string(schedule),
                     format_node_arguments(test.options.node_arguments));
}

/// "1 schedule", "2 schedules"
std::string pluralize(std::uint64_t number, const std::string& noun) {
  return fmt::format("{} {}{}", number, noun, number == 1 ? "" : "s");
}

std::string describe(const LevelCounts& level, std::size_t deviations) {
  return fmt::format(
      "deviations {}  {} of {} schedules run; {} ended in a known state, {} were inconclusive",
      deviations, level.run, level.total, level.pruned, level.inconclusive);
}

void print(const ExploredTest& test, const Exploration& found) {
  std::cout << "script      " << to_string(test.options, test.script) << '\n';
  for (std::size_t i = 0; i < found.levels.size(); ++i)
    std::cout << describe(found.levels[i], i) << '\n';
  print_notes(option_notes(test.options));
  print_notes(found.notes);
  const std::string all = pluralize(found.schedules, "schedule");
  const std::uint64_t inconclusive = found.inconclusive();
  if (found.failure)
    std::cout << fmt::format("fails       a schedule with {}, after {}: {}\nagain       {}",
                             pluralize(found.failure->schedule.size(), "deviation"), all,
                             found.failure->anomalies,
                             schedule_command(test, found.failure->schedule))
              << std::endl;
  else if (found.interrupted)
    std::cout << "interrupted " << all << " pass so far\n";
  else if (found.levels[0].inconclusive > 0)
    std::cout
        << "unknown     some type of operation never succeeded, even in the regular schedule\n";
  else if (!found.is_conclusive())
    std::cout << fmt::format("unknown     {} of {} were inconclusive\n", inconclusive, all);
  else if (inconclusive > 0)
    std::cout << fmt::format("passes      {} of {}; the others were inconclusive\n",
                             found.schedules - inconclusive, all);
  else
    std::cout << "passes      all " << all << '\n';
}

/// Runs the schedule, prints what happens in it, and saves its files in the store.
int run_in_store(const ExploredTest& test, const Schedule& schedule,
                 const std::string& store_root) {
  Store store(store_root, workload_name(test.options));
  SavedTest saved(store, store.directory(), schedule_command(test, schedule));
  RunTrace trace;
  saved.run(test.options, {.driver = make_driver(test, schedule, trace)});
  saved.write_results({{"schedule", trace.deviations}});
  std::cout << "schedule    " << to_string(schedule) << '\n';
  for (const std::string& sentence : trace.deviations) std::cout << "  - " << sentence << '\n';
  std::cout << format_summary(saved.trial());
  saved.show(/*shrinks=*/false);
  return print_failures(store) ? exit_failure : exit_status_of(saved.trial().results.verdict);
}

/// Calls run_in_store() in a separate process, because a node may crash or never return from a
/// handler.
int show_schedule(const ExploredTest& test, const Schedule& schedule,
                  const std::string& store_root) {
  const JobResult shown = run_job([&]() -> Json {
    try {
      run_schedule(test, schedule);
    } catch (const UsageError& error) {  // the run has no such choice points
      return error.what();
    }
    return run_in_store(test, schedule, store_root);
  });
  if (shown.value.is_string()) throw UsageError(shown.value.get<std::string>());
  if (shown.error.empty()) return shown.value;
  std::cout << "fails       " << shown.error << "\nagain       " << schedule_command(test, schedule)
            << '\n';
  return exit_invalid;
}

/// Explores the test, and shows the smallest failure. Returns the exit status.
int run_exploration(const ExploredTest& test, ExploreOptions options,
                    const std::string& store_root) {
  ProgressLine progress;
  const auto show_progress = [&](const Exploration& now) {
    progress.show(fmt::format("{}: {}", workload_name(test.options),
                              describe(now.levels.back(), now.levels.size() - 1)));
  };
  const Exploration found = explore(test, options, show_progress);
  progress.clear();
  print(test, found);
  if (found.interrupted) return exit_interrupted;
  if (!found.failure) return found.is_conclusive() ? exit_valid : exit_unknown;
  options.max_events = 20'000'000;  // for each attempt to remove operations
  const FailingTest smallest =
      with_fewer_operations({test, *found.failure}, options, show_progress);
  progress.clear();
  show_schedule(smallest.test, smallest.failure.schedule, store_root);
  return exit_invalid;
}

}  // namespace

int explore_command(const Arguments& args) {
  TestOptions options = default_options();
  options.workload = "";  // required
  ExploreOptions limits = {.processes = processor_count()};
  double window_ms = 5000, long_fault_ms = 1000;
  std::uint64_t operations = 3;
  std::string script, schedule, store_root = "store";
  const std::vector<Flag> shared =
      test_flags(options, {"workload", "bin", "node-count", "concurrency", "topology",
                           "crash-tolerance", "strict", "consistency-models"});
  const std::vector<Flag> own = {
      {.name = "nemesis",
       .variable = &options.faults,
       .help = "faults that schedules may contain, comma-separated",
       .choices = explorable_faults()},
      {"seed", &options.seed, "seed for the script and the nodes", 0, 0x1p64},
      {"operations", &operations, "number of operations to generate", 1, 1000},
      {"script", &script, "run these operations instead: 'n0 broadcast 1; wait 5000; n1 read'"},
      {"deviations", &limits.deviations, "maximum number of deviations per schedule"},
      {"window", &window_ms, "period in which deviations may occur, in ms", 1, 1e6},
      {"long-fault", &long_fault_ms, "duration of each fault, in ms", 1, 1e6},
      {"schedule", &schedule, "run and show only this schedule: 12:lost,31:killed, or regular"},
      store_flag(store_root)};
  const auto given = args.parse(concat({shared, own}));

  require(given.contains("workload"), "--workload is missing");
  require(!given.contains("script") || !given.contains("operations"),
          "--script and --operations exclude each other");
  require(options.node_count > 1 || !contains(options.faults, "partition"),
          "--nemesis partition cannot take effect with a single node");
  check_ineffective_flags(options, given);
  options.time_limit_s = window_ms / 1000;
  options.node_arguments = args.node_args;
  validate(options);
  const ExploredTest test = {
      options,
      script.empty() ? generate_script(options, operations) : parse_script(options, script),
      glomers::from_ms(long_fault_ms)};
  Time waits{0};
  for (const ScriptedOperation& operation : test.script) waits += operation.wait;
  require(waits < options.time_limit(),
          "the script's last operation would run without faults. Choose a longer --window");

  catch_interrupts();
  if (schedule.empty()) return run_exploration(test, limits, store_root);
  return show_schedule(test, parse_schedule(schedule), store_root);
}

}  // namespace eddy

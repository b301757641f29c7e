#include <fmt/format.h>

#include <cmath>
#include <iostream>
#include <stdexcept>

#include "tests/eddy/cli/commands.hpp"
#include "tests/eddy/cli/saved_test.hpp"
#include "tests/eddy/cluster/os.hpp"
#include "tests/eddy/report/progress_line.hpp"
#include "tests/eddy/report/summary.hpp"
#include "tests/eddy/search/explore/drawn_script.hpp"
#include "tests/eddy/search/explore/explorer.hpp"
#include "tests/eddy/search/process_pool.hpp"

namespace eddy {
namespace {

/// Limit for removing operations, in events.
constexpr std::uint64_t max_shrinking_events = 20'000'000;

/// An explored test before any option is set.
TestOptions default_options() {
  TestOptions options;
  options.simulate = true;
  options.rate = 0;
  options.node_count = 2;
  return options;
}

struct ExploreArguments {
  TestOptions test = default_options();
  ExploreOptions explore;
  double window_ms = 5000;
  double long_fault_ms = 1000;
  std::uint64_t operations = 3;
  std::string script;
  std::string schedule;
  std::string store = "store";
};

/// The command that runs this schedule of the test again.
std::string schedule_command(const ExploredTest& test, const Schedule& schedule) {
  TestOptions defaults = default_options();
  defaults.time_limit_s = test.options.time_limit_s;  // this is the window
  const auto window_ms = std::lround(1000 * test.options.time_limit_s);
  return fmt::format("{} explore{} --window {} --long-fault {} --script {} --schedule {}{}",
                     shell_word(invocation_name()), changed_options(test.options, defaults),
                     window_ms, test.long_fault / 1ms,
                     shell_word(to_string(test.options, test.script)), to_string(schedule),
                     node_arguments(test.options));
}

/// "1 schedule", "2 schedules"
std::string counted(std::uint64_t number, const std::string& noun) {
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
  for (const std::string& note : test.options.remarks) std::cout << "note        " << note << '\n';
  for (const std::string& note : found.notes) std::cout << "note        " << note << '\n';
  const std::string all = counted(found.schedules, "schedule");
  std::uint64_t inconclusive = 0;
  for (const LevelCounts& level : found.levels) inconclusive += level.inconclusive;
  if (found.failure)
    std::cout << fmt::format("fails       a schedule with {}, after {}: {}\nagain       {}",
                             counted(found.failure->schedule.size(), "deviation"), all,
                             found.failure->anomalies,
                             schedule_command(test, found.failure->schedule))
              << std::endl;
  else if (found.interrupted)
    std::cout << "interrupted " << all << " pass so far\n";
  else if (found.levels[0].inconclusive > 0)
    std::cout << "unknown     no operation of some kind succeeded, even in the regular schedule\n";
  else if (inconclusive > 0)
    std::cout << fmt::format(
        "passes      {} of {}; in the others, faults left too little to judge\n",
        found.schedules - inconclusive, all);
  else
    std::cout << "passes      all " << all << '\n';
}

/// Runs the schedule, prints what happens in it, and leaves its files in the store.
int run_in_store(const ExploredTest& test, const Schedule& schedule,
                 const std::string& store_root) {
  Store store(store_root, workload_name(test.options));
  SavedTest saved(store, store.directory(), schedule_command(test, schedule));
  RunTrace trace;
  saved.run(test.options, {.director = make_director(test, schedule, trace)});
  saved.record_schedule(trace.deviations);
  std::cout << "schedule    " << to_string(schedule) << '\n';
  for (const std::string& sentence : trace.deviations) std::cout << "  - " << sentence << '\n';
  std::cout << summary(saved.trial());
  saved.show(/*shrinks=*/false);
  return print_failures(store) ? exit_failure : exit_status_of(saved.trial().results.verdict);
}

/// The same in a separate process, because a node may crash or never return from a handler.
int show_schedule(const ExploredTest& test, const Schedule& schedule,
                  const std::string& store_root) {
  const JobResult shown = run_job([&]() -> Json {
    try {
      run_schedule(test, schedule);
    } catch (const std::invalid_argument& error) {  // the run has no such choice points
      return error.what();
    }
    return run_in_store(test, schedule, store_root);
  });
  if (shown.value.is_string()) throw std::invalid_argument(shown.value.get<std::string>());
  if (shown.error.empty()) return shown.value;
  std::cout << "fails       " << shown.error << "\nagain       " << schedule_command(test, schedule)
            << '\n';
  return exit_invalid;
}

int run(const ExploreArguments& arguments) {
  validate(arguments.test);
  const ExploredTest test = {arguments.test,
                             arguments.script.empty()
                                 ? drawn_script(arguments.test, arguments.operations)
                                 : parse_script(arguments.test, arguments.script),
                             glomers::from_ms(arguments.long_fault_ms)};
  Time waits{0};
  for (const ScriptedOperation& operation : test.script) waits += operation.wait;
  require(waits < test.options.time_limit(),
          fmt::format("the script waits for {} ms, so its last operation would run without faults. "
                      "Choose a longer --window",
                      waits / 1ms));
  catch_interrupts();
  if (!arguments.schedule.empty())
    return show_schedule(test, parse_schedule(arguments.schedule), arguments.store);
  ExploreOptions options = arguments.explore;
  options.processes = processor_count();
  ProgressLine progress;
  const auto show_progress = [&](const Exploration& now) {
    progress.show(fmt::format("{}: {}", workload_name(test.options),
                              describe(now.levels.back(), now.levels.size() - 1)));
  };
  const Exploration found = explore(test, options, show_progress);
  progress.clear();
  print(test, found);
  if (!found.failure)
    return found.interrupted                  ? exit_interrupted
           : found.levels[0].inconclusive > 0 ? exit_unknown
                                              : exit_valid;
  options.max_events = max_shrinking_events;
  const FailingTest smallest =
      with_fewer_operations({test, *found.failure}, options, show_progress);
  progress.clear();
  show_schedule(smallest.test, smallest.failure.schedule, arguments.store);
  return exit_invalid;
}

}  // namespace

int explore_command(const Arguments& line) {
  ExploreArguments arguments;
  arguments.test.workload = "";  // it is required
  std::vector<Flag> options = test_flags(
      arguments.test, {"workload", "bin", "node-count", "concurrency", "topology", "seed",
                       "nemesis", "crash-tolerance", "strict", "consistency-models"});
  for (Flag& flag : options) {
    if (flag.name == "seed") flag.help = "seed for all random choices";
    if (flag.name != "nemesis") continue;
    flag.help = "faults that schedules may contain, comma-separated";
    flag.choices = explorable_faults();
  }
  const std::vector<Flag> own = {
      {"operations", &arguments.operations,
       "how many operations to run; the first two are conflicting writes", 1, 1000},
      {"script", &arguments.script,
       "run these operations instead: 'n0 broadcast 1; wait 5000; n1 read'"},
      {"deviations", &arguments.explore.deviations,
       "how often a schedule may deviate from the regular one"},
      {"window", &arguments.window_ms, "for how long schedules may deviate, in ms of virtual time",
       1, 1e6},
      {"long-fault", &arguments.long_fault_ms,
       "how long a node is cut off, deaf, mute, paused or dead, in ms", 1, 1e6},
      {"schedule", &arguments.schedule,
       "run only this schedule, and show it: 12:lost,31:killed, or regular"},
      store_flag(arguments.store)};
  options.insert(options.end(), own.begin(), own.end());
  const std::set<std::string> given = line.parse(options);
  require(given.contains("workload"), "--workload is missing");
  require(!given.contains("script") || !given.contains("operations"),
          "--script and --operations exclude each other");
  const Words impossible = impossible_faults(arguments.test);
  require(impossible.empty(), fmt::format("--nemesis {} cannot take effect with a single node",
                                          joined(impossible, ",")));
  check_given(arguments.test, given);
  arguments.test.time_limit_s = arguments.window_ms / 1000;
  arguments.test.node_arguments = line.for_node;
  return run(arguments);
}

}  // namespace eddy

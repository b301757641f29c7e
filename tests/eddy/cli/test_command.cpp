// The commands `eddy test` and `eddy fuzz`.

#include <fmt/format.h>

#include <csignal>
#include <fstream>
#include <iostream>
#include <random>

#include "tests/eddy/cli/commands.hpp"
#include "tests/eddy/cli/saved_test.hpp"
#include "tests/eddy/cluster/os.hpp"
#include "tests/eddy/report/progress_line.hpp"
#include "tests/eddy/report/summary.hpp"
#include "tests/eddy/search/process_pool.hpp"
#include "tests/eddy/search/seeds.hpp"

namespace eddy {
namespace {

/// The options that both commands have in addition to those of the test itself.
struct RunOptions {
  std::string store = "store";
  bool no_shrink = false;
  int jobs = static_cast<int>(processor_count());

  std::vector<Flag> flags() {
    return {{"jobs", &jobs, "number of seeds to run in parallel", 1, 10'000},
            {"no-shrink", &no_shrink, "do not shrink a failing test"},
            store_flag(store)};
  }
};

/// Prints messages to standard error, with times relative to the first message.
Network::Observer network_log(bool logs_sent, bool logs_received) {
  return [=, first = std::optional<Time>()](const NetworkEvent& event) mutable {
    first = first.value_or(event.time);
    const bool sent = event.kind == NetworkEvent::Kind::sent;
    if (sent ? !logs_sent : !logs_received) return;
    const char* what = sent ? "send" : event.kind == NetworkEvent::Kind::lost ? "lost" : "recv";
    std::cerr << fmt::format("{:12.3f} ms {} #{} {}\n", glomers::to_ms(event.time - *first), what,
                             event.message_id, dump_json(event.message));
  };
}

void run_in_store(const TestOptions& test, SavedTest& saved, Store& store) {
  ProgressLine progress;
  Hooks hooks;
  hooks.node_log = {store.node_logs(), test.log_stderr};
  hooks.on_progress = [&](const std::string& line) { progress.show(line); };
  if (test.log_net_send || test.log_net_recv)
    hooks.on_network_event = network_log(test.log_net_send, test.log_net_recv);
  try {
    saved.run(test, hooks);
  } catch (const Interrupted&) {
    progress.clear();
    if (!print_failures(store))
      std::cout << "the partial results are in " << store.directory().string() << std::endl;
    throw;
  }
}

/// Runs a test, saves it in the store, and prints its results. Returns the exit status.
int run_once(const TestOptions& test, const RunOptions& options) {
  Store store(options.store, workload_name(test));
  SavedTest saved(store, store.directory(), command_line(test));
  const auto report = [&](bool shrinks) {
    const Results& results = saved.trial().results;
    std::cout << format_summary(saved.trial()) << std::flush;
    saved.show(shrinks);
    if (print_failures(store) || !results.error.empty()) return exit_failure;
    return exit_status_of(results.verdict);
  };
  const auto run = [&] {
    run_in_store(test, saved, store);
    return report(!options.no_shrink);
  };
  if (!test.simulate) return run();

  // Use a separate process, because a simulated node may crash or never return from a handler.
  const JobResult job = run_job(run);
  if (job.error.empty()) return job.value;
  saved.record_error(test, job.error);
  return report(/*shrinks=*/false);
}

/// Reruns a seed that failed in a search, to save it and explain the failure.
int show_failed_seed(const TestOptions& test, const std::string& cause, const RunOptions& options) {
  std::cout << "\nseed " << test.seed << ":" << std::endl;
  if (run_once(test, options) == exit_valid)
    print_notes(
        {"this seed failed before, so the run depends on something besides the seed: " + cause});
  return exit_invalid;
}

/// Runs the test with many seeds, and shows the first one that fails.
int run_sweep(TestOptions test, SeedLimits limits, const RunOptions& options) {
  constexpr std::size_t max_listed_failures = 20;
  require(test.seed + limits.seeds > test.seed, "--seed is too high for this many --seeds");
  require(!test.log_net_send && !test.log_net_recv && !test.log_stderr,
          "the --log-... options cannot be combined with --seeds");
  limits.processes = static_cast<unsigned>(options.jobs);
  ProgressLine progress;
  const SeedResults results = sweep(test, limits, [&](const SeedResults& now) {
    if (!now.slow_test.empty()) return progress.show(now.slow_test);
    progress.show(fmt::format("{}: {}/{} seeds, {} failed", workload_name(test), now.done(),
                              limits.seeds, now.failed.size()));
  });
  progress.clear();

  std::cout << fmt::format("{}{} seeds passed, {} failed\n",
                           results.interrupted ? "interrupted: " : "", results.passed,
                           results.failed.size());
  if (const auto& seeds = results.inconclusive; !seeds.empty())
    std::cout << fmt::format("{} were inconclusive: too few operations succeeded (seeds: {})\n",
                             seeds.size(), abbreviate(join(seeds, ", ")));
  print_notes(option_notes(test));
  print_notes(results.notes);
  for (const auto& [kind, note] : results.strict_only) print_notes({note});
  std::size_t listed = 0;
  for (const auto& [seed, cause] : results.failed)
    if (++listed <= max_listed_failures)
      std::cout << "failed      seed " << seed << ": " << cause << '\n';

  if (results.interrupted) return exit_interrupted;
  if (results.failed.empty()) return exit_valid;
  test.seed = results.failed.begin()->first;
  return show_failed_seed(test, results.failed.begin()->second, options);
}

/// Appends the non-blank lines of a file to `names`.
void read_node_names(const std::string& file, Strings& names) {
  std::ifstream lines(file);
  require(lines.is_open(), "--nodes-file cannot be read");
  for (std::string line; std::getline(lines, line);)
    if (const std::string name = trim(line); !name.empty()) names.push_back(name);
}

/// Replaces the word "default" with the default faults, and sorts the list as --help does.
Strings expand_faults(const Strings& given) {
  Strings faults = fault_names();
  std::erase_if(faults, [&](const std::string& fault) {
    return !contains(given, fault) &&
           !(contains(given, "default") && contains(default_fuzz_faults(), fault));
  });
  return faults;
}

/// Returns the model that the node declares, or else the workload's default.
Strings default_fuzz_models(const TestOptions& test) {
  const auto declared = declared_guarantees(test);
  if (declared && !declared->consistency_model.empty()) return {declared->consistency_model};
  return {find_workload(test.workload).default_model};
}

void print_coverage(const Coverage& coverage) {
  std::cout << fmt::format(
      "covered     {:.0f} s of load on {} nodes: {} operations ({} succeeded), {} messages\n",
      coverage.load_s, join(coverage.node_counts, ", "), coverage.operations,
      coverage.ok_operations, coverage.messages);
  Strings counts, untried;
  for (const std::string& fault : fault_names()) {
    if (coverage.faults.contains(fault))
      counts.push_back(fmt::format("{} {}", coverage.faults.at(fault), fault));
    else
      untried.push_back(fault);
  }
  if (!counts.empty()) std::cout << "faults      " << join(counts, ", ") << '\n';
  if (!untried.empty()) std::cout << "not tried   " << join(untried, ", ") << '\n';
}

int run_fuzz(const FuzzOptions& tests, SeedLimits limits, const RunOptions& options) {
  const TestOptions& base = tests.base;
  limits.processes = static_cast<unsigned>(options.jobs);
  ProgressLine progress;
  const SeedResults results = fuzz(tests, limits, [&](const SeedResults& now) {
    if (!now.slow_test.empty()) return progress.show(now.slow_test);
    progress.show(fmt::format("{}: {} tests passed, {} operations", workload_name(base), now.passed,
                              now.coverage.operations));
  });
  progress.clear();

  std::cout << fmt::format("tests       {} passed, {} inconclusive, {} failed, from seed {} on{}\n",
                           results.passed, results.inconclusive.size(), results.failed.size(),
                           base.seed, results.interrupted ? " (interrupted)" : "");
  if (results.failed.empty() && results.passed > 0) {
    print_coverage(results.coverage);
    if (find_workload(base.workload).has_transactions)
      std::cout << "checked     " << join(base.consistency_models, ", ") << '\n';
    print_notes(option_notes(base));
    print_notes(results.notes);
  }

  if (results.interrupted) return exit_interrupted;
  if (!results.failed.empty()) {
    const auto& [seed, cause] = *results.failed.begin();
    return show_failed_seed(draw_fuzz_test(tests, seed), cause, options);
  }
  if (is_conclusive(results.passed, results.inconclusive.size())) return exit_valid;
  std::cout << "verdict     unknown: too many tests were inconclusive. Choose fewer faults with "
               "--nemesis\n";
  return exit_unknown;
}

}  // namespace

int test_command(const Arguments& args) {
  TestOptions test;
  RunOptions options;
  SeedLimits limits;
  std::string nodes_file;
  int test_count = 1;
  const std::vector<Flag> own = {
      {.name = "node",
       .variable = &test.node_names,
       .help = "name of a node; may be repeated",
       .letter = 'n'},
      {"nodes-file", &nodes_file, "file with one node name per line"},
      {"test-count", &test_count, "number of runs; stops at the first that does not pass", 1},
      {"seeds", &limits.seeds, "number of seeds to simulate; stops at the first failure", 1},
      {"keep-going", &limits.keep_going, "run all --seeds, even if one fails"}};
  // Command lines for Maelstrom may contain Jepsen's options for remote machines and logging.
  std::string text;
  bool is_set = false;
  const std::vector<Flag> ignored = {{"username", &text, ""},
                                     {"password", &text, ""},
                                     {"ssh-private-key", &text, ""},
                                     {"no-ssh", &is_set, ""},
                                     {"logging-json", &is_set, ""},
                                     {"leave-db-running", &is_set, ""},
                                     {"strict-host-key-checking", &is_set, ""}};
  const auto given = args.parse(concat({test_flags(test), own, options.flags(), ignored}));

  if (!given.contains("seed")) test.seed = std::random_device()() % 1'000'000;
  if (!nodes_file.empty()) read_node_names(nodes_file, test.node_names);
  if (given.contains("node-count")) test.node_names.clear();  // as in Maelstrom
  if (!test.node_names.empty()) test.node_count = static_cast<int>(test.node_names.size());
  test.node_arguments = args.node_args;
  for (const Flag& flag : ignored)
    if (given.contains(flag.name))
      test.notes.push_back(fmt::format("--{} does nothing here: it is for Jepsen", flag.name));

  const bool has_seeds = given.contains("seeds");
  require(!has_seeds || test.simulate, "--seeds needs --simulate");
  require(!has_seeds || !given.contains("test-count"),
          "--seeds and --test-count exclude each other");
  require(has_seeds || !limits.keep_going, "--keep-going needs --seeds");
  require(has_seeds || !given.contains("jobs"), "--jobs needs --seeds");
  validate(test);
  check_ineffective_flags(test, given);

  catch_interrupts();
  if (limits.seeds > 1) return run_sweep(test, limits, options);
  std::signal(SIGXFSZ, SIG_IGN);  // treat a file that grows too large like a full disk
  int status = exit_valid;
  for (int i = 0; i < test_count && status == exit_valid; ++i, ++test.seed)
    status = run_once(test, options);
  return status;
}

int fuzz_command(const Arguments& args) {
  FuzzOptions tests;
  TestOptions& test = tests.base;
  test.workload = "";  // required
  test.faults = {"default"};
  test.consistency_models.clear();
  RunOptions options;
  SeedLimits limits = {.seeds = 0, .time_s = 60};
  int node_count = 0;
  Strings faults = fault_names();
  faults.insert(faults.begin(), "default");
  std::vector<Flag> shared =
      test_flags(test, {"workload", "bin", "crash-tolerance", "consistency-models"});
  shared.back().help =
      "models that transactions must satisfy, comma-separated (default: what the node declares, or "
      "else read-committed for txn-rw-register and strict-serializable for txn-list-append)";
  const std::vector<Flag> own = {
      {.name = "nemesis",
       .variable = &test.faults,
       .help = fmt::format(
           "faults that the node should survive, comma-separated. `default` means {}. Values",
           join(default_fuzz_faults(), ", ")),
       .choices = faults},
      {"time", &limits.time_s, "stop after this many seconds; --seeds disables the default", 0.001},
      {"seeds", &limits.seeds, "stop after this many tests", 1},
      {"seed", &test.seed, "seed of the first test (default: random)", 0, 0x1p63},
      {"node-count", &node_count, "number of nodes (default: 2 to 5)", 1, 10'000}};
  const auto given = args.parse(concat({shared, own, options.flags()}));

  require(given.contains("workload"), "--workload is missing");
  if (!given.contains("seed")) test.seed = std::random_device()() % 1'000'000'000;
  if (given.contains("seeds") && !given.contains("time")) limits.time_s = 0;
  if (!given.contains("seeds")) limits.seeds = UINT32_MAX;
  if (node_count > 0) tests.node_count = test.node_count = node_count;
  test.simulate = test.strict = true;
  test.node_arguments = args.node_args;
  const Strings named = std::exchange(test.faults, expand_faults(test.faults));
  if (node_count == 1)
    for (const std::string& fault : faults_with(FaultKind::between_nodes, test.faults)) {
      require(!contains(named, fault), "--nemesis " + fault + " needs at least two nodes");
      std::erase(test.faults, fault);
    }
  if (test.consistency_models.empty()) test.consistency_models = default_fuzz_models(test);
  require(!test.crash_tolerance || !faults_with(FaultKind::kills, test.faults).empty(),
          "--crash-tolerance needs a fault that kills nodes, as in --nemesis default,kill");
  validate(test);
  check_ineffective_flags(test, given);

  catch_interrupts();
  return run_fuzz(tests, limits, options);
}

}  // namespace eddy

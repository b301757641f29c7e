#include <fmt/format.h>

#include <csignal>
#include <fstream>
#include <iostream>
#include <random>

#include "tests/eddy/check/text.hpp"
#include "tests/eddy/cli/commands.hpp"
#include "tests/eddy/cli/saved_test.hpp"
#include "tests/eddy/report/progress_line.hpp"
#include "tests/eddy/report/summary.hpp"
#include "tests/eddy/search/process_pool.hpp"
#include "tests/eddy/search/sweep.hpp"

namespace eddy {
namespace {

struct TestArguments {
  TestOptions test;
  std::string nodes_file;
  std::string store = "store";
  int test_count = 1;
  SweepOptions sweep;
  int jobs = 0;
  bool no_shrink = false;
  std::string ignored_value;
  bool ignored_flag = false;
};

/// Jepsen's options for remote machines and its log, and whether they have a value. Commands for
/// the real Maelstrom may contain them.
constexpr std::pair<const char*, bool> jepsen_options[] = {
    {"username", true},        {"password", true},
    {"ssh-private-key", true}, {"strict-host-key-checking", false},
    {"no-ssh", false},         {"leave-db-running", false},
    {"logging-json", false}};

std::vector<Flag> options_of(TestArguments& arguments) {
  std::vector<Flag> options = test_flags(arguments.test);
  const std::vector<Flag> own = {
      {.name = "node",
       .variable = &arguments.test.node_names,
       .help = "name of a node; repeat it for each",
       .letter = 'n'},
      {"nodes-file", &arguments.nodes_file, "file with the nodes' names, one per line"},
      store_flag(arguments.store),
      {"test-count", &arguments.test_count,
       "run the test this many times, or until one is not valid", 1},
      {"seeds", &arguments.sweep.seeds, "simulate this many seeds on all cores, or until one fails",
       1},
      jobs_flag(arguments.jobs),
      {"keep-going", &arguments.sweep.keep_going, "run all --seeds, even if one fails"},
      {"no-shrink", &arguments.no_shrink, "do not look for a smaller test if this one fails"}};
  options.insert(options.end(), own.begin(), own.end());
  for (const auto& [name, has_value] : jepsen_options)
    options.push_back(has_value ? Flag{name, &arguments.ignored_value, ""}
                                : Flag{name, &arguments.ignored_flag, ""});
  return options;
}

/// Completes and checks the arguments after parsing.
void finish(TestArguments& arguments, const std::set<std::string>& given, const Words& for_node) {
  TestOptions& test = arguments.test;
  if (!given.contains("seed")) test.seed = std::random_device()() % 1000000;
  std::ifstream lines(arguments.nodes_file);
  require(arguments.nodes_file.empty() || lines, "--nodes-file cannot be read");
  for (std::string line; std::getline(lines, line);)
    if (const std::string name = trimmed(line); !name.empty()) test.node_names.push_back(name);
  if (given.contains("node-count")) test.node_names.clear();  // as in Maelstrom
  if (!test.node_names.empty()) test.node_count = static_cast<int>(test.node_names.size());
  test.node_arguments = for_node;
  for (const auto& [name, has_value] : jepsen_options)
    if (given.contains(name))
      test.remarks.push_back(
          fmt::format("--{} does nothing here: it is about Jepsen's machines and log", name));
  require(!given.contains("seeds") || test.simulate, "--seeds needs --simulate");
  require(!given.contains("seeds") || !given.contains("test-count"),
          "--seeds and --test-count exclude each other");
  require(!arguments.sweep.keep_going || given.contains("seeds"), "--keep-going needs --seeds");
  require(!given.contains("jobs") || given.contains("seeds"), "--jobs needs --seeds");
  validate(test);
  check_given(test, given);
}

/// Shows messages on standard error. Times count from the first.
Network::Observer network_log(const TestOptions& options) {
  return [send = options.log_net_send, receive = options.log_net_recv,
          first = std::optional<Time>()](const NetworkEvent& event) mutable {
    first = first.value_or(event.time);
    const bool sent = event.kind == NetworkEvent::Kind::sent;
    if (sent ? !send : !receive) return;
    const char* what = sent ? "send" : event.kind == NetworkEvent::Kind::lost ? "lost" : "recv";
    std::cerr << fmt::format("{:12.3f} ms {} #{} {}\n", glomers::to_ms(event.time - *first), what,
                             event.message_id, json_text(event.message));
  };
}

void run_in_store(const TestOptions& options, SavedTest& saved, Store& store) {
  ProgressLine progress;
  Hooks hooks;
  hooks.node_log = {store.node_logs(), options.log_stderr};
  hooks.on_progress = [&](const std::string& line) { progress.show(line); };
  if (options.log_net_send || options.log_net_recv) hooks.on_network_event = network_log(options);
  try {
    saved.run(options, hooks);
  } catch (const Interrupted&) {
    progress.clear();
    if (!print_failures(store))
      std::cout << "what happened until now is in " << store.directory().string() << std::endl;
    throw;
  }
}

/// Prints the results and where the files are. Returns the exit status.
int report(SavedTest& saved, Store& store, bool shrinks) {
  const Results& results = saved.trial().results;
  std::cout << summary(saved.trial()) << std::flush;
  if (!results.explanations.empty()) {
    saved.show_failure(shrinks);
  } else {
    saved.show_report();
    std::cout << "again       " << command_line(saved.trial().options) << std::endl;
  }
  if (print_failures(store) || !results.error.empty()) return exit_failure;
  return exit_status_of(results.verdict);
}

int run_once(const TestArguments& arguments) {
  const TestOptions& test = arguments.test;
  Store store(arguments.store, workload_name(test));
  SavedTest saved(store, store.directory(), command_line(test));
  const auto run = [&] {
    run_in_store(test, saved, store);
    return report(saved, store, !arguments.no_shrink);
  };
  if (!test.simulate) return run();
  // In a separate process, because a simulated node may crash or never return from a handler.
  const JobResult job = run_job(run);
  if (job.error.empty()) return job.value;
  saved.record_error(test, job.error);
  return report(saved, store, false);
}

/// A line for each kind of failure: "failed      seed 24 and 3 more: lost: n1 never received value
/// 1".
void print(const std::map<std::uint64_t, SweepResult::Failure>& failed) {
  std::map<std::string, std::vector<std::uint64_t>> seeds;  // by kind
  for (const auto& [seed, failure] : failed) seeds[failure.kind].push_back(seed);
  for (const auto& [seed, failure] : failed) {
    const std::vector<std::uint64_t>& alike = seeds[failure.kind];
    if (seed != alike.front()) continue;
    std::cout << "failed      seed " << seed;
    if (alike.size() > 1) std::cout << " and " << alike.size() - 1 << " more";
    std::cout << ": " << failure.why << '\n';
  }
}

/// Runs the test with many seeds, and shows the first that fails.
int run_sweep(TestArguments arguments) {
  TestOptions& test = arguments.test;
  SweepOptions& options = arguments.sweep;
  require(test.seed + options.seeds > test.seed, "--seed is too high for so many --seeds");
  options.processes = process_count(arguments.jobs);
  SweepResult result;
  {
    ProgressLine progress;
    result = sweep(test, options, [&](const SweepResult& now) {
      progress.show(fmt::format("{}: {}/{} seeds, {} failed", workload_name(test), now.done(),
                                options.seeds, now.failed.size()));
    });
  }
  std::cout << fmt::format("{}{} seeds passed, {} failed\n",
                           result.interrupted ? "interrupted: " : "", result.passed,
                           result.failed.size());
  if (const std::size_t count = result.inconclusive.size(); count > 0)
    std::cout << fmt::format("{} were inconclusive: faults left too little to judge (seeds: {})\n",
                             count, abbreviate(joined(result.inconclusive, ", ")));
  for (const std::string& note : notes(test)) std::cout << "note        " << note << '\n';
  for (const std::string& note : result.notes) std::cout << "note        " << note << '\n';
  for (const auto& [kind, note] : result.strict_only) std::cout << "note        " << note << '\n';
  print(result.failed);
  if (result.interrupted) return exit_interrupted;
  if (result.failed.empty()) return exit_valid;
  test.seed = result.failed.begin()->first;
  show_failed_seed(test, arguments.store, !arguments.no_shrink);
  return exit_invalid;
}

}  // namespace

void show_failed_seed(const TestOptions& test, const std::string& store, bool shrinks) {
  TestArguments arguments;
  arguments.test = test;
  arguments.store = store;
  arguments.no_shrink = !shrinks;
  std::cout << "\nseed " << test.seed << ":" << std::endl;
  if (run_once(arguments) == exit_valid)
    std::cout
        << "note        it failed before: the program depends on something besides the seed\n";
}

int test_command(const Arguments& line) {
  TestArguments arguments;
  finish(arguments, line.parse(options_of(arguments)), line.for_node);
  TestOptions& test = arguments.test;
  catch_interrupts();
  if (arguments.sweep.seeds > 1) {
    require(!test.log_net_send && !test.log_net_recv && !test.log_stderr,
            "--log-... shows a single test, so it excludes --seeds");
    return run_sweep(arguments);
  }
  std::signal(SIGXFSZ, SIG_IGN);  // a file that grows too large is an error like a full disk
  int status = exit_valid;
  for (int i = 0; i < arguments.test_count && status == exit_valid; ++i, ++test.seed)
    status = run_once(arguments);
  return status;
}

}  // namespace eddy

// The commands `eddy test` and `eddy fuzz`.

#include <fmt/format.h>

#include <fstream>
#include <iostream>
#include <random>

#include "tests/eddy/cli/commands.hpp"
#include "tests/eddy/cluster/os.hpp"
#include "tests/eddy/report/terminal.hpp"
#include "tests/eddy/search/process_pool.hpp"
#include "tests/eddy/search/seeds.hpp"

namespace eddy {
namespace {

std::string coverage_lines(const SeedSearchResult& results, const Test& base) {
  std::string text = labeled_line("covered", "{:.0f} s of load, {} operations", results.load_s,
                                  results.operation_count);
  Strings counts;
  FaultKinds untried = all_faults();
  for (const auto& [fault, count] : results.faults) {
    counts.push_back(fmt::format("{} {}", count, fault_spec(fault).name));
    std::erase(untried, fault);
  }
  if (!counts.empty()) text += labeled_line("faults", join(counts, ", "));
  if (!untried.empty())
    text += labeled_line("not covered", "{} (never injected, or had no effect)",
                         join(fault_names(untried), ", "));
  return text + checked_line(base);
}

/// Lists the failures or the coverage of a sweep or of fuzzing, and its notes.
std::string format_seeds(const SeedSearchResult& results, const Test& base) {
  constexpr std::size_t max_listed_failures = 20;
  std::string text;
  if (results.failed.empty() && results.passed > 0) text += coverage_lines(results, base);
  std::size_t listed = 0;
  for (const auto& [seed, cause] : results.failed)
    if (++listed <= max_listed_failures) text += labeled_line("failed", "seed {}: {}", seed, cause);
  if (!results.inconclusive.empty())
    text += labeled_line("note", "too few operations succeeded in the inconclusive seeds: {}",
                         abbreviate(join(results.inconclusive, ", ")));
  text += note_lines(results.notes);
  if (!results.unfinished.empty())
    text += labeled_line("unfinished",
                         "seed {}: still running long after --time. To run one to its end, replace "
                         "--time with --seed {} --seeds 1",
                         join(results.unfinished, ", "), *results.unfinished.begin());
  else if (results.verdict == Verdict::unknown && !results.interrupted)
    text += labeled_line("verdict", "unknown: " + results.why_unknown);
  return text;
}

/// The faults that `eddy fuzz` uses by default. Nodes keep their memory in all of them.
const Strings default_fuzz_faults = {"partition", "one-way", "stall", "loss", "duplicate",
                                     "reorder",   "hold",    "slow",  "pause"};

struct TestArguments {
  TestOptions options;
  SaveOptions save;
  SeedLimits limits = {.processes = processor_count()};
  std::string nodes_file;        ///< only for `test`
  int test_count = 1;            ///< likewise
  Strings faults = {"default"};  ///< only for `fuzz`
  int node_count = 0;            ///< likewise
};

/// Adds the options that both commands have in addition to those of the test itself.
void add_common_options(CLI::App& app, TestArguments& arguments) {
  app.allow_extras();
  add_number(app, "--jobs", "N", arguments.limits.processes, "number of seeds to run in parallel",
             1, 10'000);
  add_switch(app, "--no-shrink", arguments.save.no_shrink, "do not shrink a failing test");
  add_store_option(app, arguments.save.store);
}

/// Runs a sweep or fuzzes, and shows the first seed that fails. Returns the exit status.
int run_seeds(const SeedTests& tests, const SeedLimits& limits, SaveOptions save) {
  SeedSearchResult results = search_seeds(tests, limits, ProgressLine().callback());
  std::cout << labeled_line("tests", "{} passed, {} inconclusive, {} failed (first seed: {}{})",
                            results.passed, results.inconclusive.size(), results.failed.size(),
                            tests.base.options.seed, results.interrupted ? "; interrupted" : "")
            << std::flush;
  if (exit_status_of(results) != exit_invalid) {
    std::cout << format_seeds(results, tests.base);
    return exit_status_of(results);
  }

  const std::uint64_t seed = results.failed.begin()->first;
  save.allowed_faults = tests.base.options.faults;
  // Running the test again records its messages, which may reveal the cause.
  save.before_verdict = [&](const TrialResult& result) {
    if (result.passed())
      results.notes["unrepeatable"] =
          "the seed passes now, so the program depends on something besides the seed";
    else if (result.status() == TrialResult::Status::failed)
      results.failed[seed] = result.why();
    std::cout << format_seeds(results, tests.base) << "\nseed " << seed << ":\n";
  };
  const bool is_unknown = run_and_show(tests.test_for_seed(seed), save) == exit_unknown;
  return is_unknown && results.failed.size() == 1 ? exit_unknown : exit_invalid;
}

/// Appends the non-blank lines of a file to `names`.
void read_node_names(const std::string& file, Strings& names) {
  std::ifstream lines(file);
  for (std::string line; std::getline(lines, line);)
    if (const std::string name = trim(line); !name.empty()) names.push_back(name);
  require_usage(lines.is_open() && !names.empty(), "--nodes-file cannot be read, or is empty");
}

/// Returns the named faults in the order of --help. The name "default" stands for those default
/// faults that can take effect with this many nodes.
FaultKinds expand_faults(const Strings& named, int node_count) {
  FaultKinds faults;
  for (const FaultKind fault : all_faults()) {
    const FaultSpec& spec = fault_spec(fault);
    const bool is_named = contains(named, spec.name);
    const bool is_default = contains(named, "default") && contains(default_fuzz_faults, spec.name);
    const bool is_possible = node_count != 1 || !spec.has(FaultSpec::between_nodes);
    if (is_named || (is_default && is_possible)) faults.push_back(fault);
  }
  return faults;
}

/// Command lines for Maelstrom may contain Jepsen's options for remote machines and logging.
const std::string jepsen_group = "Jepsen's options, which are accepted and ignored";

int run_test(const CLI::App& app, const std::shared_ptr<TestArguments>& arguments,
             const Strings& node_arguments) {
  TestOptions& options = arguments->options;
  const SeedLimits& limits = arguments->limits;
  if (!is_given(app, "--seed")) options.seed = std::random_device()() % 1'000'000;
  if (!arguments->nodes_file.empty()) read_node_names(arguments->nodes_file, options.node_names);
  if (is_given(app, "--node-count")) options.node_names.clear();  // as in Maelstrom
  if (!options.node_names.empty()) options.node_count = static_cast<int>(options.node_names.size());
  options.node_arguments = node_arguments;

  const bool is_sweep = limits.seeds > 1;
  require_usage(!is_sweep || options.simulate || options.lockstep,
                "--seeds needs --simulate or --lockstep");
  require_usage(limits.seeds - 1 <= UINT64_MAX - options.seed,
                "--seed is too high for this many --seeds");
  for (const CLI::Option* const option : app.get_options())
    note_unless(option->get_group() != jepsen_group, app, option->get_name(),
                "here: it is for Jepsen", options);
  for (const char* name : {"--keep-going", "--jobs"})
    note_unless(is_sweep, app, name, "with a single seed", options);
  for (const char* name : {"--log-stderr", "--log-net-send", "--log-net-recv"})
    note_unless(!is_sweep, app, name, "with --seeds until a seed fails", options);
  note_unless(!is_sweep, app, "--test-count", "with --seeds", options);
  const SeedTests tests = {finish_options(app, options)};

  catch_interrupts();
  if (is_sweep) return run_seeds(tests, limits, arguments->save);
  int status = exit_valid;
  for (int i = 0; i < arguments->test_count && status == exit_valid; ++i, ++options.seed)
    status = run_and_show(tests.test_for_seed(options.seed), arguments->save);
  return status;
}

int run_fuzz(const CLI::App& app, const std::shared_ptr<TestArguments>& arguments,
             const Strings& node_arguments) {
  TestOptions& options = arguments->options;
  SeedLimits& limits = arguments->limits;
  const int node_count = arguments->node_count;
  if (!is_given(app, "--seed")) options.seed = std::random_device()() % 1'000'000'000;
  if (is_given(app, "--seeds") && !is_given(app, "--time")) limits.time_s = 0;
  if (!is_given(app, "--seeds")) limits.seeds = UINT32_MAX;
  if (node_count > 0) options.node_count = node_count;
  options.simulate = options.strict = true;
  options.node_arguments = node_arguments;
  options.faults = expand_faults(arguments->faults, node_count);
  for (const char* name : {"--strict", "--targeted", "--p-loss", "--p-duplicate"})
    note_unless(false, app, name, "here: fuzz sets it for each test", options);
  if (!options.crash_tolerance && options.has_fault(FaultSpec::kills))
    options.crash_tolerance = CrashTolerance::durable;
  const Test base = finish_options(app, options);

  catch_interrupts();
  return run_seeds({base, SearchKind::fuzz, node_count, is_given(app, "--nemesis")}, limits,
                   arguments->save);
}

}  // namespace

RunCommand test_command(CLI::App& app) {
  const auto arguments = std::make_shared<TestArguments>();
  add_test_options(app, arguments->options);
  add_text(app, "--nodes-file", "FILE", arguments->nodes_file,
           "read the names of the nodes, one per line")
      ->group("Cluster options");
  add_number(app, "--test-count", "N", arguments->test_count,
             "run the test N times; stop at the first run that does not pass", 1);
  add_number(app, "--seeds", "N", arguments->limits.seeds,
             "number of seeds to simulate; stops at the first failure", 1);
  add_switch(app, "--keep-going", arguments->limits.keep_going,
             "run all --seeds, even if one fails");
  add_common_options(app, *arguments);
  for (const char* name : {"--username", "--password", "--ssh-private-key"})
    app.add_option(name)->type_name("TEXT")->group(jepsen_group);
  for (const char* name :
       {"--no-ssh", "--logging-json", "--leave-db-running", "--strict-host-key-checking"})
    app.add_flag(name)->group(jepsen_group);
  return std::bind_front(run_test, std::cref(app), arguments);
}

RunCommand fuzz_command(CLI::App& app) {
  const auto arguments = std::make_shared<TestArguments>();
  TestOptions& options = arguments->options;
  options.workload = "";  // required
  options.consistency_models.clear();
  arguments->limits.seeds = 0;
  arguments->limits.time_s = 60;
  add_test_options(app, options,
                   {"--workload", "--bin", "--simulate", "--lockstep", "--env", "--crash-tolerance",
                    "--quiescent", "--message-budget", "--consistency-models"});
  // These are hidden, and only get a note.
  for (const char* name : {"--strict", "--targeted"}) app.add_flag(name)->group("");
  for (const char* name : {"--p-loss", "--p-duplicate"}) app.add_option(name)->group("");
  Strings faults = fault_names();
  faults.insert(faults.begin(), "default");
  add_list(app, "--nemesis", "FAULT", arguments->faults,
           "faults to inject; `default` stands for " + join(default_fuzz_faults, ", "))
      ->check(CLI::IsMember(faults));
  add_number(app, "--time", "SECONDS", arguments->limits.time_s,
             "start no test after this time (no limit if only --seeds is given)", 0.001);
  add_number(app, "--seeds", "N", arguments->limits.seeds, "stop after this many tests", 1);
  add_number(app, "--seed", "N", options.seed, "seed of the first test (default: random)", 0,
             INT64_MAX);
  add_number(app, "--node-count", "N", arguments->node_count, "number of nodes (default: 2 to 5)",
             1, 10'000);
  add_common_options(app, *arguments);
  return std::bind_front(run_fuzz, std::cref(app), arguments);
}

}  // namespace eddy

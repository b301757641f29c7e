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
  if (base.spec->has_transactions)
    text += labeled_line("checked", join(base.options.consistency_models, ", "));
  return text;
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

/// The flags that both commands have in addition to those of the test itself.
std::vector<Flag> common_flags(SeedLimits& limits, SaveOptions& save) {
  return {{"jobs", "N", &limits.processes, "number of seeds to run in parallel", 1, 10'000},
          {"no-shrink", "", &save.no_shrink, "do not shrink a failing test"},
          store_flag(save.store)};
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
    require_usage(is_possible || !is_named, "--nemesis " + spec.name + " needs at least two nodes");
    if (is_possible && (is_named || is_default)) faults.push_back(fault);
  }
  return faults;
}

}  // namespace

int test_command(Arguments args) {
  TestOptions options;
  SaveOptions save;
  SeedLimits limits = {.processes = processor_count()};
  std::string nodes_file;
  int test_count = 1;
  std::vector<Flag> own = {
      {"node", "NAME", &options.node_names, "add a node with this name; -n for short"},
      {"nodes-file", "FILE", &nodes_file, "read the names of the nodes, one per line"},
      {"test-count", "N", &test_count,
       "run the test N times; stop at the first run that does not pass", 1},
      {"seeds", "N", &limits.seeds, "number of seeds to simulate; stops at the first failure", 1},
      {"keep-going", "", &limits.keep_going, "run all --seeds, even if one fails"}};
  // Command lines for Maelstrom may contain Jepsen's options for remote machines and logging.
  std::string text;
  bool is_set = false;
  std::vector<Flag> ignored;
  for (const char* name : {"username", "password", "ssh-private-key"})
    ignored.push_back({name, "TEXT", &text, ""});
  for (const char* name :
       {"no-ssh", "logging-json", "leave-db-running", "strict-host-key-checking"})
    ignored.push_back({name, "", &is_set, ""});
  std::vector<Flag> shared = test_flags(options);
  std::ranges::find(shared, "concurrency", &Flag::name)->heading = "Workload options";
  std::ranges::find(shared, "latency", &Flag::name)->heading = "Network and fault options";
  std::ranges::find(shared, "crash-tolerance", &Flag::name)->heading = "Checking options";
  std::ranges::find(shared, "log-stderr", &Flag::name)->heading = "Logging options";
  ignored.front().heading = "Jepsen's options, which are accepted and ignored";
  own.front().heading = "Other ways to name the nodes";
  std::ranges::find(own, "test-count", &Flag::name)->heading = "Repeating and saving tests";
  const auto given = args.parse({shared, own, common_flags(limits, save), ignored});

  if (!given.contains("seed")) options.seed = std::random_device()() % 1'000'000;
  if (!nodes_file.empty()) read_node_names(nodes_file, options.node_names);
  if (given.contains("node-count")) options.node_names.clear();  // as in Maelstrom
  if (!options.node_names.empty()) options.node_count = static_cast<int>(options.node_names.size());
  options.node_arguments = args.node_args;
  for (const Flag& flag : ignored)
    if (given.contains(flag.name))
      options.notes.push_back(fmt::format("--{} does nothing here: it is for Jepsen", flag.name));

  const bool has_seeds = given.contains("seeds");
  require_usage(!has_seeds || options.simulate || options.lockstep,
                "--seeds needs --simulate or --lockstep");
  require_usage(!has_seeds || !given.contains("test-count"),
                "--seeds cannot be combined with --test-count");
  require_usage(has_seeds || !limits.keep_going, "--keep-going needs --seeds");
  require_usage(has_seeds || !given.contains("jobs"), "--jobs needs --seeds");
  require_usage(limits.seeds - 1 <= UINT64_MAX - options.seed,
                "--seed is too high for this many --seeds");
  require_usage(
      limits.seeds == 1 || !(options.log_net_send || options.log_net_recv || options.log_stderr),
      "the --log-... options cannot be combined with --seeds");
  const SeedTests tests = {finish_options(options, given)};

  catch_interrupts();
  if (limits.seeds > 1) return run_seeds(tests, limits, save);
  int status = exit_valid;
  for (int i = 0; i < test_count && status == exit_valid; ++i, ++options.seed)
    status = run_and_show(tests.test_for_seed(options.seed), save);
  return status;
}

int fuzz_command(Arguments args) {
  TestOptions options;
  options.workload = "";  // required
  Strings named = {"default"};
  int node_count = 0;
  options.consistency_models.clear();
  SaveOptions save;
  SeedLimits limits = {.seeds = 0, .processes = processor_count(), .time_s = 60};
  Strings faults = fault_names();
  faults.insert(faults.begin(), "default");
  std::vector<Flag> shared =
      test_flags(options, {"workload", "bin", "simulate", "lockstep", "quiescent",
                           "crash-tolerance", "consistency-models"});
  shared.back().help +=
      " (default: read-committed for txn-rw-register and "
      "strict-serializable for txn-list-append)";
  Strings others = fault_names();
  for (const std::string& name : default_fuzz_faults) std::erase(others, name);
  const std::string nemesis_help =
      fmt::format("faults to inject (default: {}; this set is named `default`). Also available: {}",
                  join(default_fuzz_faults, ", "), join(others, ", "));
  const std::vector<Flag> own = {
      with_choices({"nemesis", "FAULT,...", &named, nemesis_help}, faults),
      {"time", "SECONDS", &limits.time_s,
       "start no test after this time (no limit if only --seeds is given)", 0.001},
      {"seeds", "N", &limits.seeds, "stop after this many tests", 1},
      {"seed", "N", &options.seed, "seed of the first test (default: random)", 0, 0x1p63},
      {"node-count", "N", &node_count, "number of nodes (default: 2 to 5)", 1, 10'000}};
  const auto given = args.parse({shared, own, common_flags(limits, save)});

  if (!given.contains("seed")) options.seed = std::random_device()() % 1'000'000'000;
  if (given.contains("seeds") && !given.contains("time")) limits.time_s = 0;
  if (!given.contains("seeds")) limits.seeds = UINT32_MAX;
  if (node_count > 0) options.node_count = node_count;
  options.simulate = options.strict = true;
  options.node_arguments = args.node_args;
  options.faults = expand_faults(named, node_count);
  if (!given.contains("consistency-models"))
    options.consistency_models = {find_workload(options.workload).default_model};

  catch_interrupts();
  return run_seeds(
      {finish_options(options, given), SearchKind::fuzz, node_count, given.contains("nemesis")},
      limits, save);
}

}  // namespace eddy

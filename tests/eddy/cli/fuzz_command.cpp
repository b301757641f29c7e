#include <fmt/format.h>

#include <iostream>
#include <random>

#include "tests/eddy/check/faults.hpp"
#include "tests/eddy/check/text.hpp"
#include "tests/eddy/cli/commands.hpp"
#include "tests/eddy/report/progress_line.hpp"
#include "tests/eddy/run/trial.hpp"
#include "tests/eddy/search/fuzz.hpp"
#include "tests/eddy/search/process_pool.hpp"

namespace eddy {
namespace {

struct FuzzArguments {
  FuzzOptions fuzz;
  std::string store = "store";
  bool no_shrink = false;
};

/// Replaces the word "default" with the default faults, and sorts the list as --help does.
Words expand_faults(const Words& given) {
  Words faults = fault_names();
  std::erase_if(faults, [&](const std::string& fault) {
    return !contains(given, fault) &&
           !(contains(given, "default") && contains(default_fuzz_faults(), fault));
  });
  return faults;
}

/// What the node declares. Otherwise, for registers, what the Gossip Glomers require.
Words default_models(const TestOptions& test) {
  const auto declared = declared_guarantees(test);
  if (declared && !declared->consistency_model.empty()) return {declared->consistency_model};
  return test.workload == "txn-rw-register" ? Words{"read-committed"}
                                            : TestOptions().consistency_models;
}

FuzzArguments parse_fuzz_arguments(const Arguments& line) {
  FuzzArguments arguments;
  FuzzOptions& fuzz = arguments.fuzz;
  TestOptions& test = fuzz.base;
  test.faults = {"default"};
  double time_s = 60;
  int node_count = 0, seeds = 0, jobs = 0;
  Words faults = fault_names();
  faults.insert(faults.begin(), "default");
  std::vector<Flag> options =
      test_flags(test, {"workload", "bin", "crash-tolerance", "consistency-models"});
  options[1].help =
      "the node's program; it gets the arguments after -- (default: this project's solution)";
  options[3].help =
      "what transactions must satisfy, comma-separated (default: what the node declares, or else "
      "read-committed for txn-rw-register and strict-serializable for txn-list-append)";
  test.consistency_models.clear();
  const std::vector<Flag> own = {
      {.name = "nemesis",
       .variable = &test.faults,
       .help = "the faults that the node survives, comma-separated; `default` stands for " +
               joined(default_fuzz_faults(), ", "),
       .choices = faults},
      {"time", &time_s, "stop after this many seconds; with --seeds, only if it is given", 0.001},
      {"seeds", &seeds, "stop after this many tests", 1},
      {"seed", &test.seed, "seed of the first test (default: a new one)", 0, 0x1p63},
      {"node-count", &node_count, "number of nodes (default: 2 to 5)", 1, 10'000},
      jobs_flag(jobs),
      {"no-shrink", &arguments.no_shrink, "do not look for a smaller test if one fails"},
      store_flag(arguments.store)};
  options.insert(options.end(), own.begin(), own.end());

  const std::set<std::string> given = line.parse(options);
  if (!given.contains("seed")) test.seed = std::random_device()() % 1'000'000'000;
  if (given.contains("time") || seeds == 0) fuzz.time_s = time_s;
  if (seeds > 0) fuzz.seeds = static_cast<std::uint64_t>(seeds);
  if (node_count > 0) fuzz.node_count = test.node_count = node_count;
  fuzz.processes = process_count(jobs);
  test.simulate = test.strict = true;
  test.node_arguments = line.for_node;
  const Words named = given.contains("nemesis") ? test.faults : Words();
  test.faults = expand_faults(test.faults);
  if (node_count == 1)
    for (const std::string& fault : faults_with(FaultKind::between_nodes, test.faults)) {
      require(!contains(named, fault), "--nemesis " + fault + " needs at least two nodes");
      std::erase(test.faults, fault);
    }
  if (test.consistency_models.empty()) test.consistency_models = default_models(test);
  validate(test);
  return arguments;
}

void print_coverage(const FuzzOptions& options, const FuzzResult& result) {
  const TestOptions& test = options.base;
  std::cout << fmt::format("tests       {} passed, {} inconclusive, {} failed, from seed {} on{}\n",
                           result.passed, result.inconclusive, result.failed_seed ? 1 : 0,
                           test.seed, result.interrupted ? " (interrupted)" : "");
  if (result.failed_seed || result.passed == 0) return;
  std::cout << fmt::format(
      "covered     {:.0f} s of load on {} nodes: {} operations ({} succeeded), {} messages\n",
      result.load_s, joined(result.node_counts, ", "), result.operations, result.ok_operations,
      result.messages);
  Words counts, untried;
  for (const std::string& fault : fault_names()) {
    const auto count = result.faults.find(fault);
    if (count == result.faults.end())
      untried.push_back(fault);
    else
      counts.push_back(fmt::format("{} {}", count->second, fault));
  }
  if (!counts.empty()) std::cout << "faults      " << joined(counts, ", ") << '\n';
  if (!untried.empty()) std::cout << "not tried   " << joined(untried, ", ") << '\n';
  if (workload_kind(test.workload).has_transactions)
    std::cout << "checked     " << joined(test.consistency_models, ", ") << '\n';
  for (const std::string& note : notes(test)) std::cout << "note        " << note << '\n';
  for (const std::string& note : result.notes) std::cout << "note        " << note << '\n';
}

}  // namespace

int fuzz_command(const Arguments& line) {
  const FuzzArguments arguments = parse_fuzz_arguments(line);
  const FuzzOptions& options = arguments.fuzz;
  catch_interrupts();
  ProgressLine progress;
  const FuzzResult result = fuzz(options, [&](const FuzzResult& now) {
    progress.show(fmt::format("{}: {} tests passed, {} operations", workload_name(options.base),
                              now.passed, now.operations));
  });
  progress.clear();
  print_coverage(options, result);
  if (result.interrupted) return exit_interrupted;
  if (result.failed_seed) {
    show_failed_seed(draw_fuzz_test(options, *result.failed_seed), arguments.store,
                     !arguments.no_shrink);
    return exit_invalid;
  }
  if (result.is_conclusive()) return exit_valid;
  std::cout << "verdict     unknown: in too many tests the faults left too little to judge. Choose "
               "fewer with --nemesis\n";
  return exit_unknown;
}

}  // namespace eddy

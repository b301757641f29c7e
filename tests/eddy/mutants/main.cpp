// eddy_mutants [--explore] [MUTANT...]: runs each mutant in its scenarios and prints how it was
// found. First the scenarios must pass without a mutant.

#include <algorithm>
#include <cstdlib>
#include <iomanip>
#include <iostream>
#include <limits>
#include <set>
#include <sstream>

#include "tests/eddy/check/history.hpp"
#include "tests/eddy/cli/options.hpp"
#include "tests/eddy/cluster/tests/test_linked_host.hpp"
#include "tests/eddy/examples/lin_kv/lin_kv.hpp"
#include "tests/eddy/mutants/catalogue.hpp"
#include "tests/eddy/run/tests/test_freshness.hpp"
#include "tests/eddy/search/explore/explorer.hpp"
#include "tests/eddy/search/process_pool.hpp"
#include "tests/eddy/search/seeds.hpp"
#include "tests/solutions.hpp"

namespace mutants {
namespace {

using eddy::Json;

/// A scenario, parsed: many seeds of a test, or, with a script, all its schedules.
struct Hunt {
  eddy::TestOptions test;
  std::uint64_t seeds = 10;
  double max_messages = std::numeric_limits<double>::infinity();  ///< per operation
  eddy::SearchKind kind = eddy::SearchKind::sweep;
  double max_bytes = std::numeric_limits<double>::infinity();
  std::string script;
  double long_fault_ms = 1000;
  std::size_t deviations = 1;
};

/// Makes the test run the mutated version of its program, by default the solution of its workload.
void choose_node(eddy::TestOptions& test) {
  test.quiescent = test.workload != "lin-kv";  // Raft has heartbeats
  if (test.workload == "echo") {
    test.bin = BUILD "/tests/eddy/mutants/mutant_echo";
    return;
  }
  glomers::Install install;
  if (test.workload == "lin-kv") {
    test.bin = BUILD "/tests/eddy/examples/lin_kv";
    install = glomers::install<glomers::LinKv>();
  } else {
    if (test.bin.empty())
      test.bin = std::filesystem::canonical(BUILD "/solutions/" + test.workload);
    install = glomers::solutions.at(std::filesystem::path(test.bin).filename());
  }
  test.make_stepped_host = [install](const eddy::SteppedHost::Options& options) {
    return std::make_unique<eddy::LinkedHost>(options, install);
  };
}

Hunt parse(const std::string& scenario) {
  Hunt hunt;
  hunt.test.lockstep = hunt.test.strict = true;
  hunt.test.rate = 0;
  std::istringstream words(scenario);
  for (std::string word; words >> word;) {
    const std::string name = word == "-w" ? "workload" : word.substr(2);
    words >> std::quoted(word, '\'');
    if (name == "seeds")
      hunt.seeds = std::stoul(word);
    else if (name == "fuzz") {
      hunt.kind = eddy::SearchKind::fuzz;
      hunt.seeds = std::stoul(word);
    } else if (name == "max-messages")
      hunt.max_messages = std::stod(word);
    else if (name == "max-bytes")
      hunt.max_bytes = std::stod(word);
    else if (name == "program")
      hunt.test.bin = BUILD "/" + word;
    else if (name == "script")
      hunt.script = word;
    else if (name == "long-fault")
      hunt.long_fault_ms = std::stod(word);
    else if (name == "deviations")
      hunt.deviations = std::stoul(word);
    else
      eddy::parse_test_options({"--" + name, word}, hunt.test);
  }
  choose_node(hunt.test);
  return hunt;
}

/// What is wrong in the first seed that fails; empty if none does.
std::string sweep(Hunt hunt) {
  for (hunt.test.seed = 1; hunt.test.seed <= hunt.seeds; ++hunt.test.seed) {
    const eddy::Trial trial = eddy::run_trial(
        eddy::SeedTests{eddy::resolve(hunt.test), hunt.kind}.test_for_seed(hunt.test.seed).options);
    const eddy::TrialResult& results = trial.result;
    std::set<std::string> anomalies = results.anomalies();
    anomalies.merge(eddy::staleness_in(trial));
    if (trial.traffic.messages_per_operation() > hunt.max_messages) anomalies.insert("messages");
    if (trial.traffic.bytes_per_operation() > hunt.max_bytes) anomalies.insert("bytes");
    if (anomalies.empty() || results.status() == eddy::TrialResult::Status::inconclusive) continue;
    return "seed " + std::to_string(hunt.test.seed) + ": " + eddy::join(anomalies, ", ");
  }
  return "";
}

/// The same for all schedules.
std::string explore(const Hunt& hunt) {
  const eddy::Test base = eddy::resolve(hunt.test);
  const eddy::ExploredTest test = {base, eddy::parse_script(base, hunt.script),
                                   glomers::from_ms(hunt.long_fault_ms)};
  const eddy::Exploration found = eddy::explore(test, {.deviations = hunt.deviations});
  if (!found.failure) return "";
  return eddy::to_string(found.failure->schedule) + ": " + found.failure->signature;
}

/// One row of the table: a mutant, or the original if its name is empty, in one scenario.
struct Row {
  std::string mutant;
  Scenario scenario;
};

std::vector<Row> rows(const Catalogue& catalogue, bool explores,
                      const std::set<std::string>& names) {
  std::vector<Row> originals;
  std::vector<Row> rows;
  for (const Scenario& scenario : catalogue.scenarios) {
    if (explores != (scenario.words.find("--script") != std::string::npos)) continue;
    const std::size_t before = rows.size();
    for (const Mutant& mutant : catalogue.mutants)
      if ((names.empty() || names.contains(mutant.name)) &&
          std::count(mutant.scenarios.begin(), mutant.scenarios.end(), scenario.name) > 0)
        rows.push_back({mutant.name, scenario});
    if (rows.size() > before) originals.push_back({"", scenario});
  }
  rows.insert(rows.begin(), originals.begin(), originals.end());
  return rows;
}

/// Returns whether each mutant was found, and nothing in the original.
bool print_table(const std::vector<Row>& rows) {
  bool all_right = true;
  eddy::run_jobs(
      rows.size(), eddy::processor_count(),
      [&](std::uint64_t i) {
        // In a process of its own, as chosen() asks only once which mutant runs.
        const eddy::JobResult result = eddy::run_job([&] {
          setenv("GLOMERS_MUTANT", rows[i].mutant.c_str(), 1);
          Hunt hunt = parse(rows[i].scenario.words);
          hunt.test.variables = {"GLOMERS_MUTANT=" + rows[i].mutant};
          return hunt.script.empty() ? sweep(hunt) : explore(hunt);
        });
        return result.error.empty() ? result.value : Json(result.error);
      },
      [&](std::uint64_t i, const eddy::JobResult& result) {
        const std::string found = result.value;
        const bool is_original = rows[i].mutant.empty();
        all_right &= found.empty() == is_original;
        std::cout << std::left << std::setw(32) << (is_original ? "(original)" : rows[i].mutant)
                  << std::setw(24) << rows[i].scenario.name
                  << (!found.empty() ? found
                      : is_original  ? "passes"
                                     : "SURVIVED")
                  << std::endl;
        return true;
      });
  return all_right;
}

}  // namespace
}  // namespace mutants

int main(int argc, char** argv) {
  std::set<std::string> names(argv + 1, argv + argc);
  const bool explores = names.erase("--explore") > 0;
  const auto rows = mutants::rows(mutants::read_catalogue(MUTANTS_CATALOGUE), explores, names);
  return !rows.empty() && mutants::print_table(rows) ? 0 : 1;
}

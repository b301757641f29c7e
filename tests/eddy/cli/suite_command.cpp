// The command `eddy suite`, which runs each test of a table as a separate `eddy test`.

#include <fmt/format.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <iostream>
#include <map>
#include <sstream>
#include <thread>

#include "tests/eddy/cli/commands.hpp"
#include "tests/eddy/cli/suite_rules.hpp"
#include "tests/eddy/cluster/os.hpp"
#include "tests/eddy/report/store.hpp"
#include "tests/eddy/report/terminal.hpp"
#include "tests/eddy/search/process_pool.hpp"

namespace eddy {

extern const char* const challenge_parts;  ///< scripts/challenges.txt, embedded by the build

namespace {

struct SuiteOptions {
  std::string table;  ///< a file; empty for the built-in table
  std::string bin_dir;
  Strings programs;  ///< "3c=./broadcast"
  Strings only;
  std::string store = "store";
  TestOptions test;  ///< the options that all parts share
  bool quick = false;
  bool json = false;
};

/// Whether the part's options contain this flag. The node's arguments do not count.
bool has_flag(const SuitePart& part, const std::string& flag) {
  for (const std::string& word : split_words(part.options))
    if (word == "--" || word.substr(0, word.find('=')) == flag) return word != "--";
  return false;
}

bool uses_our_solution(const SuitePart& part) {
  return part.program.parent_path() == solutions_directory();
}

/// Returns the names that select a part, from the most specific: 6b-partition, 6b, 6, its workload.
Strings names_of(const SuitePart& part) {
  const std::string& name = part.name;
  return {name, name.substr(0, name.find('-')),
          name.substr(0, name.find_first_not_of("0123456789")), part.workload};
}

/// Parses `name title | -w workload options -- node arguments | metric<limit ...`.
SuitePart parse_part(const std::string& line) {
  std::istringstream in(line);
  std::string name, limits, first_option;
  SuitePart part;
  std::getline(std::getline(std::getline(in, name, '|'), part.options, '|'), limits);
  std::istringstream(name) >> part.name;
  part.title = trim(trim(name).substr(part.name.size()));
  part.options = trim(part.options);
  std::istringstream(part.options) >> first_option >> part.workload;
  const std::string malformed = "expected 'name | -w workload ... | metric<limit': " + line;
  require_usage(first_option == "-w", malformed);
  std::replace(limits.begin(), limits.end(), '<', ' ');
  std::istringstream words(limits);
  for (std::string metric; words >> metric;) {
    double limit = 0;
    require_usage(!(words >> limit).fail(), malformed);
    require_usage(find_metric(metric).has_value(), fmt::format("there is no metric '{}'", metric));
    part.limits.push_back({metric, limit});
  }
  const auto is_plain = [](unsigned char c) {
    return std::isalnum(c) || c == '_' || c == '-' || c == '.';
  };
  require_usage(!part.name.starts_with('.') && std::ranges::all_of(part.name, is_plain),
                "a part's name may contain only letters, digits, '_', '-' and '.': " + line);
  require_usage(!has_flag(part, "--seeds"), "a part cannot use --seeds: " + line);
  return part;
}

/// Returns the program that --program assigns to the part, or else the one in --bin-dir.
fs::path program_of(const SuitePart& part, const SuiteOptions& options) {
  if (has_flag(part, "--bin")) return {};
  for (const std::string& name : names_of(part)) {
    for (const std::string& word : options.programs) {
      if (!word.starts_with(name + '=')) continue;
      fs::path file = word.substr(name.size() + 1);
      if (!file.has_parent_path() && fs::exists(options.bin_dir / file))
        file = options.bin_dir / file;
      require_usage(fs::is_regular_file(file), fmt::format("--program {}: no such program", word));
      return fs::absolute(file);
    }
  }
  if (options.bin_dir.empty()) return {};
  require_usage(fs::is_directory(options.bin_dir),
                "--bin-dir must be the directory of your programs");
  return find_program(options.bin_dir, part.workload);
}

/// Chooses the part's program, and applies --quick.
void prepare_part(const SuiteOptions& options, SuitePart& part) {
  part.program = program_of(part, options);
  const auto end = std::min(part.options.find(" -- "), part.options.size());
  if (!options.quick) return;
  if (has_flag(part, "--nemesis")) part.options.insert(end, " --nemesis-interval 1");
  part.options.insert(end, " --time-limit 5");  // the last value wins
}

std::vector<SuitePart> read_parts(const SuiteOptions& options) {
  require_usage(
      options.table.empty() || (fs::exists(options.table) && !fs::is_directory(options.table)),
      "there is no file '" + options.table + "'; to choose parts, use --only");
  std::vector<SuitePart> parts;
  std::set<std::string> all_names;
  for (const std::string& line :
       split(options.table.empty() ? challenge_parts : read_file(options.table), '\n')) {
    if (trim(line).empty() || line[0] == '#') continue;
    SuitePart part = parse_part(line);
    const Strings names = names_of(part);
    all_names.insert(names.begin(), names.end());
    if (!options.only.empty() && std::ranges::find_first_of(names, options.only) == names.end())
      continue;
    require_usage(std::ranges::count(parts, part.name, &SuitePart::name) == 0,
                  "two parts are named " + part.name);
    prepare_part(options, part);
    parts.push_back(part);
  }
  for (const std::string& name : options.only)
    require_usage(all_names.contains(name), "no such part: " + name);
  for (const std::string& word : options.programs)
    require_usage(
        word[0] != '=' && contains(word, "=") && all_names.contains(word.substr(0, word.find('='))),
        fmt::format("--program {}: expected a part and a file, such as 3c=./broadcast", word));
  require_usage(!parts.empty(), options.table + " has no tests");
  return parts;
}

/// Replaces this process with the test of a part, which saves its files in the directory `store`.
int exec_part(const SuitePart& part, const SuiteOptions& options, const fs::path& store) {
  Strings command = {executable_path(), "test", "--no-shrink", "--seed", "1", "--store", store};
  for (const std::string& word : changed_options(options.test)) command.push_back(word);
  if (!part.program.empty()) command.insert(command.end(), {"--bin", part.program});
  for (const std::string& word : split_words(part.options)) command.push_back(word);
  const int output =
      open((store / "output.txt").c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0666);
  exec_program(command, {open("/dev/null", O_RDONLY | O_CLOEXEC), output, output});
}

/// Reads the results of a part that has ended.
void finish_part(SuitePart& part, const fs::path& directory) {
  const bool is_rerun = part.may_rerun;
  const fs::path store = directory / part.name, latest = store / "latest";
  try {
    if (!fs::exists(latest)) throw std::runtime_error(trim(read_file(store / "output.txt")));
    judge_part(read_results(latest), part);
    part.report = fs::relative(latest / "report.html", directory);
  } catch (const std::exception& error) {
    judge_part({{"error", error.what()}, {"why", error.what()}}, part);
  }
  if (is_rerun) part.why = "(rerun because the machine was busy) " + part.why;
}

/// Runs the parts in parallel until all have ended, or until an interrupt. `later_count` more parts
/// will follow.
void run_together(std::vector<SuitePart*> waiting, const SuiteOptions& options,
                  const fs::path& directory, std::size_t later_count = 0) {
  std::map<SuitePart*, ChildProcess> running;
  const auto started = std::chrono::steady_clock::now();
  ProgressLine progress;
  while (!is_interrupted() && !(waiting.empty() && running.empty())) {
    const auto ended =
        std::ranges::find_if(running, [](const auto& it) { return it.second.has_exited(); });
    if (ended != running.end()) {
      progress.clear();
      SuitePart& part = *ended->first;
      finish_part(part, directory);
      std::cerr << fmt::format("finished part {}\n", part.name);
      running.erase(ended);
    } else if (!waiting.empty() && (!options.test.simulate || running.size() < processor_count())) {
      const fs::path store = directory / waiting[0]->name;
      fs::create_directories(store);
      running.try_emplace(waiting[0], [&] { return exec_part(*waiting[0], options, store); });
      waiting.erase(waiting.begin());
      // Stagger the starts, when programs use the most CPU time.
      if (!options.test.simulate) std::this_thread::sleep_for(500ms);
    } else {
      Strings names;
      for (const auto& [part, process] : running) names.push_back(part->name);
      progress.show(fmt::format("running {} for {} s; {} more to come", join(names, ", "),
                                (std::chrono::steady_clock::now() - started) / 1s,
                                waiting.size() + later_count));
      std::this_thread::sleep_for(20ms);
    }
  }
  for (auto& [part, process] : running) process.send_signal(SIGTERM);
  for (auto& [part, process] : running) process.terminate(cleanup_period);
}

/// Whether the part needs the machine to itself. Other parts could make it miss a time limit,
/// unless its program is one of this project's solutions, which need little CPU time.
bool must_run_alone(const SuitePart& part, const SuiteOptions& options) {
  return !options.test.simulate && !uses_our_solution(part) &&
         std::ranges::any_of(part.limits, &PartMetric::is_time);
}

void run_parts(std::vector<SuitePart>& parts, const SuiteOptions& options,
               const fs::path& directory) {
  std::vector<SuitePart*> together, alone;
  for (SuitePart& part : parts) {
    if (part.program.empty() && !has_flag(part, "--bin")) {
      part.why = fmt::format("no single program is named {}; choose one with --program {}=FILE",
                             part.workload, part.name);
    } else if (must_run_alone(part, options)) {
      alone.push_back(&part);
    } else {
      together.push_back(&part);
    }
  }
  std::size_t left = alone.size();
  run_together(together, options, directory, left);
  for (SuitePart* part : alone) run_together({part}, options, directory, --left);
  for (SuitePart& part : parts)
    if (part.may_rerun) run_together({&part}, options, directory);
}

void print_table(const std::vector<SuitePart>& parts, const std::string& title,
                 const fs::path& directory) {
  for (const SuitePart& part : parts) {
    std::cout << format_row(part);
    if (part.status >= SuitePart::Status::invalid)
      std::cout << fmt::format("{:26}details: {}/{}/output.txt\n", "", directory.string(),
                               part.name);
  }
  std::cout << fmt::format("{}\npage  {}/index.html\n", title, directory.string());
}

int run_suite(const SuiteOptions& options) {
  using enum SuitePart::Status;
  std::vector<SuitePart> parts = read_parts(options);
  const fs::path directory = create_store_directory(options.store, "suite");
  catch_interrupts();
  run_parts(parts, options, fs::canonical(directory));

  const std::string name =
      options.table.empty() ? "Gossip Glomers" : fs::path(options.table).stem().string();
  const auto passed = std::ranges::count(parts, valid, &SuitePart::status);
  const std::string title =
      fmt::format("{}: {} of {} parts pass, judged by eddy in {} time", name, passed, parts.size(),
                  options.test.simulate ? "virtual" : "real");
  const Json table = write_table(directory, title, build_text(), parts);
  if (options.json)
    std::cout << dump_json(table, 2) << '\n';
  else
    print_table(parts, title, directory);

  if (is_interrupted()) return exit_interrupted;
  const SuitePart::Status worst = std::ranges::max_element(parts, {}, &SuitePart::status)->status;
  if (worst == error) return exit_error;
  return worst >= over_limit ? exit_invalid : worst == valid ? exit_valid : exit_unknown;
}

}  // namespace

RunCommand suite_command(CLI::App& app) {
  const auto options = std::make_shared<SuiteOptions>();
  app.add_option("FILE", options->table, "lists one test per line (default: the Gossip Glomers)");
  app.add_option("--bin-dir", options->bin_dir,
                 "directory of programs named after workloads: kafka, unique_ids.py")
      ->check(CLI::ExistingDirectory);
  add_list(app, "--program", "PART=FILE", options->programs,
           "assign programs to parts or challenges: 3c=./gossip,5=./log");
  add_list(app, "--only", "PART", options->only, "run only these parts or challenges: 3,5c");
  add_switch(app, "--quick", options->quick, "send requests for only 5 s in each part");
  add_switch(app, "--json", options->json, "print the results as JSON");
  add_store_option(app, options->store);
  add_test_options(app, options->test,
                   {"--simulate", "--lockstep", "--env", "--quiescent", "--message-budget",
                    "--crash-tolerance"});
  return [options](const Strings&) {
    if (options->programs.empty() && options->bin_dir.empty())
      options->bin_dir = solutions_directory();
    options->test.simulate |= options->test.lockstep;
    return run_suite(*options);
  };
}

}  // namespace eddy

#include <fmt/format.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <iostream>
#include <map>
#include <sstream>
#include <stdexcept>
#include <thread>

#include "tests/eddy/check/text.hpp"
#include "tests/eddy/cli/commands.hpp"
#include "tests/eddy/cli/suite_programs.hpp"
#include "tests/eddy/cluster/module.hpp"
#include "tests/eddy/cluster/os.hpp"
#include "tests/eddy/report/progress_line.hpp"
#include "tests/eddy/report/report.hpp"
#include "tests/eddy/report/table.hpp"
#include "tests/eddy/run/trial.hpp"
#include "tests/eddy/search/process_pool.hpp"

namespace eddy {

extern const char* const challenge_parts;  ///< challenge.txt, embedded by the build

namespace {

namespace fs = std::filesystem;

struct SuiteOptions {
  std::string table;  ///< a file; empty for the built-in table
  std::string bin_dir = solutions_directory();
  Strings programs;  ///< "3c=./broadcast"
  Strings only;
  std::string maelstrom;
  std::string store = "store";
  bool simulate = false;
  bool quick = false;
  bool json = false;
};

/// A line of the table: `name title | -w workload options -- node arguments | metric<limit ...`.
struct SuitePart {
  std::string name;
  std::string title;
  std::string workload;
  std::string options;
  Limits limits;
  fs::path program;  ///< empty if the options contain --bin, or if no program was found
  Json row;          ///< its results, as write_table() takes them

  /// Whether the options contain this flag. The node's arguments do not count.
  bool has_flag(const std::string& flag) const {
    std::istringstream words(options);
    for (std::string word; words >> word && word != "--";)
      if (word.substr(0, word.find('=')) == flag) return true;
    return false;
  }
  bool can_run() const { return !program.empty() || has_flag("--bin"); }
  bool uses_our_solution() const { return program.parent_path() == solutions_directory(); }
  /// The names that select this part, the most specific first: 6b-partition, 6b, 6, the workload.
  Strings names() const {
    return {name, name.substr(0, name.find('-')),
            name.substr(0, name.find_first_not_of("0123456789")), workload};
  }
};

SuitePart parse_part(const std::string& line) {
  std::istringstream in(line);
  std::string name, limits, first_option;
  SuitePart part;
  std::getline(std::getline(std::getline(in, name, '|'), part.options, '|'), limits);
  std::istringstream(name) >> part.name;
  part.title = trim(trim(name).substr(part.name.size()));
  part.options = trim(part.options);
  std::istringstream(part.options) >> first_option >> part.workload;
  std::replace(limits.begin(), limits.end(), '<', ' ');
  std::istringstream words(limits);
  bool is_well_formed = first_option == "-w";
  for (Limit limit; words >> limit.first; part.limits.push_back(limit))
    is_well_formed = is_well_formed && words >> limit.second;
  const auto is_plain = [](unsigned char c) {
    return std::isalnum(c) || c == '_' || c == '-' || c == '.';
  };
  require(!part.name.starts_with('.') && std::ranges::all_of(part.name, is_plain),
          "a part's name may contain only letters, digits, '_', '-' and '.': " + line);
  require(is_well_formed, "expected 'name | -w workload ... | metric<limit': " + line);
  require(!part.has_flag("--seeds"), "a part cannot use --seeds: " + line);
  make_row(Json::object(), part.limits);  // throws if a metric does not exist
  return part;
}

/// Returns the program that --program assigns to the part, or else the best match in --bin-dir.
fs::path program_of(const SuitePart& part, const SuiteOptions& options) {
  if (part.has_flag("--bin")) return {};
  for (const std::string& name : part.names()) {
    for (const std::string& word : options.programs) {
      if (!word.starts_with(name + '=')) continue;
      fs::path file = word.substr(name.size() + 1);
      if (fs::exists(options.bin_dir / file)) file = options.bin_dir / file;
      require(fs::is_regular_file(file), fmt::format("--program {}: no such program", word));
      return fs::absolute(file);
    }
  }
  if (options.bin_dir.empty()) return {};
  require(fs::is_directory(options.bin_dir), "--bin-dir must be the directory of your programs");
  return find_program(options.bin_dir, part.name, part.workload);
}

/// Chooses the part's program, applies --quick, and marks the part as not run yet.
void prepare_part(const SuiteOptions& options, SuitePart& part) {
  part.program = program_of(part, options);
  const auto end = std::min(part.options.find(" -- "), part.options.size());
  // The node arguments in the built-in table are only for this project's solutions.
  if (options.table.empty() && !part.uses_our_solution()) part.options.resize(end);
  if (options.quick && part.has_flag("--nemesis"))
    part.options.insert(end, " --nemesis-interval 1");
  if (options.quick) part.options.insert(end, " --time-limit 5");  // the last value wins
  part.row = {{"name", part.name},       {"title", part.title},
              {"options", part.options}, {"program", part.program.filename().string()},
              {"verdict", "not run"},    {"why", ""},
              {"metrics", Json::array()}};
  if (!part.can_run())
    part.row["why"] = fmt::format("found no program; name one with --program {}=FILE", part.name);
}

std::vector<SuitePart> read_parts(const SuiteOptions& options) {
  std::vector<SuitePart> parts;
  std::set<std::string> all_names;
  for (const std::string& line :
       split(options.table.empty() ? challenge_parts : read_file(options.table), '\n')) {
    if (trim(line).empty() || line[0] == '#') continue;
    SuitePart part = parse_part(line);
    const Strings names = part.names();
    all_names.insert(names.begin(), names.end());
    if (!options.only.empty() && std::ranges::find_first_of(names, options.only) == names.end())
      continue;
    require(std::ranges::count(parts, part.name, &SuitePart::name) == 0,
            "two parts are named " + part.name);
    prepare_part(options, part);
    parts.push_back(part);
  }
  for (const std::string& name : options.only)
    require(all_names.contains(name), "no such part: " + name);
  for (const std::string& word : options.programs)
    require(
        word[0] != '=' && contains(word, "=") && all_names.contains(word.substr(0, word.find('='))),
        fmt::format("--program {}: expected a part and a file, such as 3c=./broadcast", word));
  require(!parts.empty(), options.table + " has no tests");
  return parts;
}

/// Runs a shell command and waits for it. An interrupt of this process also ends the command.
void run_command(const std::string& command) {
  ChildProcess shell([&] { return execl("/bin/sh", "sh", "-c", command.c_str(), nullptr); });
  while (!shell.has_exited() && !is_interrupted()) std::this_thread::sleep_for(20ms);
  if (!is_interrupted()) return;
  shell.send_signal(SIGTERM);
  shell.terminate(cleanup_period);
  throw Interrupted();
}

/// Runs a part and returns the fields of its row that depend on the results.
Json run_part(const SuitePart& part, const SuiteOptions& options, const fs::path& directory) {
  const fs::path store = directory / part.name, output = store / "output.txt";
  fs::create_directories(store);
  const bool is_maelstrom = !options.maelstrom.empty();
  std::string command =
      fmt::format("exec {} test --seed 1 --store {}", shell_quote(executable_path().string()),
                  shell_quote(store.string()));
  if (is_maelstrom)  // it writes store/ into its working directory
    command = fmt::format("cd {} && exec {} test", shell_quote(store.string()),
                          shell_quote(options.maelstrom));
  if (options.simulate) command += " --simulate";
  if (!part.program.empty()) command += " --bin " + shell_quote(part.program);
  run_command(fmt::format("{} {} >{} 2>&1", command, part.options, shell_quote(output.string())));

  const fs::path latest = store / (is_maelstrom ? "store/latest" : "latest");
  if (!fs::exists(latest)) throw std::runtime_error(trim(read_file(output)));
  const fs::path test = fs::canonical(latest);
  Json results = is_maelstrom ? read_maelstrom_run(test).results : read_results(test);
  if (is_maelstrom) {
    write_report(test);
    results["valid"] = results["maelstrom"]["valid"];
  }
  Json row = make_row(results, part.limits);
  row["notes"] = results.value("notes", Json::array());
  row["report"] = (fs::relative(test, directory) / "report.html").generic_string();
  return row;
}

void print_row(const Json& row) {
  const auto text = [&](const char* field) { return row[field].get<std::string>(); };
  std::cout << fmt::format("{:15}{:11}{:19} {}\n", text("name"), text("verdict"), text("program"),
                           format_metrics(row));
  if (!text("why").empty()) std::cout << fmt::format("{:26}{}\n", "", text("why"));
  for (const Json& note : row.value("notes", Json::array()))
    std::cout << fmt::format("{:26}note: {}\n", "", note.get<std::string>());
  std::cout << std::flush;
}

/// Whether the part needs the machine to itself. Other parts could make it miss a time limit,
/// unless its program is one of this project's solutions, which need little CPU time.
bool must_run_alone(const SuitePart& part, const SuiteOptions& options) {
  const auto is_time = [](const Limit& limit) { return !limit.first.ends_with("/op"); };
  if (!options.maelstrom.empty()) return true;
  return !options.simulate && !part.uses_our_solution() &&
         std::ranges::any_of(part.limits, is_time);
}

/// Runs the parts, in parallel where possible, and fills in and prints their rows. A part that
/// missed only a time limit or its availability on a busy machine runs once more, alone.
void run_parts(std::vector<SuitePart>& parts, const SuiteOptions& options,
               const fs::path& directory) {
  std::vector<std::vector<SuitePart*>> rounds(1);
  for (SuitePart& part : parts) {
    if (!part.can_run()) {
      if (!options.json) print_row(part.row);
    } else if (must_run_alone(part, options)) {
      rounds.push_back({&part});
    } else {
      rounds[0].push_back(&part);
    }
  }
  const std::size_t first_runs = rounds.size();
  ProgressLine progress;
  for (std::size_t number = 0; number < rounds.size(); ++number) {
    const std::vector<SuitePart*> round = rounds[number];
    const auto run = [&](std::uint64_t job) {
      // Stagger the starts, when programs use the most CPU time.
      if (!options.simulate) std::this_thread::sleep_for(job * 500ms);
      return run_part(*round[job], options, directory);
    };
    const auto record = [&](std::uint64_t job, const JobResult& result) {
      Json row =
          result.error.empty() ? result.value : Json{{"verdict", "failed"}, {"why", result.error}};
      if (number >= first_runs) {
        row["why"] = "(rerun because the machine was busy) " + row.value("why", "");
      } else if (row.value("may-repeat", false)) {
        rounds.push_back({round[job]});
        return true;
      }
      round[job]->row.update(row);
      progress.clear();
      if (!options.json) print_row(round[job]->row);
      return true;
    };
    const auto show_progress = [&] {
      std::string names;
      for (const SuitePart* part : round)
        if (part->row["verdict"] == "not run") names += " " + part->name;
      progress.show("running" + names);
    };
    const auto workers = options.simulate ? processor_count() : static_cast<unsigned>(round.size());
    run_jobs(round.size(), workers, run, record, show_progress);
  }
}

int run_suite(const SuiteOptions& options) {
  std::vector<SuitePart> parts = read_parts(options);
  Store store(options.store, "suite");
  if (print_failures(store)) return exit_failure;
  catch_interrupts();
  try {
    run_parts(parts, options, fs::canonical(store.directory()));
  } catch (const Interrupted&) {  // the page still shows the parts that have finished
  }
  Json rows = Json::array();
  std::map<std::string, int> count;  // by verdict
  for (const SuitePart& part : parts) {
    rows.push_back(part.row);
    ++count[part.row["verdict"]];
  }
  const std::string name =
      options.table.empty() ? "Gossip Glomers" : fs::path(options.table).stem().string();
  const std::string title =
      fmt::format("{}: {} of {} parts pass", name, count["valid"], parts.size());
  std::string subtitle = build_text();
  if (options.simulate) subtitle += ", virtual time";
  if (!options.maelstrom.empty()) subtitle += ", run by the real Maelstrom";
  const Json table = {{"title", title}, {"subtitle", subtitle}, {"rows", rows}};
  write_table(store.directory(), table);
  const std::string page = (store.directory() / "index.html").string();
  std::cout << (options.json ? dump_json(table, 2) : title + "\npage  " + page) << '\n';
  if (is_interrupted()) return exit_interrupted;
  if (count["failed"] > 0) return exit_failure;
  if (count["invalid"] + count["over limit"] > 0) return exit_invalid;
  return count["unknown"] + count["not run"] > 0 ? exit_unknown : exit_valid;
}

}  // namespace

int suite_command(const Arguments& args) {
  SuiteOptions options;
  const auto given =
      args.parse({{"bin-dir", &options.bin_dir,
                   "directory of your programs, with names such as broadcast or unique_ids.py"},
                  {"program", &options.programs,
                   "assign programs to parts or challenges: 3c=./gossip,5=./log"},
                  {"only", &options.only, "run only these parts, comma-separated: 3d,5c"},
                  {"quick", &options.quick, "send requests for only 5 s in each part"},
                  {"simulate", &options.simulate, "run the nodes in virtual time"},
                  {"maelstrom", &options.maelstrom,
                   "run the tests with the real Maelstrom, given its directory or script"},
                  {"json", &options.json, "print the table as JSON"},
                  store_flag(options.store)},
                 &options.table);
  if (given.contains("program") && !given.contains("bin-dir")) options.bin_dir.clear();
  for (const std::string& path : {options.table, options.bin_dir, options.maelstrom})
    require(path.empty() || path == solutions_directory() || fs::exists(path),
            path + " does not exist");
  require(!options.simulate || options.maelstrom.empty(),
          "--simulate cannot be combined with --maelstrom");
  if (!options.maelstrom.empty()) {  // its script looks for files in its own directory
    const fs::path program = fs::canonical(options.maelstrom);
    options.maelstrom = fs::is_directory(program) ? program / "maelstrom" : program;
  }
  return run_suite(options);
}

}  // namespace eddy

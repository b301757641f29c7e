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
#include <utility>

#include "tests/eddy/check/text.hpp"
#include "tests/eddy/cli/commands.hpp"
#include "tests/eddy/cli/suite_programs.hpp"
#include "tests/eddy/cluster/os.hpp"
#include "tests/eddy/cluster/simulated_host.hpp"
#include "tests/eddy/report/progress_line.hpp"
#include "tests/eddy/report/report.hpp"
#include "tests/eddy/report/table.hpp"
#include "tests/eddy/run/trial.hpp"
#include "tests/eddy/search/process_pool.hpp"

namespace eddy {
namespace {

namespace fs = std::filesystem;

struct SuiteOptions {
  std::string table;
  std::string bin_dir = solutions_directory();
  Words programs;  ///< "3c=./broadcast"
  std::string only;
  std::string maelstrom;
  std::string store = "store";
  bool simulate = false;
  bool quick = false;
  bool json = false;
};

/// A line of the table: `name title | -w workload options -- node's arguments | figure<limit ...`.
struct Part {
  std::string name;
  std::string title;
  std::string workload;
  std::string options;
  Limits limits;
  fs::path program = {};  ///< empty if its options have --bin, or if there is none

  bool can_run() const { return !program.empty() || contains(options, "--bin"); }
  /// What --program may call it, the most specific name first: 6b-partition, 6b, 6, the workload.
  Words names() const {
    return {name, name.substr(0, name.find('-')),
            name.substr(0, name.find_first_not_of("0123456789")), workload};
  }
};

Part read_part(const std::string& line) {
  std::istringstream in(line);
  std::string name, limits, first_option;
  Part part;
  std::getline(std::getline(std::getline(in, name, '|'), part.options, '|'), limits);
  std::istringstream(name) >> part.name;
  part.title = trimmed(trimmed(name).substr(part.name.size()));
  part.options = trimmed(part.options);
  std::istringstream(part.options) >> first_option >> part.workload;
  std::replace(limits.begin(), limits.end(), '<', ' ');
  std::istringstream words(limits);
  bool is_well_formed = first_option == "-w";
  for (std::string figure; words >> figure;) {
    double limit = 0;
    is_well_formed = is_well_formed && words >> limit;
    part.limits.emplace_back(figure, limit);
  }
  const auto is_plain = [](unsigned char c) {
    return std::isalnum(c) || c == '_' || c == '-' || c == '.';
  };
  require(
      !part.name.starts_with('.') && std::ranges::all_of(part.name, is_plain),
      "a part's name is also that of its directory, so it has only letters, digits, '_', '-' and "
      "'.': " +
          line);
  require(is_well_formed, "not 'name | -w workload ... | figure<limit': " + line);
  row_of(Json::object(), part.limits);  // throws for a figure that does not exist
  return part;
}

/// The programs of --program, by the names of their parts.
std::map<std::string, fs::path> mapped_programs(const SuiteOptions& options) {
  std::map<std::string, fs::path> programs;
  for (const std::string& word : options.programs) {
    const std::size_t equals = word.find('=');
    require(equals != 0 && equals != std::string::npos,
            fmt::format("--program {}: give a part and its program, such as 3c=./broadcast", word));
    fs::path file = word.substr(equals + 1);
    if (!options.bin_dir.empty() && fs::exists(options.bin_dir / file))
      file = options.bin_dir / file;
    require(fs::is_regular_file(file), fmt::format("--program {}: no such program", word));
    programs[word.substr(0, equals)] = fs::absolute(file);
  }
  return programs;
}

fs::path program_of(const Part& part, const std::map<std::string, fs::path>& mapped,
                    const std::string& bin_dir) {
  if (contains(part.options, "--bin")) return {};
  for (const std::string& name : part.names())
    if (mapped.contains(name)) return mapped.at(name);
  if (bin_dir.empty()) return {};
  require(fs::is_directory(bin_dir), "--bin-dir is missing: the directory with your programs");
  return find_program(bin_dir, part.name, part.workload);
}

std::vector<Part> read_parts(const SuiteOptions& options) {
  const bool is_built_in = options.table.empty();
  std::istringstream table(is_built_in ? std::string(challenge_parts) : read_file(options.table));
  const Words only = split(options.only, ',');
  std::vector<Part> parts;
  std::set<std::string> names;
  std::set<std::string> known;  // parts and groups
  const std::map<std::string, fs::path> mapped = mapped_programs(options);
  std::map<std::string, fs::path> unknown = mapped;
  for (std::string line; std::getline(table, line);) {
    if (trimmed(line).empty() || line[0] == '#') continue;
    Part part = read_part(line);
    require(!contains(part.options, "--seeds"),
            "a part is a single test, without --seeds: " + line);
    const std::string group = part.name.substr(0, part.name.find('-'));  // 6b of 6b-partition
    known.insert({part.name, group});
    for (const std::string& name : part.names()) unknown.erase(name);
    if (!only.empty() && !contains(only, part.name) && !contains(only, group)) continue;
    const auto end = std::min(part.options.find(" -- "), part.options.size());
    std::string node_arguments = part.options.substr(end);
    part.program = program_of(part, mapped, options.bin_dir);
    // The built-in table's arguments are for this project's nodes.
    if (is_built_in && part.program.parent_path() != solutions_directory()) node_arguments.clear();
    part.options.resize(end);
    if (options.quick) part.options += " --time-limit 5";  // the last one counts
    if (options.quick && contains(part.options, "--nemesis"))
      part.options += " --nemesis-interval 1";
    part.options += node_arguments;
    require(names.insert(part.name).second, "two parts are named " + part.name);
    parts.push_back(part);
  }
  for (const std::string& word : only) require(known.contains(word), "no such part: " + word);
  for (const auto& [name, file] : unknown) require(false, "--program: no such part: " + name);
  require(!names.empty(), options.table + " has no tests");
  return parts;
}

/// Runs a shell command to its end. If this process is interrupted, so is the command.
void run_command(const std::string& command) {
  ChildProcess shell([&] { return execl("/bin/sh", "sh", "-c", command.c_str(), nullptr); });
  while (!shell.has_exited() && !is_interrupted()) std::this_thread::sleep_for(20ms);
  if (!is_interrupted()) return;
  shell.send_signal(SIGTERM);
  shell.end(cleanup_period);
  throw Interrupted();
}

/// Runs a part and returns its row of the table.
Json run_part(const Part& part, const SuiteOptions& options, const fs::path& directory) {
  const fs::path store = directory / part.name, output = store / "output.txt";
  fs::create_directories(store);
  const bool is_maelstrom = !options.maelstrom.empty();
  std::string command =
      fmt::format("exec {} test --seed 1 --store {}", shell_word(executable_path().string()),
                  shell_word(store.string()));
  if (is_maelstrom)  // it writes store/ in the directory where it runs
    command = fmt::format("cd {} && exec {} test", shell_word(store.string()),
                          shell_word(options.maelstrom));
  if (options.simulate) command += " --simulate";
  if (!part.program.empty()) command += " --bin " + shell_word(part.program);
  command += fmt::format(" {} >{} 2>&1", part.options, shell_word(output.string()));
  const fs::path latest = store / (is_maelstrom ? "store/latest" : "latest");
  run_command(command);
  if (!fs::exists(latest)) throw std::runtime_error(trimmed(read_file(output)));
  const fs::path test = fs::canonical(latest);
  Json results;
  if (is_maelstrom) {
    write_report(test);
    results = read_maelstrom_run(test).results;
    results["valid"] = results["maelstrom"]["valid"];
  } else {
    results = read_results(test);
  }
  Json row = row_of(results, part.limits);
  row["notes"] = results.value("notes", Json::array());
  row["report"] = (fs::relative(test, directory) / "report.html").generic_string();
  return row;
}

/// The part's row of the table, without results.
Json empty_row(const Part& part) {
  const std::string why =
      part.can_run()
          ? ""
          : fmt::format("no program was found; name one with --program {}=FILE", part.name);
  return {{"name", part.name},       {"title", part.title},
          {"options", part.options}, {"program", part.program.filename().string()},
          {"verdict", "not run"},    {"why", why},
          {"figures", Json::array()}};
}

void print(const Json& row) {
  const auto text = [&](const char* field) { return row[field].get<std::string>(); };
  std::cout << fmt::format("{:15}{:11}{:19} {}\n", text("name"), text("verdict"), text("program"),
                           figures_text(row));
  if (!text("why").empty()) std::cout << fmt::format("{:26}{}\n", "", text("why"));
  for (const Json& note : row.value("notes", Json::array()))
    std::cout << fmt::format("{:26}note: {}\n", "", note.get<std::string>());
  std::cout << std::flush;
}

/// Runs parts, prints a line for each, and fills the rows of the table. Parts without a time
/// limit run in parallel, the others alone. A part that missed only a time limit or its
/// availability while the machine was busy runs again, alone.
void run_parts(const std::vector<Part>& parts, const SuiteOptions& options,
               const fs::path& directory, std::vector<Json>& rows) {
  std::vector<std::vector<std::size_t>> rounds(1);
  for (std::size_t i = 0; i < parts.size(); ++i) {
    if (!parts[i].can_run()) {
      if (!options.json) print(rows[i]);
      continue;
    }
    const bool is_timed = std::ranges::any_of(
        parts[i].limits, [](const auto& limit) { return !limit.first.ends_with("/op"); });
    if (!options.maelstrom.empty() || (is_timed && !options.simulate))
      rounds.push_back({i});
    else
      rounds[0].push_back(i);
  }
  std::set<std::size_t> repeated;
  ProgressLine progress;
  for (std::size_t round = 0; round < rounds.size(); ++round) {
    const std::vector<std::size_t> indices = rounds[round];
    const auto run = [&](std::uint64_t job) {
      // Programs take most of their CPU time when they start.
      if (!options.simulate) std::this_thread::sleep_for(job * 500ms);
      return run_part(parts[indices[job]], options, directory);
    };
    const auto keep = [&](std::uint64_t job, const JobResult& result) {
      const std::size_t i = indices[job];
      Json row = empty_row(parts[i]);
      row.update(result.error.empty() ? result.value
                                      : Json{{"verdict", "failed"}, {"why", result.error}});
      if (row.value("may-repeat", false) && repeated.insert(i).second) {
        rounds.push_back({i});
        return true;
      }
      if (repeated.contains(i))
        row["why"] =
            "(second run: the machine was busy in the first) " + row["why"].get<std::string>();
      rows[i] = row;
      progress.clear();
      if (!options.json) print(row);
      return true;
    };
    const auto show_progress = [&] {
      std::string names;
      for (const std::size_t i : indices)
        if (rows[i]["verdict"] == "not run") names += " " + parts[i].name;
      progress.show("running" + names);
    };
    run_jobs(indices.size(),
             options.simulate ? processor_count() : static_cast<unsigned>(indices.size()), run,
             keep, show_progress);
  }
}

int run(const SuiteOptions& options) {
  const std::vector<Part> parts = read_parts(options);
  Store store(options.store, "suite");
  for (const std::string& failure : store.failures()) throw std::runtime_error(failure);
  std::vector<Json> rows;
  for (const Part& part : parts) rows.push_back(empty_row(part));
  catch_interrupts();
  try {
    run_parts(parts, options, fs::canonical(store.directory()), rows);
  } catch (const Interrupted&) {  // the page has what is there
  }
  std::map<std::string, int> count;
  for (const Json& row : rows) ++count[row["verdict"]];
  const std::string name =
      options.table.empty() ? "Gossip Glomers" : fs::path(options.table).stem().string();
  const std::string title =
      fmt::format("{}: {} of {} parts pass", name, count["valid"], parts.size());
  const std::string how = options.simulate            ? "virtual time, "
                          : options.maelstrom.empty() ? ""
                                                      : "the real Maelstrom, ";
  const Json table = {{"title", title}, {"subtitle", how + build_text()}, {"rows", rows}};
  write_table(store.directory(), table);
  const std::string page = (store.directory() / "index.html").string();
  std::cout << (options.json ? json_text(table, 2) : title + "\npage  " + page) << '\n';
  if (is_interrupted()) return exit_interrupted;
  if (count["failed"] > 0) return exit_failure;
  if (count["invalid"] + count["over limit"] > 0) return exit_invalid;
  return count["unknown"] + count["not run"] > 0 ? exit_unknown : exit_valid;
}

}  // namespace

int suite_command(const Arguments& line) {
  SuiteOptions options;
  const auto given = line.parse(
      {{"bin-dir", &options.bin_dir,
        "directory with your programs: broadcast, unique_ids.py, maelstrom-kafka, ..."},
       {"program", &options.programs,
        "the program of a part or a challenge, if its name does not say: 3c=./gossip,5=./log"},
       {"only", &options.only, "run only these parts, comma-separated: 3d,5c"},
       {"quick", &options.quick, "send requests for only 5 s in each part"},
       {"simulate", &options.simulate, "run the nodes in virtual time"},
       {"maelstrom", &options.maelstrom,
        "run the tests with the real Maelstrom: its directory, or its script"},
       {"json", &options.json, "print the table as JSON"},
       store_flag(options.store)},
      &options.table);
  if (given.contains("program") && !given.contains("bin-dir")) options.bin_dir.clear();
  for (const std::string& path : {options.table, options.bin_dir, options.maelstrom})
    require(path.empty() || path == solutions_directory() || fs::exists(path),
            "there is no " + path);
  require(!options.simulate || options.maelstrom.empty(),
          "--simulate and --maelstrom exclude each other");
  if (!options.maelstrom.empty()) {  // its script looks for files beside itself
    const fs::path program = fs::canonical(options.maelstrom);
    options.maelstrom = fs::is_directory(program) ? program / "maelstrom" : program;
  }
  return run(options);
}

}  // namespace eddy

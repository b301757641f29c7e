// The commands that read a finished test: `eddy check` and `eddy report`.

#include <fmt/format.h>

#include <filesystem>
#include <fstream>
#include <iostream>

#include "tests/eddy/check/history.hpp"
#include "tests/eddy/cli/commands.hpp"
#include "tests/eddy/report/store.hpp"
#include "tests/eddy/report/terminal.hpp"

namespace eddy {
namespace {

/// Returns the path itself, or the history file in it if it is a directory.
std::string find_history(const std::string& path) {
  if (!std::filesystem::is_directory(path)) return path;
  for (const char* name : {"history.jsonl", "history.edn"})
    if (const auto file = std::filesystem::path(path) / name; std::filesystem::exists(file))
      return file.string();
  throw UsageError(path + " contains neither history.jsonl nor history.edn");
}

History read_file_or_input(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  std::istream& in = path == "-" ? std::cin : file;
  if (!in) throw HistoryError("cannot be read");
  const std::string text(std::istreambuf_iterator<char>(in), {});
  return read_history(is_edn_history(text) ? edn_to_jsonl(text) : text);
}

}  // namespace

int check_command(const Arguments& args) {
  TestOptions test;
  test.workload = "";  // required
  std::string file = "-";
  bool as_json = false;
  std::vector<Flag> flags = test_flags(test, {"workload", "strict", "consistency-models"});
  flags.back().help += " (default: the saved test's models, or else strict-serializable)";
  flags.push_back({"json", "", &as_json, "print the checker's full result as JSON"});
  const auto given = args.parse({flags}, &file);

  const WorkloadSpec& spec = find_workload(test.workload);
  file = find_history(file);
  const std::string name = file == "-" ? "standard input" : file;
  try {
    const bool is_saved_test = std::filesystem::path(file).stem() == "history";
    if (!given.contains("consistency-models") && spec.has_transactions && is_saved_test)
      test.consistency_models = read_models(std::filesystem::path(file).parent_path());
    const History history = read_file_or_input(file);
    require_workload(spec.checker, history);
    const TrialResult results = {
        check_history(spec.checker, history, {test.consistency_models}, test.strict)};
    if (as_json) {
      CheckResult all = results.workload;
      for (const auto& [check_name, result] : results.other_checks)
        all.findings.insert(result.findings.begin(), result.findings.end());
      Json json = to_json(all);
      json["valid"] = to_json(results.verdict);
      std::cout << dump_json(json, 2) << '\n';
    } else {
      std::cout << format_summary(results)
                << labeled_line("history", name + ", checked as " + spec.checker.name);
    }
    return exit_status_of(results.verdict);
  } catch (const HistoryError& error) {
    throw UsageError(fmt::format("{}: {}", name, error.what()));
  }
}

int report_command(const Arguments& args) {
  std::string directory = "store/latest";
  args.parse({}, &directory);
  const std::filesystem::path path = directory;
  require_usage(exists(path / "results.json") || exists(path / "history.edn"),
                directory + " is not the directory of one test, store/<workload>/<time>");
  std::cout << write_report(path).string() << '\n';
  return exit_valid;
}

}  // namespace eddy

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

/// Returns the history file in a directory.
std::string find_history(const std::string& path) {
  for (const char* name : {"history.jsonl", "history.edn"})
    if (const auto file = std::filesystem::path(path) / name; std::filesystem::exists(file))
      return file.string();
  throw UsageError(path + " contains neither history.jsonl nor history.edn");
}

/// Takes the options that decide a verdict from the saved test, unless the user has given them.
void restore_options(SavedTest& saved, const CLI::App& app, TestOptions& test) {
  if (saved.options.contains("custom")) saved.options.erase("workload");  // only its name is known
  Strings words;
  for (const std::string name :
       {"workload", "strict", "simulate", "quiescent", "consistency-models", "crash-tolerance"})
    if (const Json* const value = find_ptr(saved.options, name);
        value && !is_given(app, "--" + name))
      words.push_back("--" + name + '=' +
                      (value->is_array() ? join<Strings>(*value, ",") : key_name(*value)));
  parse_test_options(words, test);
  saved.facts.tolerance = test.crash_tolerance;
}

History read_file_or_input(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  std::istream& in = path == "-" ? std::cin : file;
  if (!in) throw HistoryError("cannot be read");
  const std::string text(std::istreambuf_iterator<char>(in), {});
  return read_history(is_edn_history(text) ? edn_to_jsonl(text) : text);
}

struct CheckArguments {
  TestOptions test;
  std::string file = "-";
  bool as_json = false;
};

int run_check(const CLI::App& app, CheckArguments& arguments) {
  auto& [test, file, as_json] = arguments;
  if (fs::is_directory(file)) file = find_history(file);
  const std::string name = file == "-" ? "standard input" : file;
  std::optional<SavedTest> saved;
  if (fs::path(file).stem() == "history") saved = read_saved_test(fs::path(file).parent_path());
  if (saved) restore_options(*saved, app, test);
  const WorkloadSpec& spec = find_workload(test.workload);
  try {
    TrialResult results;
    if (saved && !saved->ending.error.empty()) {
      results = saved->ending;  // the history is incomplete
    } else {
      const History history = read_file_or_input(file);
      require_workload(spec.checker, without_final_writes(history));
      results = {check_history(spec.checker, history, {test.consistency_models}, test.strict,
                               saved ? std::optional(saved->facts) : std::nullopt)};
    }
    if (is_given(app, "--consistency-models") && !spec.has_transactions)
      add_notes({"--consistency-models does nothing in the workload " + spec.checker.name},
                results.notes);
    if (as_json) {
      CheckResult all = results.workload;
      for (const auto& [check_name, result] : results.other_checks)
        all.findings.insert(result.findings.begin(), result.findings.end());
      Json json = to_json(all);
      json["valid"] = to_json(results.verdict);
      if (!results.passed()) json["why"] = results.why();
      std::cout << dump_json(json, 2) << '\n';
    } else {
      std::cout << format_summary(results) << checked_line(resolve(test))
                << labeled_line("history", name + ", checked as " + spec.checker.name);
    }
    return exit_status_of(results);
  } catch (const HistoryError& error) {
    throw UsageError(fmt::format("{}: {}", name, error.what()));
  }
}

int run_report(const std::string& directory) {
  const std::filesystem::path path = directory;
  require_usage(exists(path / "results.json") || exists(path / "history.edn"),
                directory + " is not the directory of one test, store/<workload>/<time>");
  std::cout << write_report(path).string() << '\n';
  return exit_valid;
}

}  // namespace

RunCommand check_command(CLI::App& app) {
  const auto arguments = std::make_shared<CheckArguments>();
  arguments->test.workload = "";  // required, unless the test was saved
  app.add_option("FILE", arguments->file,
                 "history.jsonl, Maelstrom's history.edn, or their directory "
                 "(default: standard input). A saved test keeps its own options");
  add_switch(app, "--json", arguments->as_json, "print the checker's full result as JSON");
  add_test_options(app, arguments->test, {"--workload", "--strict", "--consistency-models"});
  return [&app, arguments](const Strings&) { return run_check(app, *arguments); };
}

RunCommand report_command(CLI::App& app) {
  const auto directory = std::make_shared<std::string>("store/latest");
  app.add_option("DIR", *directory, "the directory of the test")->capture_default_str();
  return [directory](const Strings&) { return run_report(*directory); };
}

}  // namespace eddy

#include "tests/eddy/report/store.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <ctime>
#include <fstream>
#include <map>
#include <stdexcept>
#include <system_error>

#include "tests/eddy/check/history.hpp"

namespace eddy {
namespace {

const std::map<std::string, double> latency_quantiles_by_name = {
    {"p50", 0.5}, {"p95", 0.95}, {"p99", 0.99}, {"max", 1}};

/// The locations of the metrics, other than latencies.
const std::map<std::string, std::string> metric_paths = {
    {"msgs/op", "/net/servers/msgs-per-op"},
    {"bytes/op", "/net/servers/bytes-per-op"},
    {"median-ms", "/workload/stable-latencies/0.5"},
    {"max-ms", "/workload/stable-latencies/1"},
    {"lag-s", "/workload/worst-realtime-lag/lag"}};

Json explanation_json(const Explanation& explanation) {
  Json json = to_json(explanation);
  json.erase("strict-only");  // it is part of the explanation, even without --strict
  json["source"] = explanation.source;
  json["active-faults"] = explanation.active_faults;
  return json;
}

Json result_json(const TrialResult& result) {
  Json json = {{"valid", to_json(result.verdict)}, {"notes", Json::array()}};
  for (const auto& [topic, note] : result.notes) json["notes"].push_back(note);
  if (!result.passed()) json["why"] = result.why();
  if (result.status() == TrialResult::Status::inconclusive) json["inconclusive"] = true;
  for (const Explanation& each : result.explanations)
    json["explanations"].push_back(explanation_json(each));
  if (!result.error.empty()) {
    json["error"] = result.error;
    return json;
  }
  json["workload"] = to_json(result.workload);
  for (const auto& [name, check] : result.other_checks)
    if (name != causes_source) json[name] = to_json(check);
  const OperationStats all = sum_of(result.stats);
  json["stats"].update({{"count", all.count()},
                        {"ok-count", all.ok},
                        {"fail-count", all.fail},
                        {"info-count", all.info}});
  json["latencies"] = Json::object();
  for (const auto& [f, stats] : result.stats)
    for (const auto& [name, q] : latency_quantiles_by_name)
      if (stats.ok > 0) json["latencies"][f][name] = stats.latency_ms(q);
  return json;
}

/// Returns the verdict of a check in results.json or results.edn.
Verdict verdict_in(const Json& check) {
  const Json* const valid = find_ptr(check, "valid");
  return !valid || !valid->is_boolean() ? Verdict::unknown
         : *valid == true               ? Verdict::valid
                                        : Verdict::invalid;
}

bool is_maelstrom_run(const fs::path& directory) {
  return fs::exists(directory / "history.edn") && !fs::exists(directory / "results.json");
}

/// Returns a setting from the jepsen.log of a test that Maelstrom ran, or null if it is missing.
Json setting_of(const fs::path& directory, const std::string& name) {
  const std::string log = read_file_if_any(directory / "jepsen.log");
  const std::string key = ':' + name + ' ';
  const auto at = log.find(key);
  if (at == std::string::npos) return nullptr;
  const auto begin = at + key.size();
  const bool is_list = log[begin] == '(' || log[begin] == '[';
  const auto end = is_list ? log.find_first_of(")]", begin) + 1 : log.find_first_of("\n}", begin);
  return read_edn(log.substr(begin, end - begin));
}

Json read_results_edn(const fs::path& directory) {
  const fs::path file = directory / "results.edn";
  return fs::exists(file) ? read_edn(read_file(file)) : Json::object();
}

Json read_maelstrom_options(const fs::path& directory) {
  const Json clients = setting_of(directory, "concurrency");
  const Json nodes = setting_of(directory, "nodes");
  Json options = {{"concurrency", clients},
                  {"node-count", nodes.is_array() ? Json(nodes.size()) : clients}};
  if (const Json name = setting_of(directory, "workload"); name.is_string())
    options["workload"] = name;
  for (const std::string name : setting_of(directory, "consistency-models"))
    options["consistency-models"].push_back(canonical_model_name(name));
  return options;
}

/// The verdict and the figures are Maelstrom's. eddy's checker only explains a verdict that it
/// shares.
Json read_maelstrom_results(const fs::path& directory) try {
  const History history = read_history(read_saved_history(directory));
  const Json options = read_maelstrom_options(directory);
  if (!options.contains("workload"))
    throw std::runtime_error("jepsen.log does not name the workload");
  const Checker& checker = find_checker(options["workload"]);
  const Json theirs = read_results_edn(directory);

  TrialResult result;
  const Verdict of_workload = verdict_in(theirs.value("workload", Json()));
  if (of_workload != Verdict::valid)
    result = {
        check_history(checker, history,
                      {options.value("consistency-models", CheckOptions().consistency_models)})};
  if (result.verdict != of_workload) result = {};
  result.verdict = verdict_in(theirs);
  result.stats = operation_stats(checker, history);
  for (const auto& [name, check] : theirs.items())
    if (check.is_object() && verdict_in(check) != Verdict::valid)
      result.explanations.push_back({{name, "Maelstrom reports " + short_json(check)}, name});
  if (theirs.empty())
    result.explanations = {
        {{"no-results", "Maelstrom wrote no results.edn; see jepsen.log."}, "error"}};

  Json json = result_json(result);
  json["options"] = options;
  for (const char* path : {"/net/servers", "/workload/stable-latencies", "/workload/lost-count",
                           "/workload/worst-realtime-lag"})
    if (const Json::json_pointer figure(path); theirs.contains(figure))
      json[figure] = theirs[figure];
  return json;
} catch (const HistoryError& error) {
  throw std::runtime_error(directory.string() + ": " + error.what());
}

/// Returns the local time to the millisecond, as in 20261123T221044.123.
std::string time_stamp() {
  const auto now = std::chrono::system_clock::now();
  const std::time_t seconds = std::chrono::system_clock::to_time_t(now);
  char stamp[32];
  std::strftime(stamp, sizeof stamp, "%Y%m%dT%H%M%S", std::localtime(&seconds));
  return fmt::format("{}.{:03}", stamp, now.time_since_epoch() / 1ms % 1000);
}

}  // namespace

fs::path create_store_directory(const fs::path& root, const std::string& workload) {
  const fs::path link = root / fmt::format("latest.{}", getpid());
  try {
    if (const auto old = fs::symlink_status(root / "latest"); exists(old) && !is_symlink(old))
      throw fs::filesystem_error("", root / "latest", std::make_error_code(std::errc::file_exists));
    fs::create_directories(root / workload);
    fs::path name = time_stamp();
    // Another trial may have begun in the same millisecond.
    while (!fs::create_directory(root / workload / name)) name = time_stamp();
    // Replace the link atomically: another trial may be doing the same.
    fs::create_symlink(workload / name, link);
    fs::rename(link, root / "latest");
    return root / workload / name;
  } catch (const fs::filesystem_error& error) {
    unlink(link.c_str());
    const fs::path& path = error.path2().empty() ? error.path1() : error.path2();
    throw std::system_error(error.code(), "cannot write " + path.string());
  }
}

std::string read_file(const fs::path& path) {
  std::ifstream in(path, std::ios::binary);
  if (!in) throw std::runtime_error("cannot open " + path.string());
  std::string text(fs::file_size(path), '\0');
  if (!in.read(text.data(), static_cast<std::streamsize>(text.size())))
    throw std::runtime_error("cannot read " + path.string());
  return text;
}

void write_file(const fs::path& path, const std::string& text) {
  const fs::path unfinished = fmt::format("{}.unfinished-{}", path.string(), getpid());
  errno = 0;
  std::ofstream file(unfinished, std::ios::binary);
  file << text;
  file.close();
  std::error_code error(errno == 0 ? EIO : errno, std::generic_category());
  if (file) fs::rename(unfinished, path, error);  // clears the error if it succeeds
  if (!error) return;
  std::error_code ignored;
  fs::remove(unfinished, ignored);
  throw std::system_error(error, "cannot write " + path.string());
}

void write_results(const fs::path& directory, const Trial& trial, const Json& provenance) {
  Json json = result_json(trial.result);
  json.update(provenance);
  if (trial.result.error.empty()) {
    json["net"] = trial.traffic.to_json();
    json["rate"] = {{"target", trial.test.options.rate}, {"achieved", trial.rate()}};
    json["was-busy"] = trial.was_busy();
  }
  write_file(directory / "results.json", dump_json(json, 2) + '\n');
}

Json read_results(const fs::path& directory) {
  if (is_maelstrom_run(directory)) return read_maelstrom_results(directory);
  const fs::path file = directory / "results.json";
  std::optional<Json> results = try_parse(read_file(file));
  if (!results || !results->is_object())
    throw std::runtime_error(file.string() + " is damaged: it is not a JSON object");
  return std::move(*results);
}

std::string read_saved_history(const fs::path& directory) {
  if (is_maelstrom_run(directory)) return edn_to_jsonl(read_file(directory / "history.edn"));
  return read_file_if_any(directory / "history.jsonl");
}

std::optional<SavedTest> read_saved_test(const fs::path& directory) try {
  if (is_maelstrom_run(directory) && fs::exists(directory / "jepsen.log")) {
    SavedTest saved = {read_maelstrom_options(directory)};
    const Json availability = read_results_edn(directory).value(availability_check, Json());
    if (verdict_in(availability) == Verdict::invalid)  // the only check that needs an option
      saved.facts.checks[availability_check].add(availability_check,
                                                 Sentence("Maelstrom reports {}", availability));
    return saved;
  }
  const bool is_ours = fs::exists(directory / "report.html");  // then it must not be damaged
  const Json results =
      is_ours ? read_results(directory)
              : try_parse(read_file_if_any(directory / "results.json")).value_or(Json());
  if (!results.contains("options")) return std::nullopt;

  SavedTest saved = {results["options"], {.was_explored = results.contains("schedule")}};
  saved.ending.error = results.value("error", "");
  saved.ending.verdict = verdict_in(results);
  for (const auto& [name, check] : results.items())
    if (name != workload_check && check.contains("findings"))
      for (const Json& finding : check["findings"])
        saved.facts.checks[name].add(
            finding.value("kind", ""), finding.value("text", ""), {},
            finding.contains("harmless") ? Verdict::valid
            : name == budget_check       ? Verdict::unknown
                                         : Verdict::invalid,
            finding.contains("strict-only") || finding.contains("harmless"));
  return saved;
} catch (const std::exception& error) {
  throw UsageError(error.what());
}

std::optional<Json::json_pointer> find_metric(const std::string& name) {
  if (metric_paths.contains(name)) return Json::json_pointer(metric_paths.at(name));
  for (const auto& [quantile, q] : latency_quantiles_by_name)
    if (const std::string suffix = '-' + quantile + "-ms"; name.ends_with(suffix))
      return Json::json_pointer("/latencies") / name.substr(0, name.rfind(suffix)) / quantile;
  return std::nullopt;
}

}  // namespace eddy

#include "tests/eddy/report/results_file.hpp"

#include <set>
#include <stdexcept>

#include "tests/eddy/check/edn.hpp"
#include "tests/eddy/report/store.hpp"

namespace eddy {
namespace {

namespace fs = std::filesystem;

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
  if (!explanation.cause.empty()) json["cause"] = explanation.cause;
  return json;
}

Json result_json(const TrialResult& result) {
  Json json = {{"valid", to_json(result.verdict)}, {"notes", result.notes}};
  if (!result.passed()) json["why"] = result.why();
  for (const Explanation& each : result.explanations)
    json["explanations"].push_back(explanation_json(each));
  if (!result.error.empty()) {
    json["error"] = result.error;
    return json;
  }
  json["workload"] = to_json(result.workload);
  for (const auto& [name, check] : result.other_checks) json[name] = to_json(check);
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

Json read_maelstrom_results(const fs::path& directory) try {
  const History history = read_history(read_saved_history(directory));
  const Json workload = setting_of(directory, "workload");
  if (!workload.is_string()) throw std::runtime_error("jepsen.log does not name the workload");
  const Checker& checker = find_checker(workload.get<std::string>());
  Json json = result_json({check_history(checker, history, {read_models(directory)})});
  const Json clients = setting_of(directory, "concurrency");
  const Json nodes = setting_of(directory, "nodes");
  json["options"] = {{"workload", workload},
                     {"concurrency", clients},
                     {"node-count", nodes.is_array() ? Json(nodes.size()) : clients}};

  const fs::path file = directory / "results.edn";
  const Json theirs = fs::exists(file) ? read_edn(read_file(file)) : Json();
  const Json* const valid = find_ptr(theirs, "valid");
  const Json* const net = find_ptr(theirs, "net");
  json["maelstrom"]["valid"] = valid ? *valid : to_json(Verdict::unknown);
  if (net && net->contains("servers")) json["net"] = *net;
  return json;
} catch (const HistoryError& error) {
  throw std::runtime_error(directory.string() + ": " + error.what());
}

}  // namespace

void write_results(const fs::path& directory, const Trial& trial, const Provenance& from) {
  Json json = result_json(trial.result);
  json.update({{"options", from.options}, {"again", from.again}, {"build", from.build}});
  if (!from.schedule.is_null()) json["schedule"] = from.schedule;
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

Strings read_models(const fs::path& directory) try {
  if (fs::exists(directory / "results.json"))
    return read_results(directory).at("options").at("consistency-models");
  const Json setting = setting_of(directory, "consistency-models");
  if (!setting.is_array()) return CheckOptions().consistency_models;
  Strings models;
  for (const std::string name : setting) models.push_back(canonical_model_name(name));
  return models;
} catch (const std::exception& error) {
  throw HistoryError(error.what());
}

SavedResults parse_results(const Json& results) {
  SavedResults saved = {.has_error = results.contains("error"),
                        .why = results.value("why", ""),
                        .notes = results.value("notes", Strings()),
                        .was_busy = results.value("was-busy", false)};
  const Json valid = results.value("maelstrom", results).value("valid", Json());
  if (valid.is_boolean()) saved.verdict = valid == true ? Verdict::valid : Verdict::invalid;

  std::set<std::string> sources;
  for (const Json& each : results.value("explanations", Json::array()))
    sources.insert(each.value("source", ""));
  sources.erase(causes_source);
  saved.lacks_only_availability = sources.size() == 1 && sources.contains(availability_check);

  for (const auto& [name, path] : metric_paths)
    if (const Json value = results.value(Json::json_pointer(path), Json()); value.is_number())
      saved.metrics[name] = value.get<double>();
  const Json latencies = results.value("latencies", Json::object());
  for (const auto& [f, by_quantile] : latencies.items())
    for (const auto& [name, ms] : by_quantile.items())
      saved.metrics[f + '-' + name + "-ms"] = ms.get<double>();
  return saved;
}

bool is_metric(const std::string& name) {
  for (const auto& [quantile_name, q] : latency_quantiles_by_name)
    if (name.ends_with('-' + quantile_name + "-ms")) return true;
  return metric_paths.contains(name);
}

}  // namespace eddy

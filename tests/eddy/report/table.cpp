#include "tests/eddy/report/table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <map>
#include <set>
#include <stdexcept>

#include "tests/eddy/check/results.hpp"
#include "tests/eddy/report/report.hpp"
#include "tests/eddy/report/store.hpp"

namespace eddy {
namespace {

/// Returns the location of a metric in results.json.
Json::json_pointer path_of(const std::string& metric) {
  static const std::map<std::string, std::string> paths = {
      {"msgs/op", "/net/servers/msgs-per-op"},
      {"bytes/op", "/net/servers/bytes-per-op"},
      {"median-ms", "/workload/stable-latencies/0.5"},
      {"max-ms", "/workload/stable-latencies/1"},
      {"lag-s", "/workload/worst-realtime-lag/lag"}};
  if (paths.contains(metric)) return Json::json_pointer(paths.at(metric));
  for (const std::string quantile : {"p50", "p95", "p99", "max"})
    if (const std::string end = "-" + quantile + "-ms"; metric.ends_with(end))
      return Json::json_pointer("/latencies") / metric.substr(0, metric.size() - end.size()) /
             quantile;
  throw UsageError(fmt::format("there is no metric '{}'", metric));
}

std::string format_metric(const Json& number) {
  if (!number.is_number()) return "missing";
  if (number < 100) return fmt::format("{:.3g}", number.get<double>());
  return fmt::format("{:.0f}", number.get<double>());
}

/// Whether the test is invalid only because too few operations succeeded.
bool only_unavailable(const Json& results) {
  std::set<Json> parts;
  for (const Json& each : results.value("explanations", Json::array()))
    parts.insert(each.value("part", ""));
  parts.erase(causes_source);
  return parts == std::set<Json>{availability_check};
}

}  // namespace

Json make_row(const Json& results, const Limits& limits) {
  const Json valid = results.value("valid", Json());
  std::string verdict = valid == true ? "valid" : valid == false ? "invalid" : "unknown";
  if (results.contains("error")) verdict = "failed";
  Json metrics = Json::array();
  bool exceeds_count = false;  // of messages or bytes, which never earns a second run
  const auto add = [&](const std::string& name, const Json& limit) {
    const Json value = results.value(path_of(name), Json());
    const bool kept = limit.is_null() || (value.is_number() && value < limit);
    if (!kept && valid == true) verdict = "over limit";
    exceeds_count |= !kept && name.ends_with("/op");
    metrics.push_back({{"name", name}, {"value", value}, {"limit", limit}, {"kept", kept}});
  };
  if (verdict != "failed")
    for (const auto& [name, limit] : limits) add(name, limit);
  for (const char* name : {"msgs/op", "bytes/op", "lag-s"})
    if (results.contains(path_of(name)) && std::ranges::count(limits, name, &Limit::first) == 0)
      add(name, nullptr);

  const bool was_busy = results.value("/lateness/matters"_json_pointer, false);
  const bool was_only_slow =
      !exceeds_count && (verdict == "over limit" || only_unavailable(results));
  std::string why = results.value("why", "");
  if (was_busy && verdict == "over limit") {
    verdict = "unknown";
    why = "the machine was busy, so these metrics say nothing about the node";
  }
  return {{"verdict", verdict},
          {"why", why},
          {"metrics", metrics},
          {"may-repeat", was_busy && was_only_slow}};
}

std::string format_metrics(const Json& row) {
  std::string text;
  for (const Json& metric : row["metrics"]) {
    if (!text.empty()) text += ", ";
    text += fmt::format("{} {}", metric["name"].get<std::string>(), format_metric(metric["value"]));
    if (metric["limit"].is_null()) continue;
    const char* const relation = metric["kept"] == true ? "<" : "NOT <";
    text += fmt::format(" ({} {})", relation, format_metric(metric["limit"]));
  }
  return text;
}

void write_table(const std::filesystem::path& directory, Json table) {
  table["time"] = std::time(nullptr);
  for (Json& row : table["rows"])
    row["why"] = escape_controls(row.value("why", ""));  // it may quote a node
  std::string data = dump_json(table);
  // Escape '<' so that the data cannot close the script element.
  for (std::size_t at = 0; (at = data.find('<', at)) != std::string::npos;)
    data.replace(at, 1, "\\u003c");
  constexpr std::string_view marker = "<!--data-->";
  std::string page(table_page);
  page.replace(page.find(marker), marker.size(), data);
  write_file(directory / "index.html", page);
}

}  // namespace eddy

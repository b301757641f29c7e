#include "tests/eddy/report/table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <functional>
#include <map>
#include <set>
#include <stdexcept>

#include "tests/eddy/check/results.hpp"
#include "tests/eddy/report/report.hpp"
#include "tests/eddy/report/store.hpp"

namespace eddy {
namespace {

namespace fs = std::filesystem;

/// Where the results have a figure: latencies are `send-p99-ms`.
Json::json_pointer path_of(const std::string& figure) {
  static const std::map<std::string, std::string> paths = {
      {"msgs/op", "/net/servers/msgs-per-op"},
      {"bytes/op", "/net/servers/bytes-per-op"},
      {"median-ms", "/workload/stable-latencies/0.5"},
      {"max-ms", "/workload/stable-latencies/1"},
      {"lag-s", "/workload/worst-realtime-lag/lag"}};
  if (paths.contains(figure)) return Json::json_pointer(paths.at(figure));
  for (const std::string quantile : {"p50", "p95", "p99", "max"})
    if (const std::string end = "-" + quantile + "-ms"; figure.ends_with(end))
      return Json::json_pointer("/latencies") / figure.substr(0, figure.size() - end.size()) /
             quantile;
  throw std::invalid_argument(fmt::format("there is no figure '{}'", figure));
}

std::string digits(const Json& number) {
  if (!number.is_number()) return "missing";
  if (number < 100) return fmt::format("{:.3g}", number.get<double>());
  return fmt::format("{:.0f}", number.get<double>());
}

/// Whether the test is invalid only because too few operations succeeded.
bool only_unavailable(const Json& results) {
  std::set<Json> parts;
  for (const Json& each : results.value("explanations", Json::array()))
    parts.insert(each.value("part", ""));
  parts.erase(possible_cause);
  return parts == std::set<Json>{"availability"};
}

}  // namespace

Json row_of(const Json& results, const Limits& limits) {
  const Json valid = results.value("valid", Json());
  std::string verdict = results.contains("error") ? "failed"
                        : valid == true           ? "valid"
                        : valid == false          ? "invalid"
                                                  : "unknown";
  Json figures = Json::array();
  const auto add = [&](const std::string& name, const Json& limit) {
    const Json value = results.value(path_of(name), Json());
    const bool kept = limit.is_null() || (value.is_number() && value < limit);
    if (!kept && valid == true) verdict = "over limit";
    figures.push_back({{"name", name}, {"value", value}, {"limit", limit}, {"kept", kept}});
  };
  std::string why = results.value("why", "");
  const bool was_busy = results.value("/lateness/matters"_json_pointer, false);
  if (verdict != "failed")
    for (const auto& [figure, limit] : limits) add(figure, limit);
  const bool misses_count = std::any_of(figures.begin(), figures.end(), [](const Json& figure) {
    return figure["name"].get<std::string>().ends_with("/op") && figure["kept"] == false;
  });
  const bool only_slow = !misses_count && (verdict == "over limit" || only_unavailable(results));
  if (verdict == "over limit") {
    // Maelstrom does not say whether the machine was busy.
    const double share = !results.contains("maelstrom")
                             ? 1
                             : results.value("/rate/achieved"_json_pointer, 1.0) /
                                   results.value("/rate/target"_json_pointer, 1.0);
    if (was_busy || share < 0.5) {
      verdict = "unknown";
      why = "the machine was busy";
      if (!was_busy) why = fmt::format("only {} % of the operations ran", digits(100 * share));
      why += ", so these figures say nothing about the node";
    }
  }
  for (const char* name : {"msgs/op", "bytes/op", "lag-s"}) {
    const auto has_name = [&](const auto& limit) { return limit.first == name; };
    if (results.contains(path_of(name)) && std::ranges::none_of(limits, has_name))
      add(name, nullptr);
  }
  return {{"verdict", verdict},
          {"why", why},
          {"figures", figures},
          {"may-repeat", was_busy && only_slow}};
}

std::string figures_text(const Json& row) {
  std::string text;
  for (const Json& figure : row["figures"]) {
    if (!text.empty()) text += ", ";
    text += fmt::format("{} {}", figure["name"].get<std::string>(), digits(figure["value"]));
    if (figure["limit"].is_null()) continue;
    const char* const relation = figure["kept"] == true ? "<" : "NOT <";
    text += fmt::format(" ({} {})", relation, digits(figure["limit"]));
  }
  return text;
}

void write_table(const fs::path& directory, Json table) {
  table["time"] = std::time(nullptr);
  for (Json& row : table["rows"])
    row["why"] = printable(row.value("why", ""));  // it may quote a node
  std::string data = json_text(table);
  for (std::size_t at = 0; (at = data.find('<', at)) != std::string::npos;)  // no tag or comment
    data.replace(at, 1, "\\u003c");
  constexpr std::string_view marker = "<!--data-->";
  std::string page(table_page);
  page.replace(page.find(marker), marker.size(), data);
  write_file(directory / "index.html", page);
}

void write_index(const fs::path& directory) {
  constexpr std::size_t max_tests = 200;
  std::multimap<fs::file_time_type, fs::path, std::greater<>> tests;
  for (auto entry = fs::recursive_directory_iterator(directory); entry != fs::end(entry); ++entry) {
    const fs::path file = entry->path();
    if (file.filename() == "node-logs") entry.disable_recursion_pending();  // may have thousands
    if (file.filename() == "results.json" && fs::exists(file.parent_path() / "report.html"))
      tests.emplace(entry->last_write_time(), file);
  }
  Json rows = Json::array();
  for (const auto& [time, file] : tests) {
    if (rows.size() == max_tests) break;
    Json results;
    try {
      results = read_results(file.parent_path());
    } catch (const std::runtime_error& error) {
      results = {{"error", error.what()}, {"why", error.what()}};
    }
    const fs::path test = file.parent_path().lexically_relative(directory);
    rows.push_back(row_of(results));
    rows.back().update({{"name", results.value("/options/workload"_json_pointer, "")},
                        {"title", test.generic_string()},
                        {"options", results.value("again", "")},
                        {"report", (test / "report.html").generic_string()}});
  }
  write_table(directory, {{"title", "Tests"}, {"subtitle", directory.string()}, {"rows", rows}});
}

}  // namespace eddy

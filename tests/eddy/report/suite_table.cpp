#include "tests/eddy/report/suite_table.hpp"

#include <fmt/format.h>

#include <ctime>

#include "tests/eddy/report/store.hpp"

namespace eddy {
namespace {

const char* name_of(SuitePart::Status status) {
  constexpr const char* names[] = {"valid",      "unknown", "not run",
                                   "over limit", "invalid", "failed"};
  return names[static_cast<int>(status)];
}

std::string format_figure(std::optional<double> figure) {
  if (!figure) return "missing";
  return *figure < 100 ? fmt::format("{:.3g}", *figure) : fmt::format("{:.0f}", *figure);
}

/// Returns "msgs/op 1.08 (< 30)".
std::string format_metric(const PartMetric& metric) {
  const std::string text = metric.name + ' ' + format_figure(metric.value);
  if (!metric.limit || !metric.value) return text;
  return text + (metric.meets_limit() ? " (< " : " (over the limit of ") +
         format_figure(metric.limit) + ')';
}

/// Returns a row in the format that table.html reads.
Json row_of(const SuitePart& part) {
  Json metrics = Json::array();
  for (const PartMetric& metric : part.metrics)
    metrics.push_back({{"name", metric.name},
                       {"value", metric.value ? Json(*metric.value) : Json()},
                       {"limit", metric.limit ? Json(*metric.limit) : Json()},
                       {"meets-limit", metric.meets_limit()}});
  return {{"name", part.name},
          {"title", part.title},
          {"options", part.options},
          {"program", part.program.filename().string()},
          {"verdict", name_of(part.status)},
          {"why", escape_controls(part.why)},
          {"metrics", metrics},
          {"notes", part.notes},
          {"report", part.report}};
}

}  // namespace

std::string format_row(const SuitePart& part) {
  Strings metrics;
  for (const PartMetric& metric : part.metrics) metrics.push_back(format_metric(metric));
  std::string text = fmt::format("{:14} {:11}{:19} {}\n", part.name, name_of(part.status),
                                 part.program.filename().string(), join(metrics, ", "));
  if (!part.why.empty()) text += fmt::format("{:26}{}\n", "", part.why);
  for (const std::string& note : part.notes) text += fmt::format("{:26}note: {}\n", "", note);
  return text;
}

Json write_table(const std::filesystem::path& directory, const std::string& title,
                 const std::string& subtitle, const std::vector<SuitePart>& parts) {
  Json table = {{"title", title}, {"subtitle", subtitle}, {"time", std::time(nullptr)}};
  for (const SuitePart& part : parts) table["rows"].push_back(row_of(part));
  std::string data = dump_json(table);
  // Escape '<' so that the data cannot close the script element.
  for (std::size_t at = 0; (at = data.find('<', at)) != std::string::npos;)
    data.replace(at, 1, "\\u003c");
  constexpr std::string_view marker = "<!--data-->";
  std::string page(table_page);
  page.replace(page.find(marker), marker.size(), data);
  write_file(directory / "index.html", page);
  return table;
}

}  // namespace eddy

#include "tests/eddy/report/summary.hpp"

#include <fmt/format.h>

#include "tests/eddy/check/explanations.hpp"

namespace eddy {
namespace {

/// Returns the verdict with its first explanations, or the error, and then the notes.
std::string verdict_lines(const Results& results) {
  constexpr std::size_t max_explanations = 3;
  constexpr const char* names[] = {"valid", "unknown", "INVALID"};
  const std::vector<Explanation>& explanations = results.explanations;
  std::string text = "error       " + results.error + '\n';
  if (results.error.empty()) {
    text = fmt::format("verdict     {}\n", names[static_cast<int>(results.verdict)]);
    for (std::size_t i = 0; i < std::min(explanations.size(), max_explanations); ++i)
      text += fmt::format("{:12}{}\n", i == 0 ? "why" : "",
                          join(format_explanation(explanations[i]), "\n              - "));
    if (explanations.size() > max_explanations)
      text += fmt::format("{:12}and {} more, see the report\n", "",
                          explanations.size() - max_explanations);
  }
  for (const std::string& note : results.notes) text += "note        " + note + '\n';
  if (results.passed())
    for (const auto& [kind, note] : strict_only_notes(results))
      // Silenced nodes are already listed in results.notes.
      if (kind != finding_kind::silenced) text += "note        " + note + '\n';
  return text;
}

std::string operations_line(const Results& results) {
  const OperationStats all = sum_of(results.stats);
  return fmt::format("operations  {} (ok {}, fail {}, info {})\n", all.count(), all.ok, all.fail,
                     all.info);
}

std::string traffic_lines(const Trial& trial) {
  const Traffic& traffic = trial.traffic;
  std::string text;
  if (const double target = trial.options.rate; target > 0)
    text =
        fmt::format("rate        {:.2f} of {:.2f} operations per second\n", trial.rate(), target);
  text += fmt::format("messages    {} in all, {} between servers",
                      traffic.client_messages + traffic.server_messages, traffic.server_messages);
  if (traffic.operations > 0)
    text += fmt::format(", {:.2f} per operation", traffic.messages_per_operation());
  text += fmt::format("\nbytes       {} between servers", traffic.server_bytes);
  if (traffic.operations > 0)
    text += fmt::format(", {:.0f} per operation", traffic.bytes_per_operation());
  return text + '\n';
}

std::string latency_lines(const Results& results) {
  std::string text;
  for (const auto& [f, each] : results.stats)
    if (each.ok > 0)
      text += fmt::format("latency     {}: median {:.2f}, p99 {:.2f}, max {:.2f} ms\n", f,
                          each.latency_ms(0.5), each.latency_ms(0.99), each.latency_ms(1));
  return text + results.workload.summary;
}

}  // namespace

std::string format_summary(const Trial& trial) {
  const Results& results = trial.results;
  if (!results.passed()) return verdict_lines(results);  // the metrics are in the report
  return verdict_lines(results) + operations_line(results) + traffic_lines(trial) +
         latency_lines(results);
}

std::string format_summary(const Results& results) {
  return verdict_lines(results) + operations_line(results) + latency_lines(results);
}

}  // namespace eddy

#include "tests/eddy/report/summary.hpp"

#include <fmt/format.h>

#include "tests/eddy/check/explanations.hpp"

namespace eddy {
namespace {

/// Returns the verdict with its first explanations, or the error, and then the notes.
std::string verdict_lines(const Outcome& outcome) {
  constexpr std::size_t max_explanations = 3;
  constexpr const char* names[] = {"valid", "unknown", "INVALID"};
  const std::vector<Explanation>& explanations = outcome.explanations;
  std::string text = "error       " + outcome.error + '\n';
  if (outcome.error.empty()) {
    text = fmt::format("verdict     {}\n", names[static_cast<int>(outcome.verdict)]);
    for (std::size_t i = 0; i < std::min(explanations.size(), max_explanations); ++i)
      text += fmt::format("{:12}{}\n", i == 0 ? "why" : "",
                          join(format_explanation(explanations[i]), "\n              - "));
    if (explanations.size() > max_explanations)
      text += fmt::format("{:12}and {} more\n", "", explanations.size() - max_explanations);
  }
  for (const std::string& note : outcome.notes) text += "note        " + note + '\n';
  if (outcome.passed())
    for (const auto& [kind, note] : strict_only_notes(outcome))
      // Silenced nodes are already listed in outcome.notes.
      if (kind != finding_kind::silenced) text += "note        " + note + '\n';
  return text;
}

/// Returns the counts of the operations, then the `traffic` lines, and then the latencies.
std::string metric_lines(const Outcome& outcome, const std::string& traffic) {
  const OperationStats all = sum_of(outcome.stats);
  std::string text = fmt::format("operations  {} (ok {}, fail {}, info {})\n{}", all.count(),
                                 all.ok, all.fail, all.info, traffic);
  for (const auto& [f, each] : outcome.stats)
    if (each.ok > 0)
      text += fmt::format("latency     {}: median {:.2f}, p99 {:.2f}, max {:.2f} ms\n", f,
                          each.latency_ms(0.5), each.latency_ms(0.99), each.latency_ms(1));
  return text + outcome.workload.summary;
}

}  // namespace

std::string format_summary(const Trial& trial) {
  const Outcome& outcome = trial.outcome;
  if (!outcome.passed()) return verdict_lines(outcome);  // the metrics are in the report
  const Traffic& traffic = trial.traffic;
  std::string lines;
  if (const double rate = trial.test.rate; rate > 0)
    lines = fmt::format("rate        {:.2f} of {:.2f} operations per second\n", trial.rate(), rate);
  lines += fmt::format("messages    {} in all, {} between servers, {:.2f} per operation\n",
                       traffic.client_messages + traffic.server_messages, traffic.server_messages,
                       traffic.messages_per_operation());
  lines += fmt::format("bytes       {} between servers, {:.0f} per operation\n",
                       traffic.server_bytes, traffic.bytes_per_operation());
  return verdict_lines(outcome) + metric_lines(outcome, lines);
}

std::string format_summary(const Outcome& outcome) {
  return verdict_lines(outcome) + metric_lines(outcome, "");
}

}  // namespace eddy

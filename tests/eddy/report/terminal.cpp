#include "tests/eddy/report/terminal.hpp"

#include "tests/eddy/check/explanations.hpp"

namespace eddy {
namespace {

/// Returns the verdict with its first explanations, or the error, and then the notes.
std::string verdict_lines(const Outcome& outcome) {
  constexpr std::size_t max_explanations = 3;
  constexpr const char* names[] = {"valid", "unknown", "INVALID"};
  if (!outcome.error.empty()) return labeled("error", outcome.error) + note_lines(outcome.notes);
  const std::vector<Explanation>& all = outcome.explanations;
  std::string text = labeled("verdict", names[static_cast<int>(outcome.verdict)]);
  for (std::size_t i = 0; i < std::min(all.size(), max_explanations); ++i)
    text += labeled(i == 0 ? "why" : "", join(format_explanation(all[i]), "\n              - "));
  if (all.size() > max_explanations)
    text += labeled("", "and {} more", all.size() - max_explanations);
  text += note_lines(outcome.notes);
  if (outcome.passed())
    for (const auto& [kind, note] : strict_only_notes(outcome))
      if (kind != finding_kind::silenced) text += labeled("note", note);  // among the notes already
  return text;
}

/// Returns the counts of the operations, then the `traffic` lines, and then the latencies.
std::string metric_lines(const Results& results, const std::string& traffic) {
  const OperationStats all = sum_of(results.stats);
  std::string text = labeled("operations", "{} (ok {}, fail {}, info {})", all.count(), all.ok,
                             all.fail, all.info);
  text += traffic;
  for (const auto& [f, each] : results.stats)
    if (each.ok > 0)
      text += labeled("latency", "{}: median {:.2f}, p99 {:.2f}, max {:.2f} ms", f,
                      each.latency_ms(0.5), each.latency_ms(0.99), each.latency_ms(1));
  for (const auto& [name, summary] : results.workload.summaries) text += labeled(name, summary);
  return text;
}

}  // namespace

std::string labeled(const std::string& label, const std::string& text) {
  return fmt::format("{:11} {}\n", label, text);
}

std::string note_lines(const Strings& notes) {
  std::string text;
  for (const std::string& note : notes) text += labeled("note", note);
  return text;
}

std::string format_summary(const Trial& trial) {
  const Outcome& outcome = trial.outcome;
  if (!outcome.passed()) return verdict_lines(outcome);  // the metrics are in the report
  const Traffic& traffic = trial.traffic;
  std::string lines;
  if (trial.test.rate > 0)
    lines =
        labeled("rate", "{:.2f} of {:.2f} operations per second", trial.rate(), trial.test.rate);
  lines += labeled("messages", "{} in all, {} between servers, {:.2f} per operation",
                   traffic.client_messages + traffic.server_messages, traffic.server_messages,
                   traffic.messages_per_operation());
  lines += labeled("bytes", "{} between servers, {:.0f} per operation", traffic.server_bytes,
                   traffic.bytes_per_operation());
  return verdict_lines(outcome) + metric_lines(outcome, lines);
}

std::string format_summary(const Outcome& outcome) {
  return verdict_lines(outcome) + metric_lines(outcome, "");
}

}  // namespace eddy

#include "tests/eddy/report/terminal.hpp"

#include "tests/eddy/check/explanations.hpp"

namespace eddy {
namespace {

/// Returns the verdict with its first explanations, or the error, and then the notes.
std::string verdict_lines(const TrialResult& result) {
  constexpr const char* names[] = {"valid", "unknown", "INVALID"};
  if (!result.error.empty()) return labeled_line("error", result.error) + note_lines(result.notes);
  const std::vector<Explanation>& all = result.explanations;
  std::string text = labeled_line("verdict", names[static_cast<int>(result.verdict)]);
  const std::vector<Explanation> shown = result.main_explanations();
  for (const Explanation& each : shown)
    text += labeled_line(&each == shown.data() ? "why" : "",
                         join(format_explanation(each), "\n              - "));
  if (all.size() > shown.size()) text += labeled_line("", "and {} more", all.size() - shown.size());
  return text + note_lines(result.notes);
}

/// Returns the counts of the operations, then the `traffic` lines, and then the latencies.
std::string metric_lines(const HistoryResult& results, const std::string& traffic) {
  const OperationStats all = sum_of(results.stats);
  std::string text = labeled_line("operations", "{} (ok {}, fail {}, info {})", all.count(), all.ok,
                                  all.fail, all.info);
  text += traffic;
  for (const auto& [f, each] : results.stats)
    if (each.ok > 0)
      text += labeled_line("latency", "{}: median {:.2f}, p99 {:.2f}, max {:.2f} ms", f,
                           each.latency_ms(0.5), each.latency_ms(0.99), each.latency_ms(1));
  for (const auto& [label, line] : results.workload.summaries) text += labeled_line(label, line);
  return text;
}

}  // namespace

std::string labeled_line(const std::string& label, const std::string& text) {
  return fmt::format("{:11} {}\n", label, text);
}

std::string note_lines(const Notes& notes) {
  std::string text;
  for (const auto& [topic, note] : notes) text += labeled_line("note", note);
  return text;
}

std::string checked_line(const Test& test) {
  Strings items;
  if (test.spec->has_transactions) items = test.options.consistency_models;
  items.push_back(test.options.strict ? "strict mode" : "the workload's rules");
  if (test.options.quiescent && test.options.simulate) items.push_back("quiescence");
  const std::string tolerance =
      test.tolerance ? crash_tolerance_names[static_cast<std::size_t>(*test.tolerance)]
                     : "not checked";
  return labeled_line("checked", "{}; crash tolerance: {}", join(items, ", "), tolerance);
}

std::string format_trial(const Trial& trial) {
  const TrialResult& result = trial.result;
  if (!result.passed()) return verdict_lines(result) + checked_line(trial.test);
  const Traffic& traffic = trial.traffic;
  std::string lines;
  if (const double target = trial.test.options.rate; target > 0)
    lines = labeled_line("rate", "{:.2f} of {:.2f} operations per second", trial.rate(), target);
  lines += labeled_line("messages", "{} total, {} between servers, {:.2f} per operation",
                        traffic.client_messages + traffic.server_messages, traffic.server_messages,
                        traffic.messages_per_operation());
  lines += labeled_line("bytes", "{} between servers, {:.0f} per operation", traffic.server_bytes,
                        traffic.bytes_per_operation());
  return verdict_lines(result) + metric_lines(result, lines) + checked_line(trial.test);
}

std::string format_summary(const TrialResult& result) {
  return verdict_lines(result) + (result.error.empty() ? metric_lines(result, "") : "");
}

}  // namespace eddy

#include "tests/eddy/report/terminal.hpp"

#include <fmt/format.h>

#include "tests/eddy/check/explanations.hpp"

namespace eddy {
namespace {

template <class... Args>
std::string line(const char* label, fmt::format_string<Args...> format, Args&&... args) {
  return labeled(label, fmt::format(format, std::forward<Args>(args)...));
}

std::string note_lines(const Strings& notes) {
  std::string text;
  for (const std::string& note : notes) text += labeled("note", note);
  return text;
}

/// Returns the verdict with its first explanations, or the error, and then the notes.
std::string verdict_lines(const Outcome& outcome) {
  constexpr std::size_t max_explanations = 3;
  constexpr const char* names[] = {"valid", "unknown", "INVALID"};
  if (!outcome.error.empty()) return labeled("error", outcome.error) + note_lines(outcome.notes);
  const std::vector<Explanation>& all = outcome.explanations;
  std::string text = labeled("verdict", names[static_cast<int>(outcome.verdict)]);
  for (std::size_t i = 0; i < std::min(all.size(), max_explanations); ++i)
    text += labeled(i == 0 ? "why" : "", join(format_explanation(all[i]), "\n              - "));
  if (all.size() > max_explanations) text += line("", "and {} more", all.size() - max_explanations);
  text += note_lines(outcome.notes);
  if (outcome.passed())
    for (const auto& [kind, note] : strict_only_notes(outcome))
      if (kind != finding_kind::silenced) text += labeled("note", note);  // among the notes already
  return text;
}

/// Returns the counts of the operations, then the `traffic` lines, and then the latencies.
std::string metric_lines(const Results& results, const std::string& traffic) {
  const OperationStats all = sum_of(results.stats);
  std::string text =
      line("operations", "{} (ok {}, fail {}, info {})", all.count(), all.ok, all.fail, all.info);
  text += traffic;
  for (const auto& [f, each] : results.stats)
    if (each.ok > 0)
      text += line("latency", "{}: median {:.2f}, p99 {:.2f}, max {:.2f} ms", f,
                   each.latency_ms(0.5), each.latency_ms(0.99), each.latency_ms(1));
  for (const auto& [name, summary] : results.workload.summaries) text += labeled(name, summary);
  return text;
}

std::string coverage_lines(const SeedResults& results, const Test& base) {
  std::string text =
      line("covered", "{:.0f} s of load, {} operations", results.load_s, results.operations);
  Strings counts;
  Faults untried = all_faults();
  for (const auto& [fault, count] : results.faults) {
    counts.push_back(fmt::format("{} {}", count, fault_kind(fault).name));
    std::erase(untried, fault);
  }
  if (!counts.empty()) text += labeled("faults", join(counts, ", "));
  if (!untried.empty())
    text += line("not tried", "{} (or no effect)", join(fault_names(untried), ", "));
  if (base.spec->has_transactions) text += labeled("checked", join(base.consistency_models, ", "));
  return text;
}

std::string verdict_line(const Exploration& found) {
  const std::uint64_t run = found.sum(&Level::run), inconclusive = found.sum(&Level::inconclusive);
  if (found.failure) return line("fails", "schedule {}: {}", run, found.failure->anomalies);
  if (found.interrupted) return line("interrupted", "after {} schedules; none failed", run);
  if (found.levels[0].inconclusive > 0)
    return line("unknown", "some type of operation never succeeded, even in the regular schedule");
  if (found.verdict == Verdict::unknown)
    return line("unknown", "{} of {} schedules were inconclusive", inconclusive, run);
  if (inconclusive == 0) return line("passes", "all {} schedules", run);
  return line("passes", "{} of {} schedules; the others were inconclusive", run - inconclusive,
              run);
}

}  // namespace

std::string labeled(const std::string& label, const std::string& text) {
  return fmt::format("{:11} {}\n", label, text);
}

std::string format_summary(const Trial& trial) {
  const Outcome& outcome = trial.outcome;
  if (!outcome.passed()) return verdict_lines(outcome);  // the metrics are in the report
  const Traffic& traffic = trial.traffic;
  std::string lines;
  if (trial.test.rate > 0)
    lines = line("rate", "{:.2f} of {:.2f} operations per second", trial.rate(), trial.test.rate);
  lines += line("messages", "{} in all, {} between servers, {:.2f} per operation",
                traffic.client_messages + traffic.server_messages, traffic.server_messages,
                traffic.messages_per_operation());
  lines += line("bytes", "{} between servers, {:.0f} per operation", traffic.server_bytes,
                traffic.bytes_per_operation());
  return verdict_lines(outcome) + metric_lines(outcome, lines);
}

std::string format_summary(const Outcome& outcome) {
  return verdict_lines(outcome) + metric_lines(outcome, "");
}

std::string format_summary(const SeedResults& results, const Test& base) {
  constexpr std::size_t max_listed_failures = 20;
  std::string text = line("tests", "{} passed, {} inconclusive, {} failed (first seed: {}{})",
                          results.passed, results.inconclusive.size(), results.failed.size(),
                          base.seed, results.interrupted ? "; interrupted" : "");
  if (results.failed.empty() && results.passed > 0) text += coverage_lines(results, base);
  if (!results.inconclusive.empty())
    text += line("note", "too few operations succeeded in the inconclusive seeds: {}",
                 abbreviate(join(results.inconclusive, ", ")));
  text += note_lines(results.notes);
  std::size_t listed = 0;
  for (const auto& [seed, cause] : results.failed)
    if (++listed <= max_listed_failures) text += line("failed", "seed {}: {}", seed, cause);
  if (results.verdict != Verdict::unknown || results.interrupted) return text;
  return text +
         line("verdict",
              "unknown: too many tests were inconclusive. Choose fewer faults with --nemesis");
}

std::string format_summary(const Exploration& found) {
  std::string text;
  for (const Level& level : found.levels)
    text += fmt::format(
        "deviations {}  {} of {} schedules run; {} ended in a known state, {} were inconclusive\n",
        level.deviations, level.run, level.total, level.pruned, level.inconclusive);
  return text + note_lines(found.notes) + verdict_line(found);
}

}  // namespace eddy

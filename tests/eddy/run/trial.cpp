#include "tests/eddy/run/trial.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

namespace eddy {
namespace {

Sentence about_node(const std::string& node, const std::string& predicate) {
  Sentence sentence = node + ' ' + predicate;
  sentence.nodes = {node};
  return sentence;
}

CheckResult check_availability(const Trial& trial) {
  const std::optional<double> minimum = trial.test.options.availability;
  CheckResult result;
  const auto begun = static_cast<double>(trial.traffic.operation_count);
  const auto succeeded = std::ranges::count(trial.history, OpType::ok, &Op::type);
  const double fraction = begun == 0 ? 1 : static_cast<double>(succeeded) / begun;
  result.metrics["ok-fraction"] = fraction;
  // Maelstrom compares a 32-bit float, so 9 of 10 is less than 0.9.
  if (!minimum || static_cast<double>(static_cast<float>(fraction)) >= *minimum) return result;
  result.add("availability", Sentence("only {:.6g}% of all operations succeeded: {}",
                                      100 * fraction, summarize_errors(trial.history, "")));
  return result;
}

/// Returns the faults of a trial, except those that had no nodes or traffic to act on.
std::vector<FaultSpan> effective_faults(const Trial& trial) {
  std::vector<FaultSpan> faults = fault_spans(trial.history);
  std::erase_if(faults, [&](const FaultSpan& fault) {
    const FaultSpec& spec = *fault.spec;
    const bool acts_on_nodes =
        spec.has(FaultSpec::stops) || spec.has(FaultSpec::needs_virtual_time);
    const bool has_messages = spec.kind == FaultKind::services ? trial.traffic.uses_services
                                                               : trial.traffic.server_messages > 0;
    return fault.effects.empty() || !(acts_on_nodes || has_messages);
  });
  return faults;
}

/// Returns whether faults explain why some types of operations never succeeded: each of those
/// operations ran during a fault or the recovery from it, or was legitimately rejected.
bool faults_explain(const Trial& trial, const HistoryResult& results) {
  std::vector<FaultSpan> faults = effective_faults(trial);
  if (trial.was_explored) faults = {{nullptr, 0, trial.main_phase_duration.count()}};
  for (const auto& [invocation, op] : completed_operations(trial.history)) {
    if (results.stats.at(op.f).is_served) continue;
    if (op.is_missing_key() || op.has_error("precondition-failed")) continue;
    const std::int64_t since_ns = invocation.time_ns - recovery_time.count(), until_ns = op.time_ns;
    const auto overlaps = [&](const FaultSpan& span) { return span.overlaps(since_ns, until_ns); };
    if (std::ranges::none_of(faults, overlaps)) return false;
  }
  return !faults.empty();
}

/// Runs the checks that need more than the history.
ChecksByName check_nodes_and_messages(const Trial& trial) {
  const TestOptions& options = trial.test.options;
  ChecksByName checks = {{availability_check, check_availability(trial)}};
  CheckResult& late_replies = checks[late_replies_check];
  for (const auto& [node, time, reason] : trial.violations.silenced)
    late_replies.add_strict_only(finding_kind::silenced, about_node(node, reason));
  CheckResult& spoofed_senders = checks["spoofed-senders"];
  for (const auto& [node, first] : trial.violations.spoofed_senders) {
    const std::string text = "sent a message with a spoofed `src`: " + abbreviate(dump_json(first));
    spoofed_senders.add_strict_only("spoofed-senders", about_node(node, text));
  }
  const auto expect = [&](const char* name, std::optional<bool> holds, const char* otherwise) {
    if (holds.has_value()) checks[name] = {};
    if (!holds.value_or(true)) checks[name].add(name, otherwise);
  };
  expect("quiescence", trial.quiescent,
         "nodes and services still sent messages 60 s after the last operation, although the "
         "program declares `becomes_quiescent`. Probes for a crashed node must back off to a few "
         "per second.");
  expect("convergence", trial.converged,
         "120 s after the last operation, nodes returned different values or did not reply.");
  // Only for partitions does the history record which links worked. Under targeted ones, a node may
  // legitimately wait for them to heal.
  const bool has_deadlines =
      options.faults.empty() ||
      (options.faults == FaultKinds{FaultKind::partition} && !options.targeted);
  const auto& check_propagation = trial.test.spec->checker.check_propagation;
  if (options.strict && has_deadlines && check_propagation)
    checks["propagation"] =
        check_propagation(trial.history, {trial.test.nodes, glomers::from_ms(options.latency_ms)});
  return checks;
}

Strings notes_on_trial(const Trial& trial, const HistoryResult& results) {
  Strings all;
  if (results.passed()) {  // otherwise these are among the explanations
    for (const SilencedNode& each : trial.violations.silenced)
      all.push_back(each.node + ' ' + each.reason);
    const auto uncorrelated = std::ranges::find_if(trial.history, &Op::had_uncorrelated_reply);
    if (uncorrelated != trial.history.end()) all.push_back(uncorrelated->error_text());
  }
  for (const std::string& note : option_notes(trial.test)) all.push_back(note);
  if (results.passed() && !trial.was_explored)
    note_idle_faults(trial.test, count_effective_faults(trial), all);
  all.insert(all.end(), trial.node_notes.begin(), trial.node_notes.end());
  for (const auto& [f, stats] : results.stats)
    if (stats.ok == 0 && stats.rejected > 0)
      all.push_back(fmt::format("no `{}` succeeded: the nodes rejected {} of {}", f, stats.rejected,
                                stats.count()));
  if (trial.was_busy())
    all.push_back(fmt::format("the machine was busy: latencies may be up to {} ms too high",
                              std::lround(glomers::to_ms(trial.max_timer_delay))));
  if (!results.passed() && results.passes_maelstrom && !trial.test.tolerance)
    all.push_back(fmt::format("Maelstrom would call this test valid: it does not report {}",
                              join(results.anomalies(), ", ")));
  return all;
}

}  // namespace

FaultCounts count_effective_faults(const Trial& trial) {
  FaultCounts counts;
  for (const FaultSpan& span : effective_faults(trial))
    if (trial.traffic.uses_node_links || !span.spec->has(FaultSpec::between_nodes))
      ++counts[span.spec->kind];
  return counts;
}

void note_idle_faults(const Test& test, const FaultCounts& effective, Strings& notes) {
  FaultKinds idle = test.options.possible_faults();
  for (const auto& [fault, count] : effective) std::erase(idle, fault);
  if (idle.empty()) return;
  notes.push_back(fmt::format("--nemesis {} did nothing: no node or message was affected",
                              join(fault_names(idle), ", ")));
}

TrialResult check_trial(const Trial& trial) {
  const Test& test = trial.test;
  const TrialFacts facts = {
      .recovery_deadline = trial.main_phase_duration + 5s,
      .excuses_crashed_nodes = test.tolerance == glomers::CrashTolerance::survivors,
      .checks_crash_tolerance = test.tolerance && trial.phase == Phase::final,
      .checks = check_nodes_and_messages(trial)};
  TrialResult result = {check_history(test.spec->checker, trial.history,
                                      {test.options.consistency_models}, test.options.strict,
                                      facts)};
  result.is_explained_by_faults = !result.passed() && faults_explain(trial, result);
  result.notes = notes_on_trial(trial, result);
  return result;
}

TrialResult result_of_error(const Test& test, const std::exception& error) {
  TrialResult result;
  result.verdict = Verdict::invalid;
  result.error = error.what();
  result.notes = option_notes(test);
  if (const auto* const failure = dynamic_cast<const NodeFailure*>(&error)) {
    result.node_failure = *failure;
    Finding finding = {.kind = "node failure", .sentence = result.error};
    finding.sentence.nodes = {failure->node};
    result.explanations.push_back({finding, /*source=*/"error"});
  }
  return result;
}

TrialResult::Status TrialResult::status() const {
  if (passed()) return Status::passed;
  for (const Explanation& each : explained_anomalies())
    if (each.symptom != Symptom::too_little_data) return Status::failed;
  return is_explained_by_faults && !anomalies().empty() ? Status::inconclusive : Status::failed;
}

std::string TrialResult::why() const {
  if (!error.empty()) return error.substr(0, error.find('\n'));
  if (explanations.empty()) return "";
  return format_explanation(explanations.front()).front();
}

bool TrialResult::fails_like(const TrialResult& other) const {
  if (anomalies().contains(stats_check) && !other.anomalies().contains(stats_check)) return false;
  if (node_failure && other.node_failure) return node_failure->cause == other.node_failure->cause;
  return verdict == other.verdict && first_anomaly() == other.first_anomaly();
}

std::vector<const Op*> main_invocations(const Trial& trial) {
  std::vector<const Op*> invocations;
  for (const Op& op : trial.history)
    if (op.type == OpType::invoke && op.phase == Phase::main) invocations.push_back(&op);
  return invocations;
}

double Trial::rate() const {
  const auto invoked = static_cast<double>(main_invocations(*this).size());
  return 1000 * invoked / glomers::to_ms(main_phase_duration);
}

std::set<std::int64_t> Trial::mentioned_ops() const {
  std::set<std::int64_t> indices;
  for (const Explanation& each : result.explanations)
    indices.insert(each.sentence.op_indices.begin(), each.sentence.op_indices.end());
  for (const auto& [invocation, completion] : completed_operations(history))
    if (indices.contains(invocation.index) || indices.contains(completion.index))
      indices.insert({invocation.index, completion.index});
  return indices;
}

}  // namespace eddy

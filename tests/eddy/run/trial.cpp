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
  const auto succeeded = std::ranges::count_if(trial.history, [](const Op& op) {
    return op.type == OpType::ok && op.phase <= Phase::final;
  });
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
    if (op.phase > Phase::final || results.stats.at(op.f).is_served || op.was_answered()) continue;
    const std::int64_t since_ns = invocation.time_ns - recovery_time.count(), until_ns = op.time_ns;
    const auto overlaps = [&](const FaultSpan& span) { return span.overlaps(since_ns, until_ns); };
    if (std::ranges::none_of(faults, overlaps)) return false;
  }
  return !faults.empty();
}

/// Runs the checks that need more than the history.
ChecksByName check_nodes_and_messages(const Trial& trial) {
  ChecksByName checks;
  if (trial.over_budget.empty())
    checks[availability_check] = check_availability(trial);
  else
    checks[budget_check].add(budget_check,
                             trial.over_budget + " To allow more, raise --message-budget.",
                             Symptom::other, Verdict::unknown);
  for (const auto& [node, time, reason] : trial.violations.silenced)
    checks["late-replies"].add_strict_only(finding_kind::silenced, about_node(node, reason));
  for (const auto& [node, report] : trial.violations.sanitizer_reports)
    checks["sanitizers"].add_strict_only(
        "sanitizer", about_node(node, "logged " + report + "; its log has the details."));
  if (!trial.quiescent.value_or(true))
    checks["quiescence"].add(
        "quiescence",
        "nodes and services still sent messages 60 s after the last operation, which "
        "--quiescent forbids. Probes for a crashed node must back off to a few "
        "per second.");
  return checks;
}

void add_notes_on_trial(const Trial& trial, HistoryResult& results) {
  Notes& notes = results.notes;
  add_notes(option_notes(trial.test), notes);
  notes.insert(trial.node_notes.begin(), trial.node_notes.end());
  if (results.passed() && !trial.was_explored)
    note_idle_faults(trial.test.options.possible_faults(), count_effective_faults(trial), notes);
  for (const auto& [f, stats] : results.stats)
    if (stats.ok == 0 && stats.rejected > 0)
      notes["rejected " + f] = fmt::format("no `{}` succeeded: the nodes rejected {} of {}", f,
                                           stats.rejected, stats.count());
  if (!results.passed() && trial.test.tolerance == CrashTolerance::durable &&
      trial.test.options.has_fault(FaultSpec::kills) && trial.test.spec->checker.stores_data())
    notes["weaker-tolerances"] =
        "if a crash may lose acknowledged data, pass --crash-tolerance survivors or none";
  if (!results.passed() && trial.traffic.server_messages == 0 && trial.test.nodes.size() > 1 &&
      trial.test.spec->checker.stores_data())
    notes["no-traffic"] = "the nodes sent nothing to each other or to services";
  if (trial.was_busy())
    notes["was-busy"] = fmt::format("the machine was busy: latencies may be up to {} ms too high",
                                    std::lround(glomers::to_ms(trial.max_timer_delay)));
  if (!results.passed() && results.passes_maelstrom && !trial.test.tolerance &&
      trial.over_budget.empty())
    notes["maelstrom"] = fmt::format("Maelstrom would call this test valid: it does not report {}",
                                     join(results.anomalies(), ", "));
}

}  // namespace

FaultCounts count_effective_faults(const Trial& trial) {
  FaultCounts counts;
  for (const FaultSpan& span : effective_faults(trial))
    if (trial.traffic.uses_node_links || !span.spec->has(FaultSpec::between_nodes))
      ++counts[span.spec->kind];
  return counts;
}

void add_notes(const Strings& texts, Notes& notes) {
  for (const std::string& text : texts) notes.emplace(text, text);
}

void note_idle_faults(const FaultKinds& faults, const FaultCounts& effective, Notes& notes) {
  FaultKinds idle = faults;
  for (const auto& [fault, count] : effective) std::erase(idle, fault);
  notes["idle-faults"] = fmt::format("--nemesis {} did nothing: no node or message was affected",
                                     join(fault_names(idle), ", "));
  if (contains(idle, FaultKind::partition))
    notes["idle-faults"] += " (a partition cuts only links between nodes)";
  if (idle.empty()) notes.erase("idle-faults");
}

TrialResult check_trial(const Trial& trial) {
  const Test& test = trial.test;
  TrialFacts facts = {test.tolerance, trial.was_explored, check_nodes_and_messages(trial),
                      test.options.faults};
  for (const auto& [fault, count] : count_effective_faults(trial))
    std::erase(facts.idle_faults, fault);
  TrialResult result = {check_history(test.spec->checker, trial.history,
                                      {test.options.consistency_models}, test.options.strict,
                                      facts)};
  result.is_explained_by_faults = !result.passed() && faults_explain(trial, result);
  add_notes_on_trial(trial, result);
  return result;
}

TrialResult result_of_error(const Test& test, const std::exception& error) {
  TrialResult result;
  result.verdict = Verdict::invalid;
  result.error = error.what();
  add_notes(option_notes(test), result.notes);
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

std::vector<Explanation> TrialResult::main_explanations() const {
  constexpr std::size_t max_kinds = 3;
  std::vector<Explanation> shown;
  for (const Explanation& each : explanations)
    if (shown.size() < max_kinds && std::ranges::count(shown, each.kind, &Finding::kind) == 0)
      shown.push_back(each);
  return shown;
}

std::string TrialResult::signature() const {
  if (node_failure)
    return fmt::format("node failure {} {:x}", static_cast<int>(node_failure->kind),
                       node_failure->fingerprint);
  if (explanations.empty()) return "";
  const Explanation& first = explanations.front();
  // The anomalies of a custom workload need not have names.
  return first.kind + ' ' +
         (first.kind == "wrong" ? without_numbers(first.sentence.text) : first_anomaly());
}

bool TrialResult::fails_like(const TrialResult& other) const {
  if (anomalies().contains(stats_check) && !other.anomalies().contains(stats_check)) return false;
  return verdict == other.verdict && signature() == other.signature();
}

bool TrialResult::resembles(const TrialResult& other) const {
  const Strings kinds = {finding_kind::lost, finding_kind::disagreement};
  return fails_like(other) ||
         (contains(kinds, first_anomaly()) && contains(kinds, other.first_anomaly()));
}

std::vector<const Op*> main_invocations(const Trial& trial) {
  std::vector<const Op*> invocations;
  for (const Op& op : trial.history)
    if (op.type == OpType::invoke && op.phase == Phase::main) invocations.push_back(&op);
  return invocations;
}

void Trial::cut_short(Time now, const std::string& why) {
  over_budget = why;
  if (main_phase_duration == 0s) main_phase_duration = now - began;
  History pending;
  for (const auto& [op, partner] : pair_ops(history))
    if (op.type == OpType::invoke && !partner) pending.push_back(op);
  for (Op& op : pending) {
    op.index = std::ssize(history);
    op.time_ns = (now - began).count();
    op.type = OpType::info;
    history.push_back(op);
  }
}

double Trial::rate() const {
  const auto invoked = static_cast<double>(main_invocations(*this).size());
  return 1000 * invoked / glomers::to_ms(main_phase_duration);
}

std::set<std::int64_t> Trial::mentioned_ops(const std::vector<Explanation>& explanations) const {
  std::set<std::int64_t> indices;
  for (const Explanation& each : explanations)
    indices.insert(each.sentence.op_indices.begin(), each.sentence.op_indices.end());
  for (const auto& [invocation, completion] : completed_operations(history))
    if (indices.contains(invocation.index) || indices.contains(completion.index))
      indices.insert({invocation.index, completion.index});
  return indices;
}

}  // namespace eddy

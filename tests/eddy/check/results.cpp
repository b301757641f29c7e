#include "tests/eddy/check/results.hpp"

#include <algorithm>

namespace eddy {
namespace {

/// Whether a node rejected a request that it understood.
bool is_rejection(const Op& op) {
  static const std::vector<Json> rejections = {"abort", "key-does-not-exist", "key-already-exists",
                                               "precondition-failed", "txn-conflict"};
  return op.type == OpType::fail && op.error.is_array() && contains(rejections, op.error_name());
}

/// Makes strict-only findings count like all others.
void promote_strict_findings(CheckResult& result) {
  for (auto& [kind, findings] : result.findings)
    for (Finding& finding : findings) finding.strict_only = false;
}

CheckResult check_reply_format(const History& history) {
  CheckResult result;
  for (const Op& op : history) {
    if (!op.has_error(malformed_reply) || op.error.size() != 3) continue;
    result.add(malformed_reply,
               Sentence("{} sent `{}` and received a malformed reply: {}, got {}", client_of(op),
                        op.f, op.error_text(), key_name(op.error[2])));
  }
  return result;
}

CheckResult check_some_succeed(const History& history, const StatsByOperation& stats) {
  CheckResult result;
  for (const auto& [f, each] : stats)
    if (!each.is_served)
      result.add(stats_check,
                 Sentence("none of the {} `{}` operations succeeded: {}", each.count(), f,
                          summarize_errors(history, f)),
                 Symptom::too_little_data);
  return result;
}

/// Reports nodes whose final state is unknown, because they completed no operation that is marked
/// as final or was invoked after `recovery_deadline`.
void check_nodes_recover(const Checker& checker, const History& history, Time recovery_deadline,
                         CheckResult& result) {
  std::map<std::string, std::vector<const Op*>> final_ops;  // by node
  for (const auto& [invocation, op] : completed_operations(history)) {
    if (contains(checker.client_operations, op.f)) continue;
    if (invocation.final || invocation.time_ns > recovery_deadline.count())
      final_ops[op.node].push_back(&op);
  }
  const auto is_answer = [](auto op) { return op->type == OpType::ok || op->is_missing_key(); };
  for (const auto& [node, ops] : final_ops) {
    if (std::ranges::any_of(ops, is_answer)) continue;
    const Op& first = *ops.front();
    result.add_strict_only(
        "no-final-read",
        Sentence(
            "{}'s final state was not checked: no final operation succeeded ({} tried). The `{}` "
            "by {} ended with {}. Nodes must reply again within 10 s after the last fault.",
            node.empty() ? "a node" : node, ops.size(), first.f, client_of(first), first.error));
  }
}

}  // namespace

StatsByOperation operation_stats(const Checker& checker, const History& history) {
  const bool counts_rejections =
      checker.is_custom && std::ranges::count(history, OpType::ok, &Op::type) > 0;
  StatsByOperation by_f;
  for (const auto& [op, partner] : pair_ops(history)) {
    if (op.process == nemesis_process || op.type == OpType::invoke) continue;
    OperationStats& stats = by_f[op.f];
    if (op.type == OpType::fail) ++stats.fail;
    if (op.type == OpType::info) ++stats.info;
    if (counts_rejections && is_rejection(op)) ++stats.rejected;
    if (op.type != OpType::ok) continue;
    ++stats.ok;
    stats.latencies_ms.push_back(glomers::to_ms(Time(op.time_ns - partner->time_ns)));
  }
  for (auto& [f, stats] : by_f) {
    std::ranges::sort(stats.latencies_ms);
    stats.is_served = stats.ok > 0 || stats.rejected > 0 || f == checker.restart_operation;
  }
  return by_f;
}

OperationStats sum_of(const StatsByOperation& stats) {
  OperationStats sum;
  for (const auto& [f, each] : stats)
    sum = {sum.ok + each.ok, sum.fail + each.fail, sum.info + each.info};
  return sum;
}

HistoryResult check_history(const Checker& checker, const History& history,
                            const CheckOptions& options, bool strict,
                            const std::optional<TrialFacts>& trial) {
  const TrialFacts facts = trial.value_or(TrialFacts());
  std::optional<History> of_survivors;
  // A crash can excuse a lost value, but not a wrong echo or a duplicate id.
  if (facts.excuses_crashed_nodes && checker.stores_data())
    of_survivors = history_of_survivors(history);
  const History& guaranteed_history = of_survivors ? *of_survivors : history;

  HistoryResult results = {.workload = check(checker, guaranteed_history, options),
                           .other_checks = facts.checks,
                           .stats = operation_stats(checker, history)};
  CheckResult& workload = results.workload;
  if (trial || strict) {
    check_nodes_recover(checker, history, facts.recovery_deadline, workload);
    results.other_checks[stats_check] = check_some_succeed(history, results.stats);
    results.other_checks["malformed-replies"] = check_reply_format(history);
  }
  // check_crash_tolerance() reports these as lost.
  if (facts.checks_crash_tolerance) workload.findings.erase(finding_kind::incomplete_final_read);
  if (facts.checks_crash_tolerance && workload.count(finding_kind::lost) == 0)
    results.other_checks["crash-tolerance"] = check_crash_tolerance(checker, guaranteed_history);

  results.passes_maelstrom = workload.verdict() == Verdict::valid;
  for (auto& [name, result] : results.other_checks) {
    if (name == stats_check || name == availability_check)
      results.passes_maelstrom &= result.verdict() == Verdict::valid;
    if (strict) promote_strict_findings(result);
    results.verdict = std::max(results.verdict, result.verdict());
  }
  if (strict) promote_strict_findings(workload);
  if (results.passed() && workload.verdict() == Verdict::valid && results.stats.empty())
    workload.add("no-operations", "no operation completed, so there is nothing to check.", {},
                 Verdict::invalid, /*strict_only=*/!strict);
  results.verdict = std::max(results.verdict, workload.verdict());
  results.explanations = explain(history, workload, results.other_checks);
  return results;
}

std::vector<Explanation> HistoryResult::explained_anomalies() const {
  std::vector<Explanation> all = explanations;
  std::erase_if(all, [](const Explanation& each) { return each.source == causes_source; });
  return all;
}

std::set<std::string> HistoryResult::anomalies() const {
  std::set<std::string> kinds;
  for (const Explanation& each : explained_anomalies()) kinds.insert(each.kind);
  return kinds;
}

std::string HistoryResult::first_anomaly() const {
  const std::vector<Explanation> all = explained_anomalies();
  return all.empty() ? "" : all.front().kind;
}

std::map<std::string, std::string> HistoryResult::strict_only_notes() const {
  std::map<std::string, std::string> notes;
  const auto add = [&](const CheckResult& result) {
    for (const auto& [kind, findings] : result.findings)
      if (const Finding& first = findings.front(); first.strict_only)
        notes[kind] =
            "--strict would fail this test: " + title_of(first) + ": " + first.sentence.text;
  };
  add(workload);
  for (const auto& [name, result] : other_checks) add(result);
  return notes;
}

}  // namespace eddy

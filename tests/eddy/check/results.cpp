#include "tests/eddy/check/results.hpp"

#include <algorithm>
#include <utility>

#include "tests/eddy/check/explanations.hpp"

namespace eddy {
namespace {

/// Whether a node rejected a request that it understood.
bool is_refusal(const Op& op) {
  static const Strings refusals = {"abort", "key-does-not-exist", "key-already-exists",
                                   "precondition-failed", "txn-conflict"};
  const auto is_error = [&](const std::string& name) { return op.has_error(name); };
  return op.type == OpType::fail && std::ranges::any_of(refusals, is_error);
}

/// Makes strict-only findings count like all others.
void promote_strict_findings(CheckResult& result) {
  for (auto& [kind, findings] : result.findings)
    for (Finding& finding : findings)
      if (finding.is_strict_only()) finding.severity = Severity::invalid;
}

}  // namespace

StatsByOperation operation_stats(const Checker& checker, const History& history) {
  StatsByOperation by_f;
  for (const Op& op : history) {
    if (op.process == nemesis_process) continue;
    if (op.type == OpType::ok) ++by_f[op.f].ok;
    if (op.type == OpType::fail) ++by_f[op.f].fail;
    if (op.type == OpType::info) ++by_f[op.f].info;
  }
  const bool counts_refusals = checker.is_custom && sum_of(by_f).ok > 0;
  for (const auto& [invocation, op] : completed_operations(history)) {
    if (counts_refusals && is_refusal(op)) ++by_f[op.f].rejected;
    if (op.type == OpType::ok)
      by_f[op.f].latencies_ms.push_back(glomers::to_ms(Time(op.time_ns - invocation.time_ns)));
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

double achieved_rate(const History& history, Time duration) {
  const auto begun = std::ranges::count_if(history, [&](const Op& op) {
    return op.process != nemesis_process && op.type == OpType::invoke &&
           op.time_ns < duration.count();
  });
  return 1000 * static_cast<double>(begun) / glomers::to_ms(duration);
}

CheckResult check_reply_format(const History& history) {
  CheckResult result;
  for (const Op& op : history) {
    if (!op.has_error(malformed_reply) || op.error.size() != 3) continue;
    result.add(malformed_reply,
               Sentence("{} sent `{}` and received a malformed reply: {}, got {}", client_of(op),
                        op.f, op.error_text(), op.error[2].get<std::string>()));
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

void check_nodes_recover(const History& history, Time load_end, CheckResult& result) {
  std::map<std::string, std::vector<const Op*>> final_ops;  // by node
  for (const auto& [invocation, op] : completed_operations(history))
    if (invocation.final || invocation.time_ns > load_end.count())
      final_ops[op.node].push_back(&op);
  const auto is_answer = [](auto op) { return op->type == OpType::ok || op->is_missing_key(); };
  for (const auto& [node, ops] : final_ops) {
    if (std::ranges::any_of(ops, is_answer)) continue;
    const Op& first = *ops.front();
    result.add_strict_only(
        "no-final-read",
        Sentence("{}'s final state was not checked: all {} final operations failed. The {} by {} "
                 "ended with {}. Nodes must reply again within 10 s after the last fault.",
                 node.empty() ? "a node" : node, ops.size(), first.f, client_of(first),
                 first.error));
  }
}

Results combine_checks(const Checker& checker, const History& history, CheckResult workload,
                       ChecksByName other_checks, bool strict) {
  Results results;
  results.stats = operation_stats(checker, history);
  for (auto& [name, result] : other_checks) {
    if (strict) promote_strict_findings(result);
    results.verdict = std::max(results.verdict, result.verdict());
  }
  if (strict) promote_strict_findings(workload);
  if (results.passed() && workload.verdict() == Verdict::valid && results.stats.empty())
    workload.add("no-operations", "no operation completed, so there is nothing to check.", {},
                 strict ? Severity::invalid : Severity::strict_only);
  results.verdict = std::max(results.verdict, workload.verdict());
  results.workload = std::move(workload);
  results.other_checks = std::move(other_checks);
  results.explanations = explain(history, results);
  return results;
}

Results check_history(const Checker& checker, const History& history, const CheckOptions& options,
                      bool strict) {
  CheckResult workload = check(checker, history, options);
  ChecksByName other_checks;
  if (strict) {
    check_nodes_recover(history, glomers::never, workload);
    other_checks = {{stats_check, check_some_succeed(history, operation_stats(checker, history))},
                    {"malformed-replies", check_reply_format(history)}};
  }
  return combine_checks(checker, history, std::move(workload), std::move(other_checks), strict);
}

std::set<std::string> Results::anomalies() const {
  std::set<std::string> kinds;
  for (const Explanation& each : explanations)
    if (each.source != causes_source) kinds.insert(each.kind);
  return kinds;
}

std::string Results::first_anomaly() const {
  for (const Explanation& explanation : explanations)
    if (explanation.source != causes_source) return explanation.kind;
  return "";
}

}  // namespace eddy

#include "tests/eddy/check/results.hpp"

#include <algorithm>
#include <utility>

#include "tests/eddy/check/built_in.hpp"

namespace eddy {
namespace {

/// Counts the errors with which a node declines a request that it understood. A node that refuses
/// every request gets no credit for this.
void count_refusals(const History& history, StatsByF& stats) {
  static const std::vector<Json> refusals = {"abort", "key-does-not-exist", "key-already-exists",
                                             "precondition-failed", "txn-conflict"};
  if (sum_of(stats).ok == 0) return;
  for (const Op& op : history)
    if (op.type == OpType::fail && op.error.is_array() && !op.error.empty() &&
        contains(refusals, op.error[0]))
      ++stats[op.f].refused;
}

/// {"valid", "count", "ok-count", "fail-count", "info-count"}, as in Jepsen.
Json counts_json(const OperationStats& stats, bool valid) {
  return {{"valid", valid},
          {"count", stats.count()},
          {"ok-count", stats.ok},
          {"fail-count", stats.fail},
          {"info-count", stats.info}};
}

Json explanation_json(const Explanation& explanation) {
  Json json = to_json(explanation);
  for (const char* const name : {"more", "strict-only"}) json.erase(name);
  json.update({{"part", explanation.source},
               {"count", explanation.count},
               {"time", explanation.time_ns ? Json(*explanation.time_ns) : Json()},
               {"evidence", explanation.evidence},
               {"circumstances", explanation.circumstances}});
  if (!explanation.cause.empty()) json["cause"] = explanation.cause;
  return json;
}

/// Makes strict-only findings count like all others.
void count_strict_only(CheckResult& result) {
  for (auto& [kind, findings] : result.findings)
    for (Finding& finding : findings)
      if (std::exchange(finding.strict_only, false)) result.verdict = Verdict::invalid;
}

}  // namespace

StatsByF operation_stats(const History& history) {
  StatsByF by_f;
  std::map<std::string, std::vector<double>> latencies_ms;
  const std::vector<std::size_t> pairs = pair_ops(history);
  for (std::size_t i = 0; i < history.size(); ++i) {
    const Op& op = history[i];
    if (op.process == nemesis_process || op.type == OpType::invoke) continue;
    OperationStats& stats = by_f[op.f];
    ++(op.type == OpType::ok ? stats.ok : op.type == OpType::fail ? stats.fail : stats.info);
    if (op.type == OpType::ok)
      latencies_ms[op.f].push_back(glomers::to_ms(Time(op.time_ns - history[pairs[i]].time_ns)));
  }
  for (auto& [f, sorted] : latencies_ms) {
    std::ranges::sort(sorted);
    OperationStats& stats = by_f[f];
    stats.p50_ms = quantile(sorted, 0.5);
    stats.p95_ms = quantile(sorted, 0.95);
    stats.p99_ms = quantile(sorted, 0.99);
    stats.max_ms = sorted.back();
  }
  return by_f;
}

OperationStats sum_of(const StatsByF& stats) {
  OperationStats sum;
  for (const auto& [f, each] : stats)
    sum = {sum.ok + each.ok, sum.fail + each.fail, sum.info + each.info};
  return sum;
}

double achieved_rate(const History& history, Time main_phase) {
  const auto begun = std::ranges::count_if(history, [&](const Op& op) {
    return op.process != nemesis_process && op.type == OpType::invoke &&
           op.time_ns < main_phase.count();
  });
  return 1000 * static_cast<double>(begun) / glomers::to_ms(main_phase);
}

bool has_success(const Results& results, const std::string& f) {
  const OperationStats& stats = results.stats.at(f);
  // In the built-in workloads, `crash` restarts a client and never succeeds.
  return stats.ok > 0 || stats.refused > 0 || (f == "crash" && !results.is_custom);
}

CheckResult check_replies(const History& history) {
  CheckResult result;
  for (const Op& op : history) {
    if (!op.has_error(malformed_reply) || op.error.size() != 3) continue;
    result.add(malformed_reply,
               Sentence("{} sent `{}` and received a malformed reply: {}, got {}", client_of(op),
                        op.f, op.error[1].get<std::string>(), op.error[2].get<std::string>()));
  }
  return result;
}

CheckResult check_stats(const History& history, const Results& results) {
  CheckResult result;
  for (const auto& [f, each] : results.stats)
    if (!has_success(results, f))
      result.add("stats", Sentence("none of the {} `{}` operations succeeded: {}", each.count(), f,
                                   errors_of(history, f)));
  return result;
}

void check_final_ops(const History& history, Time load_end, CheckResult& result) {
  std::map<std::string, std::vector<const Op*>> final_ops;  // by node
  for (const auto& [invocation, op] : completed_ops(history))
    if (invocation.final || invocation.time_ns > load_end.count())
      final_ops[op.node].push_back(&op);
  const auto is_answer = [](const Op* op) {
    return op->type == OpType::ok || op->has_error("key-does-not-exist");
  };
  for (const auto& [node, ops] : final_ops) {
    if (std::ranges::any_of(ops, is_answer)) continue;
    const Op& first = *ops.front();
    result.add_strict_only(
        "no-final-read",
        Sentence("a node's final state was not checked, because none of its {} final "
                 "operations succeeded: the {} of {} ended with {}. Nodes must reply again within "
                 "10 s after the last fault.",
                 ops.size(), first.f, client_of(first), quote(first.error)));
  }
}

Verdict worst_verdict(const Results& results) {
  Verdict worst = results.workload.verdict;
  for (const auto& [name, result] : results.other_checks) worst = std::max(worst, result.verdict);
  return worst;
}

void set_verdict(const History& history, bool strict, Results& results) {
  if (strict) {
    count_strict_only(results.workload);
    for (auto& [name, result] : results.other_checks) count_strict_only(result);
  }
  if (worst_verdict(results) == Verdict::valid && results.stats.empty()) {
    results.workload.add_strict_only("no-operations",
                                     "no operation completed, so there is nothing to check.");
    if (strict) count_strict_only(results.workload);
  }
  results.verdict = worst_verdict(results);
  results.explanations = explain(history, results);
}

Results check_workload(const Checker& checker, const History& history, const History& promised,
                       const CheckOptions& options) {
  Results results;
  results.is_custom = checker.is_custom;
  results.workload = check(checker, promised, options);
  results.stats = operation_stats(history);
  if (checker.is_custom) count_refusals(history, results.stats);
  return results;
}

Results check_history(const Checker& checker, const History& history, const CheckOptions& options,
                      bool strict) {
  Results results = check_workload(checker, history, history, options);
  if (strict) {
    check_final_ops(history, glomers::never, results.workload);
    results.other_checks = {{"stats", check_stats(history, results)},
                            {"malformed-replies", check_replies(history)}};
  }
  set_verdict(history, strict, results);
  return results;
}

std::set<std::string> Results::anomalies() const {
  std::set<std::string> kinds;
  for (const Explanation& each : explanations)
    if (each.source != possible_cause) kinds.insert(each.kind);
  return kinds;
}

bool Results::fails_like(const Results& other) const {
  const auto first_anomaly = [](const Results& results) {
    const auto first = std::ranges::find_if(results.explanations, [](const Explanation& each) {
      return each.source != possible_cause;
    });
    return first == results.explanations.end() ? "" : first->kind;
  };
  return verdict == other.verdict && node_failure == other.node_failure &&
         broken_invariant == other.broken_invariant &&
         first_anomaly(*this) == first_anomaly(other) &&
         std::ranges::includes(other.anomalies(), anomalies());
}

bool Results::is_inconclusive() const {
  static const std::set<std::string> too_little_data = {"stats", "nothing-stable",
                                                        "empty-transaction-graph"};
  const std::set<std::string> kinds = anomalies();
  // A custom checker may give its findings any name.
  for (const Explanation& each : explanations)
    if (each.source == "workload" && is_custom) return false;
  return faults_explain && !kinds.empty() && std::ranges::includes(too_little_data, kinds);
}

Json to_json(const Results& results) {
  Json json;
  json["valid"] = to_json(results.verdict);
  json["notes"] = results.notes;
  if (!results.passed()) json["why"] = why(results);
  for (const Explanation& each : results.explanations)
    json["explanations"].push_back(explanation_json(each));
  if (!results.error.empty()) {
    json["error"] = results.error;
    return json;
  }
  json["workload"] = to_json(results.workload);
  for (const auto& [name, result] : results.other_checks) json[name] = to_json(result);
  json["stats"] = counts_json(sum_of(results.stats), true);
  json["stats"]["by-f"] = Json::object();
  json["latencies"] = Json::object();
  for (const auto& [f, stats] : results.stats) {
    json["stats"]["by-f"][f] = counts_json(stats, has_success(results, f));
    if (!has_success(results, f)) json["stats"]["valid"] = false;
    if (stats.ok > 0)
      json["latencies"][f] = {{"count", stats.ok},
                              {"p50", stats.p50_ms},
                              {"p95", stats.p95_ms},
                              {"p99", stats.p99_ms},
                              {"max", stats.max_ms}};
  }
  return json;
}

}  // namespace eddy

#include "tests/eddy/check/results.hpp"

#include <algorithm>
#include <utility>

namespace eddy {
namespace {

/// Counts the errors that show that a node understood a request and decided against it. A node that
/// refuses everything is not excused.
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

/// Makes strict-only findings count like all others.
void count_strict_only(CheckResult& result) {
  for (auto& [kind, findings] : result.findings)
    for (Finding& finding : findings)
      if (std::exchange(finding.strict_only, false)) result.verdict = Verdict::invalid;
}

}  // namespace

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

void check_end(const History& history, Time load_end, CheckResult& result) {
  std::map<std::string, std::vector<const Op*>> ends;  // by node
  for (const auto& [invocation, op] : completed_ops(history))
    if (invocation.final || invocation.time_ns > load_end.count()) ends[op.node].push_back(&op);
  const auto is_answer = [](const Op* op) {
    return op->type == OpType::ok || op->has_error("key-does-not-exist");
  };
  for (const auto& [node, ops] : ends) {
    if (std::ranges::any_of(ops, is_answer)) continue;
    const Op& first = *ops.front();
    result.add_strict_only(
        "no-final-read",
        Sentence("what a node had at the end was not judged, because none of its {} final "
                 "operations succeeded: the {} of {} ended with {}. Nodes must reply again within "
                 "10 s after the last fault.",
                 ops.size(), first.f, client_of(first), quote(first.error)));
  }
}

Verdict worst_verdict(const Results& results) {
  Verdict worst = results.workload.verdict;
  for (const auto& [part, result] : results.others) worst = std::max(worst, result.verdict);
  return worst;
}

void conclude(const History& history, bool strict, Results& results) {
  if (strict) {
    count_strict_only(results.workload);
    for (auto& [part, result] : results.others) count_strict_only(result);
  }
  if (worst_verdict(results) == Verdict::valid && results.stats.empty()) {
    results.workload.add_strict_only("no-operations",
                                     "no operation ended, so there is nothing to judge.");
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
  if (strict) check_end(history, glomers::never, results.workload);
  if (strict)
    results.others = {{"stats", check_stats(history, results)},
                      {"malformed-replies", check_replies(history)}};
  conclude(history, strict, results);
  return results;
}

std::set<std::string> Results::anomalies() const {
  std::set<std::string> kinds;
  for (const Explanation& each : explanations)
    if (each.part != cause_part) kinds.insert(each.kind);
  return kinds;
}

bool Results::fails_like(const Results& other) const {
  const auto first_anomaly = [](const Results& results) {
    const auto first = std::ranges::find_if(
        results.explanations, [](const Explanation& each) { return each.part != cause_part; });
    return first == results.explanations.end() ? "" : first->kind;
  };
  const std::set<std::string> own = anomalies(), its = other.anomalies();
  return verdict == other.verdict && failure == other.failure &&
         first_anomaly(*this) == first_anomaly(other) &&
         std::includes(its.begin(), its.end(), own.begin(), own.end());
}

bool Results::is_inconclusive() const {
  static const std::set<std::string> little = {"stats", "nothing-stable",
                                               "empty-transaction-graph"};
  const std::set<std::string> kinds = anomalies();
  // A custom checker may give its findings any name.
  for (const Explanation& each : explanations)
    if (each.part == "workload" && is_custom) return false;
  return faults_explain && !kinds.empty() &&
         std::includes(little.begin(), little.end(), kinds.begin(), kinds.end());
}

Json to_json(const Results& results) {
  Json json;
  json["valid"] = to_json(results.verdict);
  json["notes"] = results.notes;
  if (!results.passed()) json["why"] = why(results);
  for (const Explanation& each : results.explanations)
    json["explanations"].push_back(to_json(each));
  if (!results.error.empty()) {
    json["error"] = results.error;
    return json;
  }
  json["workload"] = to_json(results.workload);
  for (const auto& [part, result] : results.others) json[part] = to_json(result);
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

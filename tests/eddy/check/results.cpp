#include "tests/eddy/check/results.hpp"

#include <algorithm>

#include "tests/eddy/check/faults.hpp"

namespace eddy {
namespace {

void set_strict_only(CheckResult& result, bool strict_only) {
  for (auto& [kind, findings] : result.findings)
    for (Finding& finding : findings)
      if (finding.verdict != Verdict::valid) finding.strict_only = strict_only;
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
  for (const auto& [f, each] : stats) {
    if (each.is_served) continue;
    const Sentence sentence("none of the {} `{}` operations succeeded: {}", each.count(), f,
                            summarize_errors(history, f));
    const auto is_unsupported = [&name = f](const Op& op) {
      return op.f == name && op.has_error("not-supported");
    };
    if (std::ranges::any_of(history, is_unsupported))  // no fault explains that
      result.add("not-supported", sentence);
    else
      result.add(stats_check, sentence, Symptom::too_little_data);
  }
  return result;
}

/// After the faults, each node must answer the final reads, and then accept writes. Probes are
/// retried, so one that failed for good is its node's last operation.
CheckResult check_recovery(const Checker& checker, const History& history) {
  std::map<std::string, const Op*> outcomes;  // by node
  for (const auto& [invocation, op] : completed_operations(history)) {
    const bool is_probe = op.phase > Phase::final;
    const bool is_final = invocation.final || op.phase == Phase::final;
    if (!is_probe && (!is_final || contains(checker.client_operations, op.f))) continue;
    const Op*& outcome = outcomes[op.node];
    if (is_probe || !outcome || checker.is_answer(op)) outcome = &op;
  }
  CheckResult result;
  if (outcomes.empty() && checker.marks_final_reads && !history.empty())
    result.add("no-final-read",
               "the history has no final read, so the final state was not checked.");
  for (const auto& [node, op] : outcomes) {
    if (checker.is_answer(*op)) continue;
    const bool is_write = op->phase == Phase::write;
    result.add(is_write ? "no-final-write" : "no-final-read",
               Sentence("{}{}: after the recovery, the `{}` by {} {}ended with {}.",
                        node.empty() ? "a node" : node,
                        is_write ? " no longer accepts writes" : "'s final state was not checked",
                        op->f, client_of(*op),
                        op->phase > Phase::final ? "was retried, and still " : "", op->error));
  }
  return result;
}

/// Reports the first type of operation that timed out although no fault was active or recent.
void find_timeouts(const History& history, const FaultKinds& idle_faults, CheckResult& causes) {
  constexpr Time aftermath = 5s;
  std::vector<FaultSpan> faults = fault_spans(history);
  std::erase_if(faults,
                [&](const FaultSpan& fault) { return contains(idle_faults, fault.spec->kind); });
  std::map<std::string, std::size_t> totals;  // by operation type
  std::vector<const Op*> timeouts;
  std::set<std::string> nodes;
  for (const Operation& op : completed_operations(history)) {
    const Op& invocation = op.invocation;
    const auto overlaps = [&](const FaultSpan& fault) {
      return fault.overlaps(invocation.time_ns - aftermath.count(), op.completion.time_ns);
    };
    if (std::ranges::any_of(faults, overlaps)) continue;
    ++totals[invocation.f];
    if (op.completion.error != net_timeout) continue;
    if (!timeouts.empty() && timeouts.front()->f != invocation.f) continue;
    timeouts.push_back(&invocation);
    nodes.insert(invocation.node.empty() ? "its node" : invocation.node);
  }
  if (timeouts.empty()) return;
  const Op& first = *timeouts.front();
  causes.add_harmless(
      "unanswered",
      mention(first, fmt::format("{} of {} `{}` operations timed out while no fault was active; "
                                 "see the log of {}.",
                                 timeouts.size(), totals[first.f], first.f, join(nodes, ", "))));
}

/// These fail no test, but may explain why one fails.
void find_uncorrelated_replies(const History& history, CheckResult& causes) {
  for (const Op& op : history)
    if (op.had_uncorrelated_reply())
      causes.add_harmless("uncorrelated-reply", mention(op, op.error_text() + '.'));
}

/// Returns whether there are any.
bool find_refused_commits(const History& history, CheckResult& result) {
  for (const Op& op : history)
    if (op.f == "poll" && op.extra.contains("commits") && op.error.is_array() &&
        !op.has_error(malformed_reply))
      result.add_harmless("refused-commit", Sentence("the poll by {} was discarded: {}.",
                                                     client_of(op), op.error_text()));
  return result.count("refused-commit") > 0;
}

/// Removes the findings that only say that data is absent.
void excuse_missing_data(CheckResult& result) {
  static const Strings kinds = {finding_kind::lost, "lost-add", "lost-write", "unseen",
                                "never-polled"};
  std::erase_if(result.findings, [](const auto& entry) {
    const Symptom symptom = entry.second.front().symptom;
    return contains(kinds, entry.first) || symptom == Symptom::low_sum ||
           symptom == Symptom::too_little_data;
  });
}

/// Runs the workload's checker on the part of the history that the crash tolerance protects.
CheckResult check_workload(const Checker& checker, const History& history,
                           const CheckOptions& options, const TrialFacts& facts) {
  if (checker.is_custom && facts.checks.contains(budget_check))
    return {};  // it expects a whole test
  // A crash can excuse a lost value, but not a wrong echo or a duplicate id.
  if (facts.tolerance && facts.tolerance != CrashTolerance::durable && checker.stores_data())
    return check(checker, guaranteed_history(history, *facts.tolerance), options);
  return check(checker, history, options);
}

/// Adds a note for each kind of finding that is not among the explanations.
void add_notes(const CheckResult& check, HistoryResult& results) {
  for (const auto& [kind, findings] : check.findings) {
    const Finding& first = findings.front();
    if (!first.strict_only || std::ranges::count(results.explanations, kind, &Finding::kind) > 0)
      continue;
    const bool is_plain = first.verdict == Verdict::valid || kind == finding_kind::silenced;
    results.notes[kind] =
        (is_plain ? "" : "--strict would fail this test: " + title_of(first) + ": ") +
        first.sentence.text;
  }
}

}  // namespace

StatsByOperation operation_stats(const Checker& checker, const History& history) {
  const bool counts_rejections =
      checker.is_custom && std::ranges::count(history, OpType::ok, &Op::type) > 0;
  StatsByOperation by_f;
  for (const auto& [op, partner] : pair_ops(history)) {
    if (op.process == nemesis_process || op.type == OpType::invoke) continue;
    if (op.phase > Phase::final) {  // probes must not distort the figures
      if (op.type == OpType::ok && by_f.contains(op.f)) by_f[op.f].is_served = true;
      continue;
    }
    OperationStats& stats = by_f[op.f];
    if (op.type == OpType::fail) ++stats.fail;
    if (op.type == OpType::info) ++stats.info;
    if (counts_rejections && op.is_rejection()) ++stats.rejected;
    if (op.type != OpType::ok) continue;
    ++stats.ok;
    stats.latencies_ms.push_back(glomers::to_ms(Time(op.time_ns - partner->time_ns)));
  }
  for (auto& [f, stats] : by_f) {
    std::ranges::sort(stats.latencies_ms);
    stats.is_served |= stats.ok > 0 || stats.rejected > 0 || f == checker.restart_operation;
  }
  return by_f;
}

OperationStats sum_of(const StatsByOperation& stats) {
  OperationStats sum;
  for (const auto& [f, each] : stats)
    sum = {sum.ok + each.ok, sum.fail + each.fail, sum.info + each.info};
  return sum;
}

bool may_have_stopped(const History& history, std::optional<CrashTolerance> tolerance) {
  const auto is_crash = [](const FaultSpan& fault) { return fault.spec->has(FaultSpec::kills); };
  return tolerance == CrashTolerance::none && std::ranges::any_of(fault_spans(history), is_crash);
}

HistoryResult check_history(const Checker& checker, const History& whole_history,
                            CheckOptions options, bool strict,
                            const std::optional<TrialFacts>& trial) {
  using enum CrashTolerance;
  const TrialFacts facts = trial.value_or(TrialFacts());
  std::optional<History> shortened;  // copying a history is slow
  const bool has_final_writes =
      !whole_history.empty() && whole_history.back().phase == Phase::write;
  const History& history =
      has_final_writes ? shortened.emplace(without_final_writes(whole_history)) : whole_history;

  options.allows_empty_logs = trial && (strict || facts.tolerance);
  options.reads_survive_crashes = facts.tolerance > none;
  HistoryResult results = {.workload = check_workload(checker, history, options, facts),
                           .other_checks = facts.checks,
                           .stats = operation_stats(checker, history)};
  CheckResult& workload = results.workload;
  ChecksByName& checks = results.other_checks;
  set_strict_only(checks[stats_check] = check_some_succeed(history, results.stats), !trial);
  set_strict_only(checks["malformed-replies"] = check_reply_format(history), !trial);
  if (checks.contains(budget_check) || may_have_stopped(history, facts.tolerance)) {
    excuse_missing_data(workload);
    // A poll that was cut short may have committed an offset that the history does not record.
    workload.findings.erase("never-committed");
    workload.findings.erase("forgotten-commit");
    if (checks.contains(budget_check)) excuse_missing_data(checks[stats_check]);
  } else {
    set_strict_only(checks["recovery"] = check_recovery(checker, whole_history), !facts.tolerance);
    if ((strict || facts.tolerance) && workload.count(finding_kind::lost) == 0)
      checks["final-state"] = check_final_state(checker, history, facts.tolerance);
  }
  if (workload.verdict() == Verdict::valid && results.stats.empty() &&
      !checks.contains(budget_check))
    workload.add_strict_only("no-operations",
                             "no operation completed, so there is nothing to check.");
  find_uncorrelated_replies(history, checks[causes_source]);
  // The clients of a strict test recover from a refused commit, so there it explains nothing.
  const bool refuses_commits =
      find_refused_commits(history, strict && trial ? workload : checks[causes_source]);
  if (!facts.was_explored) find_timeouts(history, facts.idle_faults, checks[causes_source]);

  results.passes_maelstrom = workload.verdict() == Verdict::valid && !refuses_commits;
  if (strict) set_strict_only(workload, false);
  results.verdict = workload.verdict();
  for (auto& [name, result] : checks) {
    if (name == stats_check || name == availability_check)
      results.passes_maelstrom &= result.verdict() == Verdict::valid;
    if (strict) set_strict_only(result, false);
    results.verdict = std::max(results.verdict, result.verdict());
  }
  if (!results.passed()) results.explanations = explain(whole_history, workload, checks);
  add_notes(workload, results);
  for (const auto& [name, result] : checks) add_notes(result, results);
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

}  // namespace eddy

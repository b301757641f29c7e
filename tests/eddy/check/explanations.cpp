#include "tests/eddy/check/explanations.hpp"

#include <algorithm>
#include <limits>

#include "tests/eddy/check/faults.hpp"

namespace eddy {
namespace {

constexpr std::size_t max_evidence = 8;
constexpr std::size_t max_faults = 4;

/// Returns "net-timeout", "crash", or "malformed-reply (field 'value' is missing)".
std::string name_of_error(const Op& op) {
  if (op.has_error(malformed_reply))
    return fmt::format("{} ({})", malformed_reply, op.error_text());
  const Json& name = op.error_name();
  if (name.is_null()) return "no error";
  return name.is_string() ? abbreviate(name.get<std::string>()) : short_json(name);
}

/// Ranks findings so that possible causes of other anomalies come first.
int rank_of(const Explanation& each) {
  static const Strings causes = {finding_kind::mismatched_reply, finding_kind::silenced,
                                 malformed_reply};
  if (each.source == causes_source || contains(causes, each.kind)) return 0;
  return each.symptom == Symptom::unwritten_value ? 1 : 2;
}

/// Returns the findings to explain, most relevant first.
std::vector<Explanation> all_findings(const History& history, const CheckResult& workload,
                                      const ChecksByName& other_checks) {
  std::vector<Explanation> all;
  const auto add = [&](const std::string& source, const CheckResult& result) {
    for (const auto& [kind, findings] : result.findings)
      for (const Finding& finding : findings) {
        // Possible causes are shown even without --strict.
        const bool is_cause = source == causes_source || kind == finding_kind::mismatched_reply ||
                              finding.symptom == Symptom::unwritten_value;
        if (is_cause || !finding.strict_only) all.push_back({finding, source});
      }
  };
  for (const Verdict verdict : {Verdict::invalid, Verdict::unknown}) {
    if (workload.verdict() == verdict) add(workload_check, workload);
    for (const auto& [source, result] : other_checks)
      if (result.verdict() == verdict) add(source, result);
  }
  if (all.empty()) return all;
  CheckResult causes;
  for (const Op& op : history) {
    const std::string text = op.error_text() + '.';
    if (op.had_uncorrelated_reply()) causes.add("uncorrelated-reply", mention(op, text));
    if (text.starts_with(refused_commit))
      causes.add("refused-commit", "the poll by " + client_of(op) + " was discarded: " + text);
  }
  add(causes_source, causes);
  if (const auto late = other_checks.find(late_replies_check);
      late != other_checks.end() && late->second.verdict() == Verdict::valid)
    add(causes_source, late->second);
  std::ranges::stable_sort(all, {}, rank_of);
  return all;
}

/// Describes the faults that affected the operations' nodes, from the first invocation to the last
/// completion: "n2 was cut off from n0 n1 from 0.500 s to 4.000 s."
std::string describe_faults(const std::vector<FaultSpan>& faults,
                            const std::vector<Operation>& operations) {
  std::int64_t begin_ns = std::numeric_limits<std::int64_t>::max();
  std::int64_t end_ns = 0;
  std::set<std::string> nodes;
  for (const auto& [invocation, completion] : operations) {
    begin_ns = std::min(begin_ns, invocation.time_ns);
    end_ns = std::max(end_ns, completion.time_ns);
    if (!invocation.node.empty()) nodes.insert(invocation.node);
  }
  Strings sentences;
  for (const FaultSpan& fault : faults) {
    if (!fault.overlaps(begin_ns, end_ns)) continue;
    const std::string end =
        fault.has_ended() ? "to " + format_seconds(fault.ended_ns) : "until the end";
    for (const std::string& node : nodes)
      if (const std::string effect = fault.effect_on(node); !effect.empty())
        sentences.push_back(fmt::format("{} was {} from {} {}.", node, effect,
                                        format_seconds(fault.began_ns), end));
  }
  if (const std::size_t count = sentences.size(); count > max_faults) {
    sentences.resize(max_faults);
    sentences.push_back(fmt::format("({} more not shown)", count - max_faults));
  }
  return join(sentences, " ");
}

/// Describes an operation: "c4 of n0, write [3,5], ok". An unpaired op is passed as both ends.
std::string describe_operation(const Operation& op) {
  const auto& [invocation, completion] = op;
  std::string text = client_of(invocation).text + ", " + invocation.f;
  if (!invocation.value.is_null()) text += " " + short_json(invocation.value);
  if (&invocation == &completion) return text + ", no reply";
  const std::string error = completion.error.is_null() ? "" : ": " + name_of_error(completion);
  if (completion.type == OpType::fail) return text + ", failed" + error;
  if (completion.type == OpType::info) return text + ", outcome unknown" + error;
  const std::string reply = short_json(completion.value);
  return text + (reply == short_json(invocation.value) ? ", ok" : " -> " + reply);
}

}  // namespace

std::vector<Explanation> explain(const History& history, const CheckResult& workload,
                                 const ChecksByName& other_checks) {
  std::vector<Explanation> explanations;
  const std::vector<Explanation> findings = all_findings(history, workload, other_checks);
  if (findings.empty()) return explanations;
  const std::vector<OpAndPartner> pairs = pair_ops(history);
  const std::vector<FaultSpan> faults = fault_spans(history);
  for (Explanation each : findings) {
    std::vector<Operation> operations;
    const std::vector<std::int64_t>& indices = each.sentence.op_indices;
    for (const std::int64_t index : std::set(indices.begin(), indices.end())) {
      const auto& [op, partner] = pairs[find_op(history, index) - history.data()];
      const Op& other = partner ? *partner : op;
      operations.push_back(op.type == OpType::invoke ? Operation{op, other} : Operation{other, op});
      if (operations.size() <= max_evidence)
        each.evidence.push_back(format_seconds(op.time_ns) + ": " +
                                describe_operation(operations.back()));
    }
    if (operations.size() > max_evidence)
      each.evidence.push_back(
          fmt::format("and {} more operations", operations.size() - max_evidence));
    each.active_faults = describe_faults(faults, operations);

    const auto is_similar = [&](const Explanation& other) {
      return other.source == each.source && other.kind == each.kind &&
             other.sentence.nodes == each.sentence.nodes &&
             other.sentence.op_indices.size() == indices.size() &&
             other.active_faults == each.active_faults;
    };
    if (std::ranges::none_of(explanations, is_similar)) explanations.push_back(std::move(each));
  }
  return explanations;
}

Sentence summarize_errors(const History& history, const std::string& f) {
  std::map<std::string, std::size_t> errors;
  const Op* first = nullptr;
  for (const Op& op : history) {
    if (op.process == nemesis_process || (!f.empty() && op.f != f)) continue;
    if (op.type != OpType::fail && op.type != OpType::info) continue;
    ++errors[name_of_error(op)];
    if (!first) first = &op;
  }
  if (!first) return "no error was recorded.";
  Strings counts;
  for (const auto& [name, count] : errors) counts.push_back(fmt::format("{} {}", count, name));
  const bool has_text = !first->error_text().empty() && !first->has_error(malformed_reply);
  const std::string text = has_text ? ": " + short_json(first->error_text()) : "";
  return Sentence("{}. The first was a `{}` by {}{}.", join(counts, ", "), first->f,
                  client_of(*first), text);
}

std::string title_of(const Finding& finding) {
  return finding.kind + (finding.count == 1 ? "" : fmt::format(" ({} total)", finding.count));
}

Strings format_explanation(const Explanation& explanation) {
  Strings lines = {explanation.sentence.text};
  if (!explanation.cause.empty()) lines.insert(lines.begin(), explanation.cause);
  lines[0].insert(0, title_of(explanation) + ": ");
  lines.insert(lines.end(), explanation.evidence.begin(), explanation.evidence.end());
  if (!explanation.active_faults.empty()) lines.push_back(explanation.active_faults);
  return lines;
}

}  // namespace eddy

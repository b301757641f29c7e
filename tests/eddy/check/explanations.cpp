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

/// The order of findings. "invalid" and "unknown" stand for all other kinds with that verdict.
const Strings finding_order = {
    // Wrong replies, from which any anomaly may follow.
    "sanitizer", finding_kind::mismatched_reply, malformed_reply, "garbage-read", "never-broadcast",
    "never-add", "no-writer-of-value", "never-sent",
    // Violations of safety.
    "invalid",
    // Why data may be missing, and then the missing data.
    finding_kind::silenced, "uncorrelated-reply", "refused-commit", "not-supported", "never-polled",
    finding_kind::lost, "final-read", "lost-add", finding_kind::disagreement, finding_kind::late,
    "unseen", budget_check, "unknown",
    // Timeouts and errors.
    "unanswered", "no-final-read", "no-final-write", availability_check,
    // Faults that lose nothing, and then the lack of anything to check.
    "repeated", "quiescence", stats_check};

std::ptrdiff_t rank_of(const Finding& finding) {
  auto place = std::ranges::find(finding_order, finding.kind);
  if (place == finding_order.end() && finding.symptom != Symptom::too_little_data)
    place = std::ranges::find(finding_order,
                              finding.verdict == Verdict::unknown ? "unknown" : "invalid");
  return place - finding_order.begin();
}

/// Returns the findings that count, and those that may have caused them.
std::vector<Explanation> all_findings(const CheckResult& workload,
                                      const ChecksByName& other_checks) {
  std::vector<Explanation> all;
  const auto add = [&](const std::string& source, const CheckResult& result) {
    // A checker that gives up must not hide what it had found.
    const bool gave_up = result.verdict() == Verdict::unknown;
    for (const auto& [kind, findings] : result.findings)
      for (const Finding& finding : findings)
        if (finding.verdict != Verdict::valid && (!finding.strict_only || gave_up))
          all.push_back({finding, source});
        else if (source == causes_source || kind == finding_kind::silenced ||
                 rank_of(finding) < rank_of({"invalid", {}}))
          all.push_back({finding, causes_source});
  };
  add(workload_check, workload);
  for (const auto& [source, result] : other_checks) add(source, result);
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
  return text + (reply == short_json(invocation.value) ? ", ok" : " -> " + reply) +
         describe_other_requests(completion);
}

}  // namespace

std::vector<Explanation> explain(const History& history, const CheckResult& workload,
                                 const ChecksByName& other_checks) {
  std::vector<Explanation> explanations;
  const std::vector<OpAndPartner> pairs = pair_ops(history);
  const std::vector<FaultSpan> faults = fault_spans(history);
  for (Explanation each : all_findings(workload, other_checks)) {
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

std::string describe_other_requests(const Op& op) {
  if (const Json* const listed = find_ptr(op.extra, "committed"))
    return ", list_committed_offsets -> " + short_json(*listed);
  const Json* const commits = find_ptr(op.extra, "commits");
  return commits ? ", commit_offsets " + short_json(*commits) : "";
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
  return Sentence("{}. The first was the `{}` by {}{}.", join(counts, ", "), first->f,
                  client_of(*first), text);
}

std::string title_of(const Finding& finding) {
  return finding.kind + (finding.count == 1 ? "" : fmt::format(" ({} total)", finding.count));
}

Strings format_explanation(const Explanation& explanation) {
  Strings lines = {title_of(explanation) + ": " + explanation.sentence.text};
  lines.insert(lines.end(), explanation.evidence.begin(), explanation.evidence.end());
  if (!explanation.active_faults.empty()) lines.push_back(explanation.active_faults);
  return lines;
}

}  // namespace eddy

#include <fmt/format.h>

#include <algorithm>
#include <limits>

#include "tests/eddy/check/faults.hpp"
#include "tests/eddy/check/results.hpp"

namespace eddy {
namespace {

constexpr std::size_t max_evidence = 8;
constexpr std::size_t max_faults = 4;

/// "net-timeout", "crash", "malformed-reply (field 'value' is missing)"
std::string name_of_error(const Json& error) {
  const Json& name = error.is_array() && !error.empty() ? error[0] : error;
  if (name == malformed_reply && error.size() > 1)
    return fmt::format("{} ({})", name.get<std::string>(), error[1].get<std::string>());
  if (name.is_null()) return "no error";
  return name.is_string() ? abbreviate(name.get<std::string>()) : quote(name);
}

/// Operations that failed for a reason that may explain everything else.
CheckResult causes_in(const History& history) {
  CheckResult causes;
  for (const Op& op : history) {
    if (!op.error.is_array() || op.error.size() != 2 || !op.error[1].is_string()) continue;
    const auto text = op.error[1].get<std::string>();
    if (op.had_uncorrelated_reply()) causes.add("uncorrelated-reply", mention(op, text + '.'));
    if (text.starts_with("`commit_offsets`"))
      causes.add("refused-commit",
                 Sentence("what {} polled does not count as polled: {}.", client_of(op), text));
  }
  return causes;
}

std::vector<Explanation> all_findings(const History& history, const Results& results) {
  // Kinds that may have caused others, even if they are strict-only.
  static const std::set<std::string> garbage = {"garbage-read", "never-add", "never-broadcast"};
  std::vector<Explanation> all;
  const auto add = [&](const std::string& part, const CheckResult& result) {
    for (const auto& [kind, findings] : result.findings)
      for (const Finding& finding : findings)
        if (!finding.strict_only || part == cause_part || kind == mismatched_reply ||
            garbage.contains(kind))
          all.push_back({finding, part});
  };
  for (const Verdict verdict : {Verdict::invalid, Verdict::unknown}) {
    if (results.workload.verdict == verdict) add("workload", results.workload);
    for (const auto& [part, result] : results.others)
      if (result.verdict == verdict) add(part, result);
  }
  if (all.empty()) return all;
  add(cause_part, causes_in(history));
  if (const auto late = results.others.find("late-replies");
      late != results.others.end() && late->second.verdict == Verdict::valid)
    add(cause_part, late->second);
  const auto rank = [&](const Explanation& each) {
    const bool is_cause = each.kind == mismatched_reply || each.kind == "silenced" ||
                          each.kind == malformed_reply || each.part == cause_part;
    return is_cause ? 0 : garbage.contains(each.kind) ? 1 : 2;
  };
  std::ranges::stable_sort(
      all, [&](const Explanation& a, const Explanation& b) { return rank(a) < rank(b); });
  return all;
}

/// What a history says about the operations of a finding.
class Context {
 public:
  using Positions = std::vector<std::size_t>;

  explicit Context(const History& history)
      : history_(history), pairs_(pair_ops(history)), faults_(fault_spans(history)) {}

  /// The positions of the operations with these indices, in the order of time.
  Positions positions_of(const std::vector<std::int64_t>& indices) const {
    Positions positions;
    for (const std::int64_t index : indices)
      positions.push_back(static_cast<std::size_t>(find_op(history_, index) - history_.data()));
    std::ranges::sort(positions);
    return positions;
  }

  /// The faults of the operations' nodes, from the beginning of the first operation to the end of
  /// the last: "n2 was cut off from n0 n1 from 0.500 s to 4.000 s."
  std::string circumstances(const Positions& ops) const {
    std::int64_t begin_ns = std::numeric_limits<std::int64_t>::max();
    std::int64_t end_ns = 0;
    std::set<std::string> nodes;
    for (const std::size_t op : ops) {
      for (const std::size_t each : {op, pairs_[op] == unpaired ? op : pairs_[op]}) {
        begin_ns = std::min(begin_ns, history_[each].time_ns);
        end_ns = std::max(end_ns, history_[each].time_ns);
      }
      if (!history_[op].node.empty()) nodes.insert(history_[op].node);
    }
    std::vector<std::string> sentences;
    for (const FaultSpan& fault : faults_) {
      if (!fault.overlaps(begin_ns, end_ns)) continue;
      const std::string end = fault.has_ended() ? "to " + in_seconds(fault.ended_ns) : "on";
      for (const std::string& node : nodes)
        if (const std::string effect = fault.effect_on(node); !effect.empty())
          sentences.push_back(
              fmt::format("{} was {} from {} {}.", node, effect, in_seconds(fault.began_ns), end));
    }
    if (const std::size_t count = sentences.size(); count > max_faults) {
      sentences.resize(max_faults);
      sentences.push_back(fmt::format("And {} more faults.", count - max_faults));
    }
    return joined(sentences, " ");
  }

  /// A line for each operation.
  std::vector<std::string> evidence(const Positions& ops) const {
    std::vector<std::string> lines;
    for (std::size_t i = 0; i < ops.size() && i < max_evidence; ++i) lines.push_back(line(ops[i]));
    if (ops.size() > max_evidence)
      lines.push_back(fmt::format("and {} more operations", ops.size() - max_evidence));
    return lines;
  }

 private:
  /// "1.204 s: c4 of n0, write [3,5], ok"
  std::string line(std::size_t position) const {
    const Op& op = history_[position];
    const Op* const other = pairs_[position] == unpaired ? nullptr : &history_[pairs_[position]];
    const Op& begin = other && op.type != OpType::invoke ? *other : op;
    const Op* const end = other && op.type == OpType::invoke ? other : &op;
    std::string text = fmt::format("{}: {}, {}", in_seconds(op.time_ns), client_of(op), begin.f);
    if (!begin.value.is_null()) text += " " + quote(begin.value);
    if (!other) return text + ", no reply";
    const std::string error = end->error.is_null() ? "" : ": " + name_of_error(end->error);
    if (end->type == OpType::fail) return text + ", failed" + error;
    if (end->type == OpType::info) return text + ", outcome unknown" + error;
    const std::string reply = quote(end->value);
    return text + (reply == quote(begin.value) ? ", ok" : " -> " + reply);
  }

  const History& history_;
  std::vector<std::size_t> pairs_;
  std::vector<FaultSpan> faults_;
};

}  // namespace

Json to_json(const Explanation& explanation) {
  Json json = to_json(static_cast<const Finding&>(explanation));
  for (const char* const name : {"more", "strict-only"}) json.erase(name);
  json.update({{"part", explanation.part},
               {"count", explanation.count},
               {"time", explanation.time_ns ? Json(*explanation.time_ns) : Json()},
               {"evidence", explanation.evidence},
               {"circumstances", explanation.circumstances}});
  if (!explanation.cause.empty()) json["cause"] = explanation.cause;
  return json;
}

std::vector<Explanation> explain(const History& history, const Results& results) {
  std::vector<Explanation> explanations;
  const std::vector<Explanation> findings = all_findings(history, results);
  if (findings.empty()) return explanations;
  const Context context(history);
  for (Explanation each : findings) {
    const Context::Positions ops = context.positions_of(each.operations);
    each.circumstances = context.circumstances(ops);
    const auto known = std::ranges::find_if(explanations, [&](const Explanation& other) {
      return other.part == each.part && other.kind == each.kind && other.nodes == each.nodes &&
             other.operations.size() == ops.size() && other.circumstances == each.circumstances;
    });
    if (known != explanations.end()) {
      known->count += each.count;
      continue;
    }
    if (!ops.empty()) each.time_ns = history[ops.front()].time_ns;
    each.evidence = context.evidence(ops);
    explanations.push_back(std::move(each));
  }
  return explanations;
}

Sentence errors_of(const History& history, const std::string& f) {
  std::map<std::string, std::size_t> errors;
  const Op* first = nullptr;
  for (const Op& op : history) {
    if (op.process == nemesis_process || (!f.empty() && op.f != f)) continue;
    if (op.type != OpType::fail && op.type != OpType::info) continue;
    ++errors[name_of_error(op.error)];
    if (!first) first = &op;
  }
  if (!first) return "no error was recorded.";
  std::vector<std::string> counts;
  for (const auto& [name, count] : errors) counts.push_back(fmt::format("{} {}", count, name));
  const Json& error = first->error;
  const bool has_text =
      error.is_array() && error.size() == 2 && error[1].is_string() && error[1] != "";
  const std::string text = has_text ? ": " + quote(error[1]) : "";
  return Sentence("{}. The first was the {} of {}{}.", joined(counts, ", "), first->f,
                  client_of(*first), text);
}

std::string title_of(const std::string& kind, std::size_t count) {
  return count == 1 ? kind : fmt::format("{} ({} like this)", kind, count);
}

std::vector<std::string> lines_of(const Explanation& explanation) {
  std::vector<std::string> lines = {explanation.text};
  if (!explanation.cause.empty()) lines.insert(lines.begin(), explanation.cause);
  lines[0].insert(0, title_of(explanation.kind, explanation.count) + ": ");
  lines.insert(lines.end(), explanation.evidence.begin(), explanation.evidence.end());
  if (!explanation.circumstances.empty()) lines.push_back(explanation.circumstances);
  return lines;
}

std::string why(const Results& results) {
  if (!results.error.empty()) return results.error.substr(0, results.error.find('\n'));
  if (results.explanations.empty()) return "";
  const Explanation& first = results.explanations.front();
  std::set<std::string> others;
  for (const Explanation& each : results.explanations)
    if (each.kind != first.kind) others.insert(each.kind);
  const std::string text = lines_of(first).front();
  if (others.empty()) return text;
  return fmt::format("{} Also: {}.", text, joined(others, ", "));
}

std::map<std::string, std::string> strict_only_notes(const Results& results) {
  std::map<std::string, std::string> notes;
  const auto add = [&](const CheckResult& part) {
    for (const auto& [kind, findings] : part.findings)
      if (findings.front().strict_only)
        notes[kind] = fmt::format("--strict would fail this test: {}: {}",
                                  title_of(kind, part.count(kind)), findings.front().text);
  };
  add(results.workload);
  for (const auto& [name, part] : results.others) add(part);
  return notes;
}

}  // namespace eddy

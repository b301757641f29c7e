#include "tests/eddy/check/findings.hpp"

#include <utility>

namespace eddy {

Sentence& Sentence::operator+=(const Sentence& more) {
  text += more.text;
  add_mentions(more);
  return *this;
}

void Sentence::add_mentions(const Sentence& other) {
  if (key.is_null()) key = other.key;
  if (value.is_null()) value = other.value;
  for (std::size_t i = 0; i < other.op_indices.size(); ++i) {
    if (contains(op_indices, other.op_indices[i])) continue;
    op_indices.push_back(other.op_indices[i]);
    if (!other.nodes.empty()) nodes.push_back(other.nodes[i]);
  }
}

Sentence mention(const Op& op, std::string words) {
  Sentence sentence = std::move(words);
  sentence.op_indices = {op.index};
  if (!op.node.empty()) sentence.nodes = {op.node};
  return sentence;
}

Sentence client_of(const Op& op) {
  if (op.node.empty()) return mention(op, fmt::format("process {}", op.process));
  return mention(op, fmt::format("{} of {}", op.client, op.node));
}

Sentence mention_key(const Json& key) {
  Sentence sentence = short_json(key);
  sentence.key = key;
  return sentence;
}

Sentence mention_value(const Json& value) {
  Sentence sentence = short_json(value);
  sentence.value = value;
  return sentence;
}

Json to_json(Verdict verdict) {
  return verdict == Verdict::unknown ? Json("unknown") : Json(verdict == Verdict::valid);
}

Json to_json(const Finding& finding) {
  const Sentence& sentence = finding.sentence;
  Json json = {{"kind", finding.kind},
               {"op-indices", sentence.op_indices},
               {"nodes", sentence.nodes},
               {"text", sentence.text},
               {"count", finding.count}};
  if (!sentence.key.is_null()) json["key"] = sentence.key;
  if (!sentence.value.is_null()) json["value"] = sentence.value;
  if (finding.symptom == Symptom::cycle) json["cycle"] = true;
  if (finding.strict_only)
    json[finding.verdict == Verdict::valid ? "harmless" : "strict-only"] = true;
  return json;
}

Json to_json(const CheckResult& result) {
  Json json = result.metrics;
  json["valid"] = to_json(result.verdict());
  for (const auto& [kind, findings] : result.findings)
    for (const Finding& finding : findings) json["findings"].push_back(to_json(finding));
  return json;
}

void CheckResult::add(const std::string& kind, const Sentence& sentence, Symptom symptom,
                      Verdict verdict, bool strict_only) {
  constexpr std::size_t max_examples = 8;
  std::vector<Finding>& examples = findings[kind];
  if (!examples.empty()) ++examples.front().count;
  if (examples.size() < max_examples)
    examples.push_back({kind, sentence, symptom, verdict, strict_only});
}

void CheckResult::set_unknown(const std::string& error, const Sentence& sentence, Symptom symptom) {
  for (auto& [kind, examples] : findings)
    for (Finding& finding : examples) {
      if (finding.verdict == Verdict::unknown) finding.verdict = Verdict::invalid;
      finding.strict_only = true;
    }
  add(error, sentence, symptom, Verdict::unknown);
  metrics["error"] = error;
}

Verdict CheckResult::verdict() const {
  Verdict worst = Verdict::valid;
  for (const auto& [kind, examples] : findings)
    for (const Finding& finding : examples)
      if (!finding.strict_only) worst = std::max(worst, finding.verdict);
  return worst;
}

std::size_t CheckResult::count(const std::string& kind) const {
  return findings.contains(kind) ? findings.at(kind).front().count : 0;
}

Strings CheckResult::kinds() const {
  Strings names;
  for (const auto& [kind, examples] : findings)
    if (!examples.front().strict_only) names.push_back(kind);
  return names;
}

}  // namespace eddy

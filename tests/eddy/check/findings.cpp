#include "tests/eddy/check/findings.hpp"

#include <utility>

namespace eddy {

Sentence& Sentence::operator+=(const Sentence& more) {
  text += more.text;
  add_mentions(more);
  return *this;
}

void Sentence::add_mentions(const Sentence& other) {
  if (subject.key.is_null()) subject.key = other.subject.key;
  if (subject.value.is_null()) subject.value = other.subject.value;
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
  sentence.subject.key = key;
  return sentence;
}

Sentence mention_value(const Json& value) {
  Sentence sentence = short_json(value);
  sentence.subject.value = value;
  return sentence;
}

Json to_json(Verdict verdict) {
  return verdict == Verdict::unknown ? Json("unknown") : Json(verdict == Verdict::valid);
}

Json to_json(const Finding& finding) {
  Json json = {{"kind", finding.kind},
               {"op-indices", finding.op_indices},
               {"nodes", finding.nodes},
               {"text", finding.text},
               {"count", finding.count}};
  const auto& [key, value, symptom] = finding.subject;
  if (!key.is_null()) json["key"] = key;
  if (!value.is_null()) json["value"] = value;
  if (symptom == Symptom::cycle) json["cycle"] = true;
  if (finding.is_strict_only()) json["strict-only"] = true;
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
                      Severity severity) {
  constexpr std::size_t max_examples = 8;
  std::vector<Finding>& examples = findings[kind];
  if (examples.size() == max_examples) {
    ++examples.back().count;
    return;
  }
  const Subject subject = {sentence.subject.key, sentence.subject.value, symptom};
  examples.push_back({kind, sentence.text, sentence.op_indices, sentence.nodes, subject, severity});
}

void CheckResult::add_strict_only(const std::string& kind, const Sentence& sentence,
                                  Symptom symptom) {
  add(kind, sentence, symptom, Severity::strict_only);
}

void CheckResult::set_unknown(const std::string& error, const Sentence& sentence, Symptom symptom) {
  for (auto& [kind, examples] : findings)
    for (Finding& finding : examples) finding.severity = Severity::strict_only;
  add(error, sentence, symptom, Severity::unknown);
  metrics["error"] = error;
}

Verdict CheckResult::verdict() const {
  Severity worst = Severity::harmless;
  for (const auto& [kind, examples] : findings)
    for (const Finding& finding : examples) worst = std::max(worst, finding.severity);
  if (worst == Severity::harmless) return Verdict::valid;
  return worst == Severity::unknown ? Verdict::unknown : Verdict::invalid;
}

std::size_t CheckResult::count(const std::string& kind) const {
  std::size_t count = 0;
  if (const auto found = findings.find(kind); found != findings.end())
    for (const Finding& finding : found->second) count += finding.count;
  return count;
}

Strings CheckResult::kinds() const {
  Strings names;
  for (const auto& [kind, examples] : findings)
    if (!examples.front().is_strict_only()) names.push_back(kind);
  return names;
}

}  // namespace eddy

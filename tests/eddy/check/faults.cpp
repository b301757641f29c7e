#include "tests/eddy/check/faults.hpp"

#include <algorithm>
#include <stdexcept>

namespace eddy {
namespace {

Effects effects_of_cut(const Json& value, const char* suffix) {
  // Maelstrom records ["isolated", {node: [the nodes that it does not hear], ...}].
  const bool is_isolation = value.is_array() && value.size() == 2 && value[1].is_object();
  if (!is_isolation && !value.contains("cut")) return {{"", suffix}};
  Cut cut = is_isolation ? Cut() : value["cut"].get<Cut>();
  if (is_isolation)
    for (const auto& [to, senders] : value[1].items())
      for (const Json& from : senders) cut.emplace(key_name(from), to);
  std::map<std::string, std::map<std::string, std::set<std::string>>> others;  // by node and effect
  for (const auto& [from, to] : cut) {
    const bool is_mutual = cut.contains({to, from});
    others[from][is_mutual ? "cut off from" : "unable to send to"].insert(to);
    others[to][is_mutual ? "cut off from" : "unable to receive from"].insert(from);
  }
  Effects effects;
  for (const auto& [node, by_effect] : others) {
    Strings parts;
    for (const auto& [effect, names] : by_effect) parts.push_back(effect + ' ' + join(names, " "));
    effects[node] = join(parts, ", ") + suffix;
  }
  return effects;
}

/// `value` describes the fault: a cut, a probability, or the affected nodes as a list or as keys.
Effects effects_of(const FaultSpec& spec, const Json& value) {
  if (spec.effect.empty())
    return effects_of_cut(value, spec.kind == FaultKind::stall ? " (stalled)" : "");
  if (value.is_number() || spec.kind == FaultKind::services) return {{"", spec.effect}};
  Effects effects;
  for (const auto& [key, item] : value.items())
    if (value.is_object() || item.is_string())
      effects[value.is_object() ? key : item.get<std::string>()] = spec.effect;
  return effects;
}

/// In the order of FaultKind.
const std::vector<FaultSpec>& fault_specs() {
  using enum FaultSpec::Trait;
  static const std::vector<FaultSpec> specs = {
      {FaultKind::partition, "partition", "", between_nodes},
      {FaultKind::one_way, "one-way", "", between_nodes},
      {FaultKind::stall, "stall", "", between_nodes},
      {FaultKind::loss, "loss", "on links that lose messages"},
      {FaultKind::duplicate, "duplicate", "on links that duplicate messages", between_nodes},
      {FaultKind::reorder, "reorder", "on links that reorder messages"},
      {FaultKind::hold, "hold", "on links that hold back messages", between_nodes},
      {FaultKind::slow, "slow", "on slow links"},
      {FaultKind::services, "services", "using faulty services"},
      {FaultKind::pause, "pause", "paused", stops, "pause", "resume"},
      {FaultKind::kill, "kill", "dead", stops | kills, "kill", "start"},
      {FaultKind::skew, "skew", "on a skewed clock", needs_virtual_time},
      {FaultKind::power_failure, "power-failure", "without power",
       stops | kills | loses_unsynced | needs_virtual_time},
      {FaultKind::crash_stop, "crash-stop", "dead", stops | kills | permanent, "crash-stop"}};
  return specs;
}

}  // namespace

const FaultSpec& fault_spec(FaultKind kind) {
  return fault_specs()[static_cast<std::size_t>(kind)];
}

FaultKinds all_faults() {
  FaultKinds faults;
  for (const FaultSpec& spec : fault_specs()) faults.push_back(spec.kind);
  return faults;
}

Strings fault_names(const FaultKinds& faults) {
  Strings names;
  for (const FaultKind kind : faults) names.push_back(fault_spec(kind).name);
  return names;
}

FaultKinds faults_named(const Strings& names) {
  FaultKinds faults;
  for (const std::string& name : names) {
    const auto spec = std::ranges::find(fault_specs(), name, &FaultSpec::name);
    if (spec == fault_specs().end()) throw std::invalid_argument("no fault '" + name + "'");
    faults.push_back(spec->kind);
  }
  return faults;
}

const FaultSpec* fault_begun_by(const Op& op) {
  for (const FaultSpec& spec : fault_specs())
    if (spec.begin_f == op.f) return &spec;
  return nullptr;
}

FaultKinds faults_with(FaultSpec::Trait trait, FaultKinds faults) {
  std::erase_if(faults, [&](FaultKind kind) { return !fault_spec(kind).has(trait); });
  return faults;
}

std::string FaultSpan::effect_on(const std::string& node) const {
  const auto effect = effects.find(effects.contains("") ? "" : node);
  return effect == effects.end() ? "" : effect->second;
}

std::vector<FaultSpan> fault_spans(const History& history) {
  std::vector<FaultSpan> spans;
  std::map<std::string, std::size_t> open;  // by FaultSpec::end_f
  for (const Op& op : history) {
    if (op.process != nemesis_process) continue;
    if (const auto span = open.extract(op.f)) spans[span.mapped()].ended_ns = op.time_ns;
    const FaultSpec* const spec = fault_begun_by(op);
    if (!spec) continue;
    if (spec->has(FaultSpec::permanent)) {
      spans.push_back({.spec = spec, .began_ns = op.time_ns, .value = op.value});
      continue;
    }
    const auto [span, begins] = open.emplace(spec->end_f, spans.size());
    if (!begins && spans[span->second].value.is_structured()) {  // the fault changes
      spans[span->second].ended_ns = op.time_ns;
      span->second = spans.size();
    }
    // Maelstrom records each start twice, and only the second op has the details.
    if (span->second == spans.size()) spans.push_back({spec, op.time_ns});
    spans[span->second].value = op.value;
  }
  for (FaultSpan& span : spans) span.effects = effects_of(*span.spec, span.value);
  return spans;
}

}  // namespace eddy

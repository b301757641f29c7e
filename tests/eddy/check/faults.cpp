#include "tests/eddy/check/faults.hpp"

#include <algorithm>
#include <stdexcept>

namespace eddy {
namespace {

Effects effects_of_cut(const Json& value, const char* suffix) {
  if (!value.contains("cut")) return {{"", suffix}};  // Maelstrom's own format
  const auto cut = value["cut"].get<Cut>();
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
Effects effects_of(const FaultKind& kind, const Json& value) {
  if (kind.effect.empty())
    return effects_of_cut(value, kind.id == FaultId::stall ? " (stalled)" : "");
  if (value.is_number() || kind.id == FaultId::services) return {{"", kind.effect}};
  Effects effects;
  for (const auto& [key, item] : value.items())
    if (value.is_object() || item.is_string())
      effects[value.is_object() ? key : item.get<std::string>()] = kind.effect;
  return effects;
}

/// In the order of FaultId.
const std::vector<FaultKind>& fault_kinds() {
  using enum FaultKind::Trait;
  static const std::vector<FaultKind> kinds = {
      {FaultId::partition, "partition", "", between_nodes},
      {FaultId::one_way, "one-way", "", between_nodes},
      {FaultId::stall, "stall", "", between_nodes},
      {FaultId::loss, "loss", "on links that lose messages"},
      {FaultId::duplicate, "duplicate", "on links that duplicate messages", between_nodes},
      {FaultId::reorder, "reorder", "on links that reorder messages"},
      {FaultId::hold, "hold", "on links that hold back messages", between_nodes},
      {FaultId::slow, "slow", "on slow links"},
      {FaultId::services, "services", "using faulty services"},
      {FaultId::pause, "pause", "paused", stops, "pause", "resume"},
      {FaultId::kill, "kill", "dead", stops | kills, "kill", "start"},
      {FaultId::skew, "skew", "on a skewed clock", simulated},
      {FaultId::power_failure, "power-failure", "without power",
       stops | kills | loses_unsynced | simulated},
      {FaultId::crash_stop, "crash-stop", "dead", stops | kills | permanent, "crash-stop"}};
  return kinds;
}

}  // namespace

const FaultKind& fault_kind(FaultId id) {
  return fault_kinds()[static_cast<std::size_t>(id)];
}

Faults all_faults() {
  Faults faults;
  for (const FaultKind& kind : fault_kinds()) faults.push_back(kind.id);
  return faults;
}

Strings fault_names(const Faults& faults) {
  Strings names;
  for (const FaultId id : faults) names.push_back(fault_kind(id).name);
  return names;
}

Faults faults_named(const Strings& names) {
  Faults faults;
  for (const std::string& name : names) {
    const auto kind = std::ranges::find(fault_kinds(), name, &FaultKind::name);
    if (kind == fault_kinds().end()) throw std::invalid_argument("no fault '" + name + "'");
    faults.push_back(kind->id);
  }
  return faults;
}

const FaultKind* fault_begun_by(const Op& op) {
  for (const FaultKind& kind : fault_kinds())
    if (kind.begin_f == op.f) return &kind;
  return nullptr;
}

Faults faults_with(FaultKind::Trait trait, Faults faults) {
  std::erase_if(faults, [&](FaultId id) { return !fault_kind(id).has(trait); });
  return faults;
}

std::string FaultSpan::effect_on(const std::string& node) const {
  const auto effect = effects.find(effects.contains("") ? "" : node);
  return effect == effects.end() ? "" : effect->second;
}

std::vector<FaultSpan> fault_spans(const History& history) {
  std::vector<FaultSpan> spans;
  std::map<std::string, std::size_t> open;  // by FaultKind::end_f
  for (const Op& op : history) {
    if (op.process != nemesis_process) continue;
    if (const auto span = open.extract(op.f)) spans[span.mapped()].ended_ns = op.time_ns;
    const FaultKind* const kind = fault_begun_by(op);
    if (!kind) continue;
    if (kind->has(FaultKind::permanent)) {
      spans.push_back({.kind = kind, .began_ns = op.time_ns, .value = op.value});
      continue;
    }
    const auto [span, begins] = open.emplace(kind->end_f, spans.size());
    if (!begins && spans[span->second].value.is_structured()) {  // the fault changes
      spans[span->second].ended_ns = op.time_ns;
      span->second = spans.size();
    }
    // Maelstrom records each start twice, and only the second op has the details.
    if (span->second == spans.size()) spans.push_back({kind, op.time_ns});
    spans[span->second].value = op.value;
  }
  for (FaultSpan& span : spans) span.effects = effects_of(*span.kind, span.value);
  return spans;
}

}  // namespace eddy

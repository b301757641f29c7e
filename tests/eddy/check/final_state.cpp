// Checks the state at the end of a test: the nodes must agree, and must not have lost data.

#include <map>
#include <set>

#include "tests/eddy/check/checker.hpp"
#include "tests/eddy/check/faults.hpp"

namespace eddy {
namespace {

/// Maelstrom's final polls do not count, because they may stop before the end of a log.
bool is_final_read(const Op& op) {
  if (op.phase == Phase::final && op.f == "poll") return false;
  return op.final || op.phase == Phase::agreement || (op.phase == Phase::final && op.f == "read");
}

FinalState read_final_state(const Checker& checker, const History& history) {
  FinalState state;
  for (const FaultSpan& fault : fault_spans(history))
    if (fault.spec->has(FaultSpec::kills)) state.last_crash_ns = fault.began_ns;
  std::set<std::string> unreadable;  // nodes whose state is known only in part
  for (const Operation& operation : completed_operations(history)) {
    const Op& op = operation.completion;
    // Maelstrom's histories do not name the nodes.
    const std::string node = op.node.empty() ? client_of(op).text : op.node;
    if (!is_final_read(op)) {
      if (op.type == OpType::ok) state.main_phase.push_back(operation);
    } else if (checker.is_answer(op)) {
      state.reads[node].push_back(&op);
      unreadable.erase(node);
    } else if (op.phase == Phase::agreement) {
      unreadable.insert(node);
    }
  }
  for (const std::string& node : unreadable) state.reads.erase(node);
  if (!checker.values_of) return state;
  for (const auto& [node, reads] : state.reads)
    for (const Op* read : reads)
      for (const KeyedValue& each : checker.values_of(*read)) state.values[each.key][node] = each;
  return state;
}

/// An element of a set, a log or a list.
struct ElementRecord {
  KeyedElement element;
  const Op* first;                   ///< the first operation that showed it
  std::set<std::string> nodes = {};  ///< those that returned it at the end
};

std::vector<ElementRecord> collect_elements(const Checker& checker, const FinalState& state) {
  std::vector<ElementRecord> records;
  std::map<std::pair<Json, std::size_t>, std::size_t> positions;  // by key and interned value
  Interner values;
  const auto record_of = [&](const KeyedElement& element, const Op& op) -> ElementRecord& {
    const auto [position, is_new] =
        positions.try_emplace({element.key, values.intern(element.value)}, records.size());
    if (is_new) records.push_back({element, &op});
    return records[position->second];
  };
  for (const auto& [invocation, op] : state.main_phase)
    for (const KeyedElement& element : checker.elements_of(op)) record_of(element, op);
  for (const auto& [node, reads] : state.reads)
    for (const Op* read : reads)
      for (const KeyedElement& element : checker.elements_of(*read))
        record_of(element, *read).nodes.insert(node);
  return records;
}

/// Reports each node that lacks the element, unless all do and a crash may have lost it.
void find_missing_element(const ElementRecord& record, const FinalState& state, bool may_lose_data,
                          CheckResult& result) {
  const auto& [key, value, was_read] = record.element;
  const Op& first = *record.first;
  const bool is_lost =
      !may_lose_data && !is_final_read(first) && (state.last_crash_ns || record.nodes.empty());
  if (record.nodes.empty() && !is_lost) return;
  for (const auto& [node, reads] : state.reads) {
    if (record.nodes.contains(node)) continue;
    const Sentence sentence("{} did not read value {}{} at the end, although {} had {} it at {}.",
                            client_of(*reads.back()), mention_value(value),
                            key.is_null() ? "" : " of key " + mention_key(key),
                            mention(first, first.node.empty() ? "a node" : first.node),
                            was_read ? "returned" : "acknowledged", format_seconds(first.time_ns));
    // Unless the node was read again, a write that timed out may only just have taken effect.
    if (is_final_read(first) && reads.back()->phase != Phase::agreement)
      result.add_harmless("late-write", sentence);
    else
      result.add(is_lost ? finding_kind::lost : finding_kind::disagreement, sentence,
                 key.is_null() ? Symptom::missing_value : Symptom::other);
  }
}

void find_different_values(const FinalState& state, CheckResult& result) {
  for (const auto& [key, by_node] : state.values) {
    const KeyedValue& first = by_node.begin()->second;
    const Sentence of_key = key.is_null() ? "" : " for key " + mention_key(key);
    for (const auto& [node, other] : by_node) {
      if (other.value == first.value) continue;
      result.metrics["differences"].push_back({key, first.value, node, other.value});

      result.add(finding_kind::disagreement,
                 Sentence("{} read {}{}{} at the end, but {} read {}.", client_of(*first.read),
                          first.read->f == "assign" ? "the committed offset " : "",
                          mention_value(first.value), of_key, client_of(*other.read), other.value));
    }
  }
}

}  // namespace

History guaranteed_history(History history, CrashTolerance tolerance) {
  std::map<std::string, std::int64_t> last_crash_ns;  // by node; "" stands for any node
  for (const FaultSpan& fault : fault_spans(history))
    if (fault.spec->has(FaultSpec::kills) && tolerance != CrashTolerance::durable)
      for (const auto& [node, effect] : fault.effects)
        last_crash_ns[""] = last_crash_ns[node] = fault.began_ns;
  for (const Operation& pair : completed_operations(history)) {
    Op& invocation = history[&pair.invocation - history.data()];
    Op& op = history[&pair.completion - history.data()];
    const auto crash = last_crash_ns.find(tolerance == CrashTolerance::none ? "" : op.node);
    if (op.type != OpType::ok || crash == last_crash_ns.end()) continue;
    if (invocation.time_ns > crash->second) continue;
    op.type = OpType::info;
    op.value = invocation.value;
    // An unknown outcome ends a process, so move the operation to an unused process.
    op.process = (std::int64_t{1} << 40) + op.index;
    invocation.process = op.process;
  }
  return history;
}

CheckResult check_final_state(const Checker& checker, const History& history,
                              std::optional<CrashTolerance> tolerance) try {
  if (tolerance == CrashTolerance::survivors)
    return check_final_state(checker, guaranteed_history(history, *tolerance),
                             CrashTolerance::durable);
  const FinalState state = read_final_state(checker, history);
  CheckResult result;
  if (state.reads.empty()) return result;
  const bool may_lose_data = state.last_crash_ns && tolerance != CrashTolerance::durable;
  find_different_values(state, result);
  // Without a crash, a value that some node still has is not lost.
  if (checker.find_lost_values && !may_lose_data &&
      (state.last_crash_ns || result.findings.empty()))
    checker.find_lost_values(state, result);
  if (checker.elements_of)
    for (const ElementRecord& record : collect_elements(checker, state))
      find_missing_element(record, state, may_lose_data, result);
  return result;
} catch (const Json::exception& error) {
  throw HistoryError(fmt::format("an operation has a malformed value: {}", error.what()));
}

}  // namespace eddy

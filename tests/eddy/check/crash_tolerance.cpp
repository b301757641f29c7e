// Checks the guarantees of CrashTolerance.

#include <map>
#include <set>

#include "tests/eddy/check/checker.hpp"
#include "tests/eddy/check/faults.hpp"

namespace eddy {
namespace {

/// Sets, logs and lists: each node must return every element that was acknowledged or read earlier.
void check_final_elements(const Checker& checker, const OperationsByPhase& history,
                          CheckResult& result) {
  struct Collection {
    Interner elements;
    /// By element: the first operation that showed it, and whether that was a read.
    std::vector<std::pair<const Op*, bool>> proofs;
  };
  std::map<Json, Collection> collections;  // by key
  for (const auto& [invocation, completion] : history.main_phase)
    for (const auto& [key, element, was_read] : checker.elements_of(completion)) {
      Collection& collection = collections[key];
      if (collection.elements.intern(element) == collection.proofs.size())
        collection.proofs.emplace_back(&completion, was_read);
    }
  for (const auto& [node, ops] : history.final_ok_by_node) {
    std::map<Json, std::set<std::size_t>> found;  // by key
    for (const Op* op : ops)
      for (const auto& [key, element, was_read] : checker.elements_of(*op))
        found[key].insert(collections[key].elements.intern(element));
    for (const auto& [key, collection] : collections)
      for (std::size_t i = 0; i < collection.proofs.size(); ++i) {
        if (found[key].contains(i)) continue;
        const auto [proof, was_read] = collection.proofs[i];
        Sentence element = mention_value(collection.elements.value(i));
        if (!key.is_null()) element += " of key " + mention_key(key);
        result.add(finding_kind::lost,
                   Sentence("{} did not read value {} at the end, although {} had {} it at {}.",
                            client_of(*ops.back()), element, mention(*proof, proof->node),
                            was_read ? "returned" : "acknowledged", format_seconds(proof->time_ns)),
                   key.is_null() ? Symptom::missing_value : Symptom::other);
      }
  }
}

}  // namespace

History history_of_survivors(History history) {
  std::map<std::string, std::int64_t> last_crash_ns;  // by node
  for (const FaultSpan& fault : fault_spans(history))
    if (fault.spec->has(FaultSpec::kills))
      for (const auto& [node, effect] : fault.effects) last_crash_ns[node] = fault.began_ns;
  for (const Operation& pair : completed_operations(history)) {
    Op& invocation = history[&pair.invocation - history.data()];
    Op& op = history[&pair.completion - history.data()];
    const auto crash = last_crash_ns.find(op.node);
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

CheckResult check_crash_tolerance(const Checker& checker, const History& history) {
  OperationsByPhase operations;
  for (const Operation& op : completed_operations(history)) {
    const Op& completion = op.completion;
    if (op.invocation.phase == Phase::main) {
      if (completion.type == OpType::ok) operations.main_phase.push_back(op);
    } else if (!contains(checker.client_operations, completion.f)) {
      if (completion.type == OpType::ok)
        operations.final_ok_by_node[completion.node].push_back(&completion);
      else
        operations.final_failed.push_back(&completion);
    }
  }
  CheckResult result;
  if (checker.elements_of) check_final_elements(checker, operations, result);
  if (checker.check_final_state) checker.check_final_state(operations, result);
  return result;
}

}  // namespace eddy

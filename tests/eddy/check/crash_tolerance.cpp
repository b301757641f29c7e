// Checks what survives crashes, as promised by glomers::CrashTolerance.

#include <map>
#include <set>

#include "tests/eddy/check/built_in.hpp"
#include "tests/eddy/check/faults.hpp"

namespace eddy {
namespace {

/// Calls f(key, element) for each element that a successful operation wrote or read. For a set, the
/// key is null.
template <class F>
void for_each_element(const Op& op, F f) {
  const Json none;
  const Json& value = op.value;
  if (op.f == "broadcast" || op.f == "add") return f(none, value);
  if (!value.is_array()) return;
  for (const Json& part : value) {
    if (op.f == "read") f(none, part);
    if (op.f == "send") f(part[1], part[2][1]);
    if (op.f == "poll")
      for (const auto& [key, records] : part[1].items())
        for (const Json& record : records) f(Json(key), record[1]);
    if (op.f == "txn" && part[0] == "append") f(part[1], part[2]);
    if (op.f == "txn" && part[0] == "r")
      for (const Json& element : part[2]) f(part[1], element);
  }
}

/// "n0 had acknowledged it at 1.204 s"
Sentence proof_of(const Op& op, bool is_read) {
  return Sentence("{} had {} it at {}", mention(op, op.node), is_read ? "returned" : "acknowledged",
                  format_seconds(op.time_ns));
}

/// One node's accesses to one register.
struct RegisterUse {
  std::map<Json, std::int64_t> last_seen;  ///< by value: the index of the completion
  const OpPair* last_write = nullptr;
  Json last_written;
};

/// Reports the final read if some node had overwritten the value that it returned.
void find_overwrite(const Op& read, const Json& key, const Json& value,
                    const std::map<std::string, RegisterUse>& uses, CheckResult& result) {
  for (const auto& [node, use] : uses) {
    const auto seen = use.last_seen.find(value);
    if (!use.last_write || seen == use.last_seen.end()) continue;
    if (seen->second > use.last_write->invocation.index) continue;
    return result.add(
        finding_kind::lost,
        Sentence("{} read {} from key {} at the end, although {} had overwritten it with {}.",
                 client_of(read), value, key, mention(use.last_write->completion, node),
                 use.last_written),
        {.key = key});
  }
}

}  // namespace

History history_of_survivors(History history) {
  std::map<std::string, std::int64_t> last_crash_ns;  // by node
  for (const FaultSpan& fault : fault_spans(history))
    if (fault.kind->has(FaultKind::kills))
      for (const auto& [node, effect] : fault.effects) last_crash_ns[node] = fault.began_ns;
  const std::vector<std::size_t> pairs = pair_ops(history);
  for (std::size_t i = 0; i < history.size(); ++i) {
    Op& op = history[i];
    const auto crash = last_crash_ns.find(op.node);
    if (op.type != OpType::ok || crash == last_crash_ns.end()) continue;
    Op& invocation = history[pairs[i]];
    if (invocation.time_ns > crash->second) continue;
    op.type = OpType::info;
    op.value = invocation.value;
    // An unknown outcome ends a process, so move the operation to an unused process.
    op.process = invocation.process = (std::int64_t{1} << 40) + op.index;
  }
  return history;
}

CheckResult check_crash_tolerance(const Checker& checker, const History& history,
                                  std::int64_t first_final) {
  FinalReads reads;
  for (const OpPair& op : completed_ops(history)) {
    const Op& completion = op.completion;
    if (op.invocation.index < first_final) {
      if (completion.type == OpType::ok) reads.main_phase.push_back(op);
    } else if (completion.f != "assign" && completion.f != "crash") {  // local to kafka's clients
      if (completion.type == OpType::ok)
        reads.by_node[completion.node].push_back(&completion);
      else
        reads.failed.push_back(&completion);
    }
  }
  CheckResult result;
  if (checker.check_final_reads) checker.check_final_reads(reads, result);
  if (result.verdict() != Verdict::valid) return result;
  for (const Op* op : reads.failed) {
    if (!op->has_error("key-does-not-exist") && !reads.by_node.contains(op->node))
      result.add(
          "survivor-unavailable",
          Sentence("{} survived, but completed no final operation: the {} of {} ended with {}.",
                   op->node, op->f, client_of(*op), op->error));
  }
  return result;
}

/// Sets, logs and lists: each node must return every element that was acknowledged or read earlier.
void check_final_elements(const FinalReads& reads, CheckResult& result) {
  struct Collection {
    Interner elements;
    std::vector<const Op*> proofs;  ///< by element: the first operation that showed it
  };
  std::map<Json, Collection> collections;  // by key
  for (const auto& [invocation, completion] : reads.main_phase)
    for_each_element(completion, [&, proof = &completion](const Json& key, const Json& element) {
      Collection& collection = collections[key];
      if (collection.elements.intern(element) == collection.proofs.size())
        collection.proofs.push_back(proof);
    });
  for (const auto& [node, ops] : reads.by_node) {
    std::map<Json, std::set<std::size_t>> found;  // by key
    for (const Op* op : ops)
      for_each_element(*op, [&](const Json& key, const Json& element) {
        found[key].insert(collections[key].elements.intern(element));
      });
    for (const auto& [key, collection] : collections)
      for (std::size_t i = 0; i < collection.proofs.size(); ++i) {
        if (found[key].contains(i)) continue;
        const Json& element = collection.elements.value(i);
        const Op& proof = *collection.proofs[i];
        result.add(
            finding_kind::lost,
            Sentence("{} did not read value {}{} at the end, although {}.", client_of(*ops.back()),
                     element, key.is_null() ? "" : " of key " + key_name(key),
                     proof_of(proof, proof.f == "read" || proof.f == "poll")),
            {key, element, key.is_null() ? Symptom::missing_value : Symptom::other});
      }
  }
}

/// The final reads of a counter must be equal.
void check_final_sums(const FinalReads& reads, CheckResult& result) {
  for (const auto& [node, ops] : reads.by_node) {
    const Op& read = *ops.back();
    const Op& first = *reads.by_node.begin()->second.back();
    if (read.value != first.value)
      result.add("diverged", Sentence("{} read {} at the end, but {} read {}.", client_of(read),
                                      read.value, client_of(first), first.value));
  }
}

/// If the counter only grows, its final reads must also be at least as high as every earlier read.
void check_final_growing_sums(const FinalReads& reads, CheckResult& result) {
  check_final_sums(reads, result);
  const Op* highest = nullptr;
  for (const auto& [invocation, completion] : reads.main_phase)
    if (completion.f == "read" && (!highest || completion.value > highest->value))
      highest = &completion;
  for (const auto& [node, ops] : reads.by_node)
    if (const Op& read = *ops.back(); highest && read.value < highest->value)
      result.add(finding_kind::lost,
                 Sentence("{} read {} at the end, although {} had read {} at {}.", client_of(read),
                          read.value, client_of(*highest), highest->value,
                          format_seconds(highest->time_ns)));
}

/// lin-kv: a key that was written must exist. The linearizability check covers its value.
void check_final_keys(const FinalReads& reads, CheckResult& result) {
  std::map<Json, const Op*> writes;  // by key: the first
  for (const auto& [invocation, completion] : reads.main_phase)
    if (completion.f == "write") writes.emplace(completion.value[0], &completion);
  for (const Op* read : reads.failed) {
    const auto write = writes.find(read->value[0]);
    if (read->has_error("key-does-not-exist") && write != writes.end())
      result.add(finding_kind::lost,
                 Sentence("{} did not find key {} at the end, although {}.", client_of(*read),
                          write->first, proof_of(*write->second, false)),
                 {.key = write->first});
  }
}

/// The final reads of a register must be equal. They must not return an overwritten value, or null
/// if the register had a value.
void check_final_registers(const FinalReads& reads, CheckResult& result) {
  std::map<Json, std::map<std::string, RegisterUse>> uses;  // by key and node
  std::map<Json, Sentence> proofs;                          // by key: evidence that it had a value
  for (const OpPair& op : reads.main_phase)
    for (const Json& step : op.completion.value) {
      const Json& key = step[1];
      const Json& value = step[2];
      if (value.is_null()) continue;
      if (!proofs.contains(key))
        proofs[key] = Sentence("{} had {} {} at {}", mention(op.completion, op.completion.node),
                               step[0] == "r" ? "returned" : "acknowledged a write of", value,
                               format_seconds(op.completion.time_ns));
      RegisterUse& use = uses[key][op.completion.node];
      use.last_seen[value] = op.completion.index;
      if (step[0] == "r") continue;
      use.last_write = &op;
      use.last_written = value;
    }
  std::map<Json, std::pair<const Op*, Json>> first_reads;  // by key
  for (const auto& [node, ops] : reads.by_node)
    for (const Json& step : ops.back()->value) {
      const Op& read = *ops.back();
      const Json& key = step[1];
      const Json& value = step[2];
      if (value.is_null() && proofs.contains(key))
        result.add(finding_kind::lost,
                   Sentence("{} read null from key {} at the end, although {}.", client_of(read),
                            key, proofs[key]),
                   {.key = key});
      find_overwrite(read, key, value, uses[key], result);
      const auto& [first, other] = first_reads.try_emplace(key, &read, value).first->second;
      if (value != other)
        result.add("diverged",
                   Sentence("{} read {} from key {} at the end, but {} read {}.", client_of(read),
                            value, key, client_of(*first), other),
                   {.key = key});
    }
}

}  // namespace eddy

#include "tests/eddy/check/crash_tolerance.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "tests/eddy/check/faults.hpp"
#include "tests/eddy/check/values.hpp"

namespace eddy {
namespace {

/// Calls f(key, element) for each element that a successful operation wrote or read. The key of a
/// set is null.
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
                  in_seconds(op.time_ns));
}

bool reports_missing_key(const Op& op) {
  return op.error.is_array() && op.error[0] == "key-does-not-exist";
}

/// What one node has done with one register.
struct RegisterUse {
  std::map<Json, std::int64_t> last_seen;  ///< by value: the index of the completion
  const OpPair* last_write = nullptr;
  Json last_written;
};

/// Finds a node that overwrote the value that the final read returned.
void find_overwrite(const Op& read, const Json& key, const Json& value,
                    const std::map<std::string, RegisterUse>& uses, CheckResult& result) {
  for (const auto& [node, use] : uses) {
    const auto seen = use.last_seen.find(value);
    if (!use.last_write || seen == use.last_seen.end()) continue;
    if (seen->second > use.last_write->invocation.index) continue;
    return result.add(
        "lost",
        Sentence("{} read {} from key {} at the end, although {} had overwritten it with {}.",
                 client_of(read), quote(value), quote(key),
                 mention(use.last_write->completion, node), quote(use.last_written)),
        {{"key", key}});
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
    // A process ends with an unknown outcome. This number is above all that a test reaches.
    op.process = invocation.process = (std::int64_t{1} << 40) + op.index;
  }
  return history;
}

CheckResult check_crash_tolerance(const Checker& checker, const History& history,
                                  std::int64_t first_final) {
  FinalReads reads;
  for (const OpPair& op : completed_ops(history)) {
    const Op& end = op.completion;
    if (op.invocation.index < first_final) {
      if (end.type == OpType::ok) reads.earlier.push_back(op);
    } else if (end.f != "assign" && end.f != "crash") {  // kafka's clients do these themselves
      if (end.type == OpType::ok)
        reads.by_node[end.node].push_back(&end);
      else
        reads.failed.push_back(&end);
    }
  }
  CheckResult result;
  if (checker.check_final_reads) checker.check_final_reads(reads, result);
  if (result.verdict != Verdict::valid) return result;
  for (const Op* op : reads.failed) {
    if (!reports_missing_key(*op) && !reads.by_node.contains(op->node))
      result.add(
          "survivor-unavailable",
          Sentence("{} survived, but completed no final operation: the {} of {} ended with {}.",
                   op->node, op->f, client_of(*op), quote(op->error)));
  }
  return result;
}

void check_final_elements(const FinalReads& reads, CheckResult& result) {
  struct Collection {
    Interner elements;
    std::vector<const Op*> proofs;  ///< by element: the first operation that showed it
  };
  std::map<Json, Collection> collections;  // by key
  for (const auto& [begin, end] : reads.earlier)
    for_each_element(end, [&, proof = &end](const Json& key, const Json& element) {
      Collection& collection = collections[key];
      if (collection.elements.number(element) == collection.proofs.size())
        collection.proofs.push_back(proof);
    });
  for (const auto& [node, ops] : reads.by_node) {
    std::map<Json, std::set<std::size_t>> found;  // by key
    for (const Op* op : ops)
      for_each_element(*op, [&](const Json& key, const Json& element) {
        found[key].insert(collections[key].elements.number(element));
      });
    for (const auto& [key, collection] : collections)
      for (std::size_t i = 0; i < collection.proofs.size(); ++i) {
        if (found[key].contains(i)) continue;
        const Json& element = collection.elements.value(i);
        const Op& proof = *collection.proofs[i];
        result.add(
            "lost",
            Sentence("{} did not read value {}{} at the end, although {}.", client_of(*ops.back()),
                     quote(element), key.is_null() ? "" : " of key " + key_name(key),
                     proof_of(proof, proof.f == "read" || proof.f == "poll")),
            key.is_null() ? Json{{"value", element}} : Json{{"key", key}, {"element", element}});
      }
  }
}

void check_final_sums(const FinalReads& reads, CheckResult& result) {
  for (const auto& [node, ops] : reads.by_node) {
    const Op& read = *ops.back();
    const Op& first = *reads.by_node.begin()->second.back();
    if (read.value != first.value)
      result.add("diverged", Sentence("{} read {} at the end, but {} read {}.", client_of(read),
                                      quote(read.value), client_of(first), quote(first.value)));
  }
}

void check_final_growing_sums(const FinalReads& reads, CheckResult& result) {
  check_final_sums(reads, result);
  const Op* highest = nullptr;
  for (const auto& [begin, end] : reads.earlier)
    if (end.f == "read" && (!highest || end.value > highest->value)) highest = &end;
  for (const auto& [node, ops] : reads.by_node)
    if (const Op& read = *ops.back(); highest && read.value < highest->value)
      result.add("lost", Sentence("{} read {} at the end, although {} had read {} at {}.",
                                  client_of(read), quote(read.value), client_of(*highest),
                                  quote(highest->value), in_seconds(highest->time_ns)));
}

void check_final_keys(const FinalReads& reads, CheckResult& result) {
  std::map<Json, const Op*> writes;  // by key: the first
  for (const auto& [begin, end] : reads.earlier)
    if (end.f == "write") writes.emplace(end.value[0], &end);
  for (const Op* read : reads.failed) {
    const auto write = writes.find(read->value[0]);
    if (reports_missing_key(*read) && write != writes.end())
      result.add("lost",
                 Sentence("{} did not find key {} at the end, although {}.", client_of(*read),
                          quote(write->first), proof_of(*write->second, false)),
                 {{"key", write->first}});
  }
}

void check_final_registers(const FinalReads& reads, CheckResult& result) {
  std::map<Json, std::map<std::string, RegisterUse>> uses;  // by key and node
  std::map<Json, Sentence> first_values;                    // by key
  for (const OpPair& op : reads.earlier)
    for (const Json& step : op.completion.value) {
      const Json& key = step[1];
      const Json& value = step[2];
      if (value.is_null()) continue;
      if (!first_values.contains(key))
        first_values[key] =
            Sentence("{} had {} {} at {}", mention(op.completion, op.completion.node),
                     step[0] == "r" ? "returned" : "acknowledged a write of", quote(value),
                     in_seconds(op.completion.time_ns));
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
      if (value.is_null() && first_values.contains(key))
        result.add("lost",
                   Sentence("{} read null from key {} at the end, although {}.", client_of(read),
                            quote(key), first_values[key]),
                   {{"key", key}});
      find_overwrite(read, key, value, uses[key], result);
      const auto& [first, other] = first_reads.try_emplace(key, &read, value).first->second;
      if (value != other)
        result.add("diverged",
                   Sentence("{} read {} from key {} at the end, but {} read {}.", client_of(read),
                            quote(value), quote(key), client_of(*first), quote(other)),
                   {{"key", key}});
    }
}

}  // namespace eddy

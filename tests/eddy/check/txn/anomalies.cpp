// The consistency models, and the anomalies that registers and lists have in common.

#include <algorithm>
#include <map>
#include <set>
#include <stdexcept>
#include <tuple>
#include <utility>

#include "tests/eddy/check/txn/transactions.hpp"

namespace eddy {
namespace {

/// G1a: a successful transaction read what a failed one wrote.
void find_reads_of_failed_writes(const TxnHistory& history, CheckResult& result) {
  std::unordered_map<int, const Txn*> writers;  // by version
  for (const Txn& txn : history.txns)
    for (const MicroOp& micro_op : txn.completed)
      if (txn.failed() && micro_op.is_write) writers[micro_op.version] = &txn;
  if (writers.empty()) return;
  for (const Txn& txn : history.successful) {
    for (const MicroOp& read : txn.completed) {
      if (read.is_write) continue;
      for (const int version : history.has_lists ? read.elements : std::vector{read.version}) {
        const auto writer = writers.find(version);
        if (writer == writers.end()) continue;
        result.add("G1a", Sentence("{}, which {} {} in a transaction that failed.",
                                   history.read_text(txn, version), writer->second->client(),
                                   history.write_verb()));
        if (history.has_lists) writers.erase(writer);  // all later reads return it again
      }
    }
  }
}

/// G1b: a transaction read a version that its writer went on to overwrite.
void find_intermediate_reads(const TxnHistory& history, CheckResult& result) {
  // For each version that its own writer overwrote: that transaction, and the op that shows it.
  std::unordered_map<int, std::pair<const Txn*, const Op*>> overwriters;
  for (const Txn& txn : history.txns) {
    for (const auto* micro_ops : {&txn.invoked, &txn.completed}) {
      std::map<int, int> last_writes;  // by key
      for (const MicroOp& write : *micro_ops) {
        if (!write.is_write) continue;
        const int key = history.key_number(write.version);
        const Op* const op = micro_ops == &txn.invoked ? txn.invocation : txn.completion;
        if (last_writes.contains(key)) overwriters[last_writes[key]] = {&txn, op};
        last_writes[key] = write.version;
      }
    }
  }
  for (const Txn& txn : history.successful) {
    for (const MicroOp& read : txn.completed) {
      if (read.is_write || history.is_initial(read.version)) continue;
      const auto writer = overwriters.find(read.version);
      if (writer == overwriters.end() || writer->second.second == txn.completion) continue;
      const char* const how =
          history.has_lists ? "appended before another element" : "wrote and replaced";
      result.add("G1b", Sentence("{}, which {} {} in the same transaction.",
                                 history.read_text(txn, read.version),
                                 writer->second.first->client(), how));
    }
  }
}

/// lost-update: several transactions read the same version of a key and then wrote the key.
void find_lost_updates(const TxnHistory& history, CheckResult& result) {
  using Seen = std::tuple<int, bool, std::vector<int>>;  // version, is_null, elements
  std::map<Seen, std::vector<const Txn*>> updates;
  for (const Txn& txn : history.successful) {
    std::map<int, const MicroOp*> first_reads;  // by key
    std::set<int> updated;                      // keys
    for (const MicroOp& micro_op : txn.completed) {
      const int key = history.key_number(micro_op.version);
      if (!micro_op.is_write) {
        first_reads.try_emplace(key, &micro_op);
      } else if (first_reads.contains(key) && updated.insert(key).second) {
        const MicroOp& read = *first_reads[key];
        updates[{read.version, read.is_null, read.elements}].push_back(&txn);
      }
    }
  }
  for (const auto& [seen, txns] : updates) {
    if (txns.size() < 2) continue;
    const int version = std::get<0>(seen);
    result.add("lost-update",
               Sentence("{} transactions read {} from key {} and then {} to it, without seeing "
                        "each other's writes. Two were by {} and {}.",
                        txns.size(), history.value_text(version), history.key_text(version),
                        history.write_verb(), txns[0]->client(), txns[1]->client()));
  }
}

/// Finds reads that contradict the previous access of their own transaction, where Elle does not.
/// own-write-missing: the read did not return the write before it. internal-null: it returned a
/// value after a read of null, although reads must be repeatable.
void find_overlooked_internals(const TxnHistory& history, bool are_reads_repeatable,
                               CheckResult& result) {
  for (const Txn& txn : history.successful) {
    std::map<int, const MicroOp*> last_accesses;  // by key
    for (const MicroOp& access : txn.completed) {
      const MicroOp* const before =
          std::exchange(last_accesses[history.key_number(access.version)], &access);
      if (!before || access.is_write || access.version == before->version) continue;
      const Sentence read = history.read_text(txn, access.version);
      if (are_reads_repeatable && before->is_null)
        result.add_strict_only("internal-null", read + " right after it had read null there.");
      if (!are_reads_repeatable && before->is_write && !contains(access.elements, before->version))
        result.add_strict_only(
            "own-write-missing",
            Sentence("{}, although the same transaction {} {} there just before.", read,
                     history.write_verb(), history.value_text(before->version)));
    }
  }
}

/// Returns the two versions that cause a data dependency.
std::pair<int, int> versions_of(const TxnHistory& history, const VersionOrder& order,
                                const Dependency& step) {
  const Txn& from = history.txns[step.from];
  const Txn& to = history.txns[step.to];
  const bool is_wr = step.type == EdgeType::wr;
  for (const int first : step.type == EdgeType::rw ? from.reads : from.writes)
    for (const int second : is_wr ? to.reads : to.writes)
      if (is_wr ? first == second : contains(order.next[first], second)) return {first, second};
  throw std::logic_error("a dependency without versions that explain it");
}

/// Explains why one transaction precedes another. `from` and `to` are their names.
Sentence explain_step(const TxnHistory& history, const VersionOrder& order, const Dependency& step,
                      const Sentence& from, const Sentence& to) {
  if (step.type == EdgeType::process) return from + " ran before " + to + " in the same process";
  if (step.type == EdgeType::realtime) return from + " had ended before " + to + " began";
  const auto [first, second] = versions_of(history, order, step);
  const bool is_read = step.type == EdgeType::rw;
  const Sentence access("{} {} {} {} key {}", from, is_read ? "read" : history.write_verb(),
                        history.value_text(first), is_read ? "from" : "to",
                        history.key_text(first));
  if (step.type == EdgeType::wr)
    return access + ", which " + to + (step.from == step.to ? " had read before" : " read");
  if (history.has_lists)
    return access + ", after which " + to + " appended " + history.value_text(second);
  return access + ", which " + to + " replaced with " + history.value_text(second);
}

/// Names the transactions T1, T2, ..., starting with the first to complete, and explains each step.
void add_cycle(const TxnHistory& history, const VersionOrder& order, const Cycle& cycle,
               CheckResult& result) {
  constexpr std::size_t max_steps_in_words = 3;
  std::vector<Dependency> steps = cycle.steps;
  std::rotate(steps.begin(), std::ranges::min_element(steps, {}, &Dependency::from), steps.end());
  const auto name = [&](std::size_t i) { return fmt::format("T{}", i % steps.size() + 1); };
  const auto full_name = [&](std::size_t i) {
    return Sentence("{} ({})", name(i), history.txns[steps[i].from].client());
  };
  Sentence sentence;
  for (std::size_t i = 0; i < steps.size(); ++i) {
    if (i >= max_steps_in_words) {
      sentence += mention(*history.txns[steps[i].from].invocation, "");
      continue;
    }
    const bool is_last = i + 1 == steps.size();
    if (i > 0) sentence += is_last ? ", and " : ", ";
    sentence += explain_step(history, order, steps[i], i == 0 ? full_name(0) : name(i),
                             is_last ? name(0) : full_name(i + 1));
  }
  if (steps.size() > max_steps_in_words) sentence += ", and so on back to T1";
  result.add(cycle_name(steps), sentence + ". No order of the transactions allows this.",
             Symptom::cycle);
}

using Models = std::vector<ConsistencyModel>;

Models find_models(const Strings& names) {
  Models models;
  for (const std::string& name : names) {
    const auto model = std::ranges::find(consistency_models(), name, &ConsistencyModel::name);
    if (model == consistency_models().end())
      throw UncheckableHistory("checker-failed",
                               fmt::format("unknown consistency model '{}'; known: {}", name,
                                           join(consistency_model_names(), ", ")));
    models.push_back(*model);
  }
  return models;
}

/// Returns the classes of cycles that the models forbid, sorted for find_cycles().
std::vector<CycleClass> forbidden_cycles(const Models& models) {
  using enum Phenomenon;
  std::vector<CycleClass> classes;
  for (const ExtraEdges order : {ExtraEdges::none, ExtraEdges::process, ExtraEdges::realtime})
    for (const Phenomenon phenomenon : {g0, g1c, nonadjacent, g2})
      if (std::ranges::any_of(models, [&](const auto& model) {
            return phenomenon <= model.forbidden_cycles.phenomenon &&
                   (order == ExtraEdges::none || order == model.forbidden_cycles.extra_edges);
          }))
        classes.push_back({phenomenon, order});
  return classes;
}

}  // namespace

const std::vector<ConsistencyModel>& consistency_models() {
  constexpr ExtraEdges data = ExtraEdges::none;
  constexpr ExtraEdges session = ExtraEdges::process;
  constexpr ExtraEdges strong = ExtraEdges::realtime;
  using enum Phenomenon;
  static const std::vector<ConsistencyModel> models = {
      // name, aliases, forbidden cycles, forbids: internal, lost-update, causality
      {"read-uncommitted", {"PL-1"}, {g0, data}},
      {"read-committed",
       {"PL-2", "PL-2L", "monotonic-view", "PL-MSR", "monotonic-snapshot-read"},
       {g1c, data}},
      {"monotonic-atomic-view", {}, {g1c, data}},
      {"read-atomic", {}, {g1c, data}, true, false},
      {"causal-cerone", {"prefix"}, {g1c, data}, true, false},
      {"cursor-stability", {"PL-CS"}, {g1c, data}, false, true},
      {"repeatable-read", {"PL-2.99"}, {g2, data}, false, true},
      {"snapshot-isolation", {"PL-SI"}, {nonadjacent, data}, true, true},
      {"serializable", {"PL-3", "conflict-serializable"}, {g2, data}, true, true},
      {"strong-session-read-uncommitted", {"strong-session-PL-1"}, {g0, session}},
      {"strong-session-read-committed", {"strong-session-PL-2"}, {g1c, session}},
      {"causal", {}, {g1c, session}, true, false, true},
      {"strong-session-snapshot-isolation", {}, {nonadjacent, session}, true, true},
      {"strong-session-serializable", {}, {g2, session}, true, true},
      {"strong-read-uncommitted", {"strong-PL-1"}, {g0, strong}},
      {"strong-read-committed", {"strong-PL-2"}, {g1c, strong}},
      {"strong-snapshot-isolation", {}, {nonadjacent, strong}, true, true},
      {"strict-serializable", {"PL-SS", "strong-serializable"}, {g2, strong}, true, true},
  };
  return models;
}

Strings consistency_model_names() {
  Strings names;
  for (const ConsistencyModel& model : consistency_models()) names.push_back(model.name);
  return names;
}

std::string canonical_model_name(const std::string& name) {
  for (const ConsistencyModel& model : consistency_models())
    if (contains(model.aliases, name)) return model.name;
  return name;
}

CheckResult check_txns(const TxnHistory& history, const VersionOrder& order,
                       const CheckOptions& options, CheckResult result) {
  const Models models = find_models(options.consistency_models);
  const bool forbids_internal = std::ranges::any_of(models, &ConsistencyModel::forbids_internal);
  if (std::ranges::any_of(models, &ConsistencyModel::forbids_dirty_reads)) {
    find_reads_of_failed_writes(history, result);
    find_intermediate_reads(history, result);
    find_overlooked_internals(history, forbids_internal, result);
  } else if (history.has_lists) {
    for (const char* kind : {"dirty-update", "incompatible-order", "future-read"})
      result.findings.erase(kind);
  }
  if (!forbids_internal) result.findings.erase("internal");
  if (std::ranges::any_of(models, &ConsistencyModel::forbids_lost_update))
    find_lost_updates(history, result);
  if (std::ranges::any_of(models, &ConsistencyModel::forbids_causality))
    find_causality_violations(history, result);

  const TxnGraph graph = build_txn_graph(history, order);
  const std::vector<CycleClass> classes = forbidden_cycles(models);
  for (const Cycle& cycle : find_cycles(graph, classes)) add_cycle(history, order, cycle, result);
  bool has_edges = graph.has_data_edges;
  for (const CycleClass cycle_class : classes)
    has_edges |= (cycle_class.extra_edges == ExtraEdges::process && graph.has_process_edges) ||
                 (cycle_class.extra_edges == ExtraEdges::realtime && graph.has_realtime_edges);
  if (!has_edges) {
    // Maelstrom's verdict is then invalid for registers, and at best unknown for lists.
    result.add("empty-transaction-graph",
               std::string("no transaction depends on another one, so there is nothing to check.") +
                   (history.has_lists ? "" : " Maelstrom calls such a history invalid."),
               Symptom::too_little_data, history.has_lists ? Verdict::unknown : Verdict::invalid);
  }
  if (result.verdict() != Verdict::valid) result.metrics["anomaly-types"] = result.kinds();
  return result;
}

}  // namespace eddy

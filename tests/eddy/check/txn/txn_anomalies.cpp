#include "tests/eddy/check/txn/txn_anomalies.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <stdexcept>
#include <tuple>
#include <unordered_map>
#include <utility>

namespace eddy {
namespace {

/// Adds a read of a version that no transaction should see. `why` follows "which c4 wrote".
void add_dirty_read(const TxnHistory& history, const std::string& anomaly, const Txn& reader,
                    int version, const Txn& writer, const std::string& why, TxnVerdict& verdict) {
  verdict.add(anomaly,
              Sentence("{} read {} from key {}, which {} {}{}", client_of(*reader.invocation),
                       quote(history.value_of(version)), quote(history.key_of(version)),
                       client_of(*writer.invocation), wrote(history), why),
              values_of(history, version));
}

void find_reads_of_failed_writes(const TxnHistory& history, TxnVerdict& verdict) {
  std::unordered_map<int, const Txn*> writers;  // by version
  for (const Txn& txn : history.txns)
    for (const MicroOp& micro_op : txn.completed)
      if (txn.failed() && micro_op.is_write) writers[micro_op.version] = &txn;

  std::set<int> reported;  // elements, as all later reads of the list return them again
  for (const Txn& txn : history.txns) {
    if (!txn.ok() || writers.empty()) continue;
    for (const MicroOp& read : txn.completed) {
      if (read.is_write) continue;
      for (const int version : history.has_lists ? read.elements : std::vector{read.version}) {
        const auto writer = writers.find(version);
        if (writer == writers.end()) continue;
        if (history.has_lists && !reported.insert(version).second) continue;
        add_dirty_read(history, "G1a", txn, version, *writer->second,
                       " in a transaction that failed.", verdict);
      }
    }
  }
}

void find_intermediate_reads(const TxnHistory& history, TxnVerdict& verdict) {
  // By version, the last transaction that wrote its key again, and in which op that is.
  std::unordered_map<int, std::pair<const Txn*, const Op*>> overwriters;
  for (const Txn& txn : history.txns) {
    for (const auto* micro_ops : {&txn.invoked, &txn.completed}) {
      std::map<int, int> last_writes;  // by key
      for (const MicroOp& write : *micro_ops) {
        if (!write.is_write) continue;
        const auto [last, is_first] =
            last_writes.try_emplace(history.key_number(write.version), write.version);
        if (is_first) continue;
        const int overwritten = std::exchange(last->second, write.version);
        overwriters[overwritten] = {&txn,
                                    micro_ops == &txn.invoked ? txn.invocation : txn.completion};
      }
    }
  }
  for (const Txn& txn : history.txns) {
    if (!txn.ok()) continue;
    for (const MicroOp& read : txn.completed) {
      if (read.is_write || history.is_initial(read.version)) continue;
      const auto writer = overwriters.find(read.version);
      if (writer == overwriters.end() || writer->second.second == txn.completion) continue;
      add_dirty_read(history, "G1b", txn, read.version, *writer->second.first,
                     history.has_lists ? " before another element in the same transaction."
                                       : " and replaced in the same transaction.",
                     verdict);
    }
  }
}

void find_lost_updates(const TxnHistory& history, TxnVerdict& verdict) {
  constexpr std::size_t max_shown = 8;
  using Seen = std::tuple<int, bool, std::vector<int>>;  // version, is_null, elements
  std::map<Seen, std::vector<const Txn*>> updates;
  for (const Txn& txn : history.txns) {
    if (!txn.ok()) continue;
    std::map<int, const MicroOp*> first_reads;  // by key
    std::set<int> updated;                      // keys
    for (const MicroOp& micro_op : txn.completed) {
      const int key = history.key_number(micro_op.version);
      if (!micro_op.is_write) {
        first_reads.try_emplace(key, &micro_op);
      } else if (first_reads.count(key) > 0 && updated.insert(key).second) {
        const MicroOp& read = *first_reads[key];
        updates[{read.version, read.is_null, read.elements}].push_back(&txn);
      }
    }
  }
  for (const auto& [seen, txns] : updates) {
    if (txns.size() < 2) continue;
    const int version = std::get<0>(seen);
    Sentence names;
    for (std::size_t i = 0; i < txns.size() && i < max_shown; ++i)
      names += (i == 0 ? "" : ", ") + client_of(*txns[i]->invocation);
    if (txns.size() > max_shown) names += ", ...";
    verdict.add("lost-update",
                Sentence("{} transactions read {} from key {} and then {} to it, without seeing "
                         "each other's writes: those of {}.",
                         txns.size(), quote(history.value_of(version)),
                         quote(history.key_of(version)), wrote(history), names),
                values_of(history, version));
  }
}

/// Elle's `internal` does not compare a null with anything.
void find_internal_nulls(const TxnHistory& history, TxnVerdict& verdict) {
  for (const Txn& txn : history.txns) {
    if (!txn.ok()) continue;
    std::map<int, bool> was_null;  // by key
    for (const MicroOp& micro_op : txn.completed) {
      bool& null_before = was_null[history.key_number(micro_op.version)];
      if (null_before && !micro_op.is_write && !history.is_initial(micro_op.version))
        verdict.result.add_strict_only(
            "internal-null",
            Sentence("{} read null and then the value {} of key {}.", client_of(*txn.invocation),
                     quote(history.value_of(micro_op.version)),
                     quote(history.key_of(micro_op.version))),
            values_of(history, micro_op.version));
      null_before = micro_op.is_null;
    }
  }
}

/// Why one transaction precedes another one.
struct Reason {
  Json data;           ///< {"type"}, and for data dependencies "key" and "value"
  std::string before;  ///< words between the names of the two transactions
  std::string after;   ///< words after the second name
};

Reason reason_of(const TxnHistory& history, const VersionOrder& order, const Step& step) {
  if (step.type == EdgeType::process)
    return {{{"type", "process"}}, " ran before ", " in the same process"};
  if (step.type == EdgeType::realtime)
    return {{{"type", "realtime"}}, " had ended before ", " began"};

  // The versions by which the second transaction depends on the first one.
  const Txn& from = history.txns[at(step.from)];
  const Txn& to = history.txns[at(step.to)];
  const bool is_wr = step.type == EdgeType::wr;
  const bool is_rw = step.type == EdgeType::rw;
  const auto is_reason = [&](int first, int second) {
    if (is_wr) return first == second;
    const std::vector<int>& next = order.next[at(first)];
    return history.key_number(first) == history.key_number(second) && contains(next, second);
  };
  for (const int first : is_rw ? from.reads : from.writes) {
    for (const int second : is_wr ? to.reads : to.writes) {
      if (!is_reason(first, second)) continue;
      Json data = values_of(history, first);
      data["type"] = is_wr ? "wr" : is_rw ? "rw" : "ww";
      const std::string before =
          fmt::format(" {} {} {} key {}", is_rw ? "read" : wrote(history), quote(data["value"]),
                      is_rw ? "from" : "to", quote(data["key"]));
      if (is_wr)
        return {data, before + ", which ", step.from == step.to ? " had read before" : " read"};
      const std::string next = quote(history.value_of(second));
      return history.has_lists ? Reason{data, before + ", after which ", " appended " + next}
                               : Reason{data, before + ", which ", " replaced by " + next};
    }
  }
  throw std::logic_error("a dependency without versions that explain it");
}

/// Names the transactions T1, T2, ..., from the first that ended, and gives each step's reason.
void add_cycle(const TxnHistory& history, const VersionOrder& order, const Cycle& cycle,
               TxnVerdict& verdict) {
  constexpr std::size_t max_steps_in_words = 3;
  std::vector<Step> steps = cycle.steps;
  std::rotate(
      steps.begin(),
      std::ranges::min_element(steps, [](const Step& a, const Step& b) { return a.from < b.from; }),
      steps.end());
  const auto name = [&](std::size_t i) { return fmt::format("T{}", i % steps.size() + 1); };
  const auto full_name = [&](std::size_t i) {
    return Sentence("{} ({})", name(i), client_of(*history.txns[at(steps[i].from)].invocation));
  };
  Json reasons = Json::array();
  Sentence sentence;
  for (std::size_t i = 0; i < steps.size(); ++i) {
    const Reason reason = reason_of(history, order, steps[i]);
    reasons.push_back(reason.data);
    if (i >= max_steps_in_words) {
      sentence += mention(*history.txns[at(steps[i].from)].invocation, "");
      continue;
    }
    const bool is_last = i + 1 == steps.size();
    if (i > 0) sentence += is_last ? ", and " : ", ";
    sentence += (i == 0 ? full_name(0) : name(i)) + reason.before +
                (is_last ? name(0) : full_name(i + 1)) + reason.after;
  }
  if (steps.size() > max_steps_in_words) sentence += ", and so on back to T1";
  verdict.result.add(cycle_name(steps), sentence + ". No order of the transactions allows this.",
                     {{"steps", reasons}});
}

}  // namespace

CheckResult check_txns(const TxnHistory& history, const VersionOrder& order, TxnVerdict& verdict) {
  find_reads_of_failed_writes(history, verdict);
  find_intermediate_reads(history, verdict);
  find_lost_updates(history, verdict);
  find_internal_nulls(history, verdict);
  if (verdict.forbids("causality")) find_causality_violations(history, verdict);

  const TxnGraph graph = build_txn_graph(history, order);
  const std::vector<Level> levels = verdict.cycle_levels();
  for (const Cycle& cycle : find_cycles(graph, levels)) add_cycle(history, order, cycle, verdict);
  const bool has_edges = graph.has_data_edges || std::ranges::any_of(levels, [&](Level level) {
                           return (level.order == Order::process && graph.has_process_edges) ||
                                  (level.order == Order::realtime && graph.has_realtime_edges);
                         });
  CheckResult& result = verdict.result;
  if (!has_edges) {
    // Maelstrom's verdict is then invalid for registers, and unknown for lists unless there is an
    // anomaly.
    const bool is_unknown = history.has_lists && result.verdict == Verdict::valid;
    result.add("empty-transaction-graph",
               std::string("no transaction depends on another one, so there is nothing to judge.") +
                   (history.has_lists ? "" : " Maelstrom calls such a history invalid."));
    if (is_unknown) result.verdict = Verdict::unknown;
  }
  if (result.verdict != Verdict::valid) result.figures["anomaly-types"] = result.kinds();
  return result;
}

std::string wrote(const TxnHistory& history) {
  return history.has_lists ? "appended" : "wrote";
}

Sentence read_sentence(const TxnHistory& history, const Txn& txn, int version) {
  const std::string key = quote(history.key_of(version));
  const std::string value = quote(history.value_of(version));
  if (history.has_lists && !history.is_initial(version))
    return Sentence("{} read key {} up to {}", client_of(*txn.invocation), key, value);
  return Sentence("{} read {} from key {}", client_of(*txn.invocation), value, key);
}

Json values_of(const TxnHistory& history, int version) {
  return {{"key", history.key_of(version)}, {"value", history.value_of(version)}};
}

}  // namespace eddy

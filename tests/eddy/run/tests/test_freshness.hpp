#pragma once

// This project's nodes promise fresher reads than their workloads require. eddy must not demand
// that of other nodes, so the tests of ours check it themselves.

#include <set>

#include "tests/eddy/check/kafka/kafka_history.hpp"
#include "tests/eddy/run/trial.hpp"

namespace eddy {

struct NetworkInfo {
  Strings nodes;
  Time latency{0};  ///< the mean latency of a message
};

using Hops = std::map<std::string, int>;  ///< the length of the shortest path to each node

/// Collects reads that missed a write although the network could have delivered it long before.
class StaleReads {
 public:
  /// A write must become visible within `limit` during a partition, and within `healthy_limit`
  /// otherwise, plus 20 mean latencies. Only links that work in both directions count. If
  /// the writer is known, each node that must relay the write adds 4 s.
  StaleReads(const History& history, const NetworkInfo& network, Time limit, Time healthy_limit);

  /// Whether the read (an invocation) had to see a write that `node` acknowledged at `written_ns`.
  /// If `node` is empty, this requires all nodes to have been connected.
  bool must_see(const Op& read, std::int64_t written_ns, const std::string& node = "") const;

  /// Reports a stale read. `what` follows the client's name: "read null from key 3".
  void add(const Op& read, const Sentence& what);

  CheckResult result;

 private:
  /// A period in which no link changes.
  struct Period {
    Time limit;
    std::map<std::string, Hops> reached;  ///< from each node
  };

  std::map<std::int64_t, Period> periods_;  ///< by start time
};

/// Returns the nodes that `start` can reach over links that work in both directions.
inline Hops reachable(const std::string& start, const Strings& nodes, const Cut& cut) {
  Hops reached = {{start, 0}};
  Strings queue = {start};
  for (std::size_t i = 0; i < queue.size(); ++i) {
    const std::string from = queue[i];
    for (const std::string& to : nodes) {
      if (cut.contains({from, to}) || cut.contains({to, from}) || reached.contains(to)) continue;
      reached[to] = reached[from] + 1;
      queue.push_back(to);
    }
  }
  return reached;
}

inline StaleReads::StaleReads(const History& history, const NetworkInfo& network, Time limit,
                              Time healthy_limit) {
  const auto start_period = [&](std::int64_t start_ns, const Cut& cut) {
    Period& period = periods_[start_ns];
    period.limit = (cut.empty() ? healthy_limit : limit) + 20 * network.latency;
    for (const std::string& node : network.nodes)
      period.reached[node] = reachable(node, network.nodes, cut);
  };
  start_period(INT64_MIN, {});
  for (const FaultSpan& partition : fault_spans(history)) {
    start_period(partition.began_ns, partition.value.at("cut").get<Cut>());
    if (partition.has_ended()) start_period(partition.ended_ns, {});
  }
}

inline bool StaleReads::must_see(const Op& read, std::int64_t written_ns,
                                 const std::string& node) const {
  const auto& [start_ns, period] = *std::prev(periods_.upper_bound(read.time_ns));
  if (std::max(written_ns, start_ns) > read.time_ns - period.limit.count()) return false;
  if (node.empty()) return period.reached.begin()->second.size() == period.reached.size();
  const Hops& hops = period.reached.at(node);
  if (!hops.contains(read.node)) return false;
  const Time limit = period.limit + (hops.at(read.node) - 1) * 4s;
  return std::max(written_ns, start_ns) <= read.time_ns - limit.count();
}

inline void StaleReads::add(const Op& read, const Sentence& what) {
  const std::int64_t connected_ns = std::prev(periods_.upper_bound(read.time_ns))->first;
  const std::string since = connected_ns == INT64_MIN ? "the start" : format_seconds(connected_ns);
  result.add("stale-read", Sentence("{} {}, although the nodes had been connected since {}.",
                                    client_of(read), what, since));
}

/// A node must return an acknowledged value once it has been connected to the acknowledging node
/// for 5 s, or for 2 s if there is no partition.
inline CheckResult check_value_propagation(const History& history, const NetworkInfo& network) {
  StaleReads stale(history, network, 5s, 2s);
  Interner numbers;
  std::vector<std::pair<const Op*, std::size_t>> acknowledged;  // with the number of the value
  for (const auto& [invocation, completion] : completed_operations(history)) {
    if (completion.type != OpType::ok) continue;
    if (completion.f == "broadcast")
      acknowledged.emplace_back(&completion, numbers.intern(completion.value));
    if (completion.f != "read") continue;
    std::vector<bool> was_read(numbers.size() + completion.value.size());
    for (const Json& value : completion.value) was_read[numbers.intern(value)] = true;
    for (const auto& [known, number] : acknowledged) {
      if (was_read[number] || !stale.must_see(invocation, known->time_ns, known->node)) continue;
      stale.add(invocation, Sentence("did not read value {}, which {} had acknowledged at {}",
                                     mention_value(known->value), mention(*known, known->node),
                                     format_seconds(known->time_ns)));
    }
  }
  return stale.result;
}

/// While all nodes are connected, no read may miss adds that were acknowledged 5 s before.
inline CheckResult check_sum_propagation(const History& history, const NetworkInfo& network) {
  StaleReads stale(history, network, 5s, 5s);
  std::map<std::int64_t, std::int64_t> reached_ns = {{0, 0}};  // when the adds reached each sum
  for (const auto& [invocation, completion] : completed_operations(history)) {
    if (completion.type != OpType::ok) continue;
    const std::int64_t sum = reached_ns.rbegin()->first;
    if (completion.f == "add")
      reached_ns.emplace(sum + invocation.value.get<std::int64_t>(), completion.time_ns);
    if (completion.f != "read" || !is_int64(completion.value)) continue;
    const auto read = completion.value.get<std::int64_t>();
    const auto higher = reached_ns.upper_bound(read);
    if (higher != reached_ns.end() && stale.must_see(invocation, higher->second))
      stale.add(invocation, Sentence("read {}, but the adds acknowledged by {} sum to {}", read,
                                     format_seconds(higher->second), higher->first));
  }
  return stale.result;
}

/// While all nodes are connected, a poll must return something for each key that has had a message
/// beyond the polled offset for 3 s.
inline CheckResult check_poll_propagation(const History& history, const NetworkInfo& network) {
  const KafkaHistory kafka = read_kafka_history(history);
  StaleReads stale(history, network, 3s, 3s);
  for (const KafkaLag& lag : find_lags(kafka)) {
    const auto has_key = [&](const KafkaRecord& each) { return each.message->log->key == lag.key; };
    if (std::ranges::any_of(lag.poll->polls, has_key) ||
        !stale.must_see(*lag.poll->invocation, lag.known_since_ns))
      continue;
    stale.add(*lag.poll->invocation,
              Sentence("polled nothing from {}, where a new message had been waiting since {}",
                       mention_log(lag.key), format_seconds(lag.known_since_ns)));
  }
  return stale.result;
}

/// While all nodes are connected, no read may return null 5 s after a write to the key.
inline CheckResult check_register_propagation(const History& history, const NetworkInfo& network) {
  StaleReads stale(history, network, 5s, 5s);
  std::map<Json, std::int64_t> written_ns;  // by key: when its first write was acknowledged
  for (const auto& [invocation, completion] : completed_operations(history)) {
    if (completion.type != OpType::ok) continue;
    for (const Json& micro_op : completion.value) {
      const Json& key = micro_op[1];
      if (micro_op[0] != "r") {
        written_ns.emplace(key, completion.time_ns);
        continue;
      }
      const auto written = written_ns.find(key);
      if (!micro_op[2].is_null() || written == written_ns.end()) continue;
      if (stale.must_see(invocation, written->second))
        stale.add(invocation, Sentence("read null from key {}, which had been written at {}",
                                       mention_key(key), format_seconds(written->second)));
    }
  }
  return stale.result;
}

/// Checks how soon acknowledged writes became visible. Partitions must be the only faults, because
/// a history does not record which links other faults affected.
inline CheckResult check_propagation(const std::string& workload, const History& history,
                                     const NetworkInfo& network) {
  if (workload == "broadcast") return check_value_propagation(history, network);
  if (workload == "g-counter") return check_sum_propagation(history, network);
  if (workload == "kafka") return check_poll_propagation(history, network);
  if (workload == "txn-rw-register") return check_register_propagation(history, network);
  return {};
}

/// Returns the ways in which the trial's reads were less fresh than our nodes promise.
inline std::set<std::string> staleness_in(const Trial& trial) {
  std::set<std::string> kinds;
  for (const char* kind : {"went-back", "own-add-missing"})
    if (trial.result.workload.count(kind) > 0) kinds.insert(kind);
  // Under targeted partitions, a node may legitimately wait for them to heal.
  const TestOptions& options = trial.test.options;
  if (!options.faults.empty() &&
      (options.faults != FaultKinds{FaultKind::partition} || options.targeted))
    return kinds;
  const NetworkInfo network = {trial.test.nodes, glomers::from_ms(options.latency_ms)};
  if (!check_propagation(options.workload, without_final_writes(trial.history), network)
           .findings.empty())
    kinds.insert("stale-read");
  return kinds;
}

}  // namespace eddy

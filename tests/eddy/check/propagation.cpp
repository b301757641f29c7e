// Checks how soon acknowledged writes become visible on other nodes.

#include <algorithm>
#include <map>
#include <set>

#include "tests/eddy/check/built_in.hpp"
#include "tests/eddy/check/faults.hpp"
#include "tests/eddy/check/kafka/kafka_history.hpp"

namespace eddy {
namespace {

/// Returns the nodes that `start` can reach over links that are not cut.
std::set<std::string> reachable(const std::string& start, const Strings& nodes, const Cut& cut) {
  std::set<std::string> reached = {start};
  for (Strings next = {start}; !next.empty();) {
    const std::string from = next.back();
    next.pop_back();
    for (const std::string& to : nodes)
      if (!cut.contains({from, to}) && reached.insert(to).second) next.push_back(to);
  }
  return reached;
}

/// Collects reads that missed a write although the network could have delivered it long before.
class StaleReads {
 public:
  /// A write must become visible within `limit` during a partition, and within `healthy_limit`
  /// otherwise, plus 20 mean latencies. Only links that work in both directions count.
  StaleReads(const History& history, const NetworkInfo& network, Time limit, Time healthy_limit) {
    const auto start_span = [&](std::int64_t start_ns, const Cut& cut) {
      Cut unusable = cut;
      for (const auto& [from, to] : cut) unusable.emplace(to, from);
      spans_.push_back(
          {start_ns, (cut.empty() ? healthy_limit : limit) + 20 * network.latency, {}});
      for (const std::string& node : network.nodes)
        spans_.back().reached[node] = reachable(node, network.nodes, unusable);
    };
    start_span(INT64_MIN, {});
    for (const FaultSpan& partition : fault_spans(history)) {
      start_span(partition.began_ns, partition.value.at("cut").get<Cut>());
      if (partition.has_ended()) start_span(partition.ended_ns, {});
    }
    result.metrics["stale-count"] = 0;
  }

  /// Whether the read (an invocation) had to see a write that `node` acknowledged at `written_ns`.
  /// If `node` is empty, this requires all nodes to have been connected.
  bool must_see(const Op& read, std::int64_t written_ns, const std::string& node = "") const {
    const Span& span = span_at(read.time_ns);
    if (std::max(written_ns, span.start_ns) > read.time_ns - span.limit.count()) return false;
    if (!node.empty()) return span.reached.at(node).contains(read.node);
    return std::ranges::all_of(span.reached, [&](const auto& reached) {
      return reached.second.size() == span.reached.size();
    });
  }

  /// Reports a stale read. In the sentence, the time of the write follows `what`.
  void add(const Op& read, const Sentence& what, std::int64_t written_ns,
           const Details& details = {}) {
    const std::int64_t connected_ns = span_at(read.time_ns).start_ns;
    result.add("stale-read",
               Sentence("{} {} {}, although the nodes had been connected since {}.",
                        client_of(read), what, format_seconds(written_ns),
                        connected_ns == INT64_MIN ? "the start" : format_seconds(connected_ns)),
               details);
    result.metrics["stale-count"] = result.count("stale-read");
  }

  CheckResult result;

 private:
  /// A period in which no link changes.
  struct Span {
    std::int64_t start_ns;
    Time limit;
    std::map<std::string, std::set<std::string>> reached;  ///< the nodes that each node can reach
  };

  const Span& span_at(std::int64_t time_ns) const {
    return *std::find_if(spans_.rbegin(), spans_.rend(),
                         [&](const Span& span) { return span.start_ns <= time_ns; });
  }

  std::vector<Span> spans_;
};

}  // namespace

/// A node must return an acknowledged value once it has been connected to the acknowledging node
/// for 5 s, or for 2 s if there is no partition.
CheckResult check_value_propagation(const History& history, const NetworkInfo& network) {
  StaleReads stale(history, network, 5s, 2s);
  std::vector<const Op*> acknowledged;
  Interner numbers;
  std::vector<const Op*> last_reads;  // by the number of a value that they returned
  const auto last_read = [&](const Json& value) -> const Op*& {
    const std::size_t number = numbers.intern(value);
    if (number == last_reads.size()) last_reads.push_back(nullptr);
    return last_reads[number];
  };
  for (const auto& [invocation, completion] : completed_ops(history)) {
    if (completion.type != OpType::ok) continue;
    if (completion.f == "broadcast") acknowledged.push_back(&completion);
    if (completion.f != "read") continue;
    for (const Json& value : completion.value) last_read(value) = &completion;
    for (const Op* known : acknowledged) {
      if (last_read(known->value) == &completion ||
          !stale.must_see(invocation, known->time_ns, known->node))
        continue;
      stale.add(invocation,
                Sentence("did not read value {}, which {} had acknowledged at", known->value,
                         mention(*known, known->node)),
                known->time_ns, {.value = known->value});
    }
  }
  return stale.result;
}

/// While all nodes are connected, no read may miss adds that were acknowledged 5 s before.
CheckResult check_sum_propagation(const History& history, const NetworkInfo& network) {
  struct Known {
    std::int64_t sum;
    std::int64_t time_ns;
  };
  StaleReads stale(history, network, 5s, 5s);
  std::vector<Known> known = {{0, 0}};  // the sum after each acknowledged add
  for (const auto& [invocation, completion] : completed_ops(history)) {
    if (completion.type != OpType::ok) continue;
    if (completion.f == "add")
      known.push_back(
          {known.back().sum + invocation.value.get<std::int64_t>(), completion.time_ns});
    if (completion.f != "read" || !is_int64(completion.value)) continue;
    const auto read = completion.value.get<std::int64_t>();
    const auto higher = std::upper_bound(known.begin(), known.end(), read,
                                         [](std::int64_t a, const Known& b) { return a < b.sum; });
    if (higher == known.end() || !stale.must_see(invocation, higher->time_ns)) continue;
    stale.add(invocation,
              Sentence("read {}, less than the sum {} of the adds by", read, higher->sum),
              higher->time_ns);
  }
  return stale.result;
}

/// While all nodes are connected, a poll must return something for each key that has had a message
/// beyond the polled offset for 3 s.
CheckResult check_poll_propagation(const History& history, const NetworkInfo& network) {
  const KafkaHistory kafka = read_kafka_history(history);
  StaleReads stale(history, network, 3s, 3s);
  for (const KafkaLag& lag : find_lags(kafka)) {
    const auto has_key = [&](const KafkaRecord& each) { return each.message->log->key == lag.key; };
    if (std::ranges::any_of(lag.poll->polls, has_key) ||
        !stale.must_see(*lag.poll->invocation, lag.known_since_ns))
      continue;
    stale.add(*lag.poll->invocation,
              Sentence("polled nothing from key {}, where a new message had been waiting since",
                       abbreviate(lag.key)),
              lag.known_since_ns, {.key = lag.key});
  }
  return stale.result;
}

/// While all nodes are connected, no read may return null 5 s after a write to the key.
CheckResult check_register_propagation(const History& history, const NetworkInfo& network) {
  StaleReads stale(history, network, 5s, 5s);
  std::map<std::string, std::int64_t> written_ns;  // by key: when its first write was acknowledged
  for (const auto& [invocation, completion] : completed_ops(history)) {
    if (completion.type != OpType::ok) continue;
    for (const Json& micro_op : completion.value) {
      const std::string key = dump_json(micro_op[1]);
      if (micro_op[0] != "r") {
        written_ns.emplace(key, completion.time_ns);
        continue;
      }
      const auto written = written_ns.find(key);
      if (!micro_op[2].is_null() || written == written_ns.end()) continue;
      if (stale.must_see(invocation, written->second))
        stale.add(invocation, Sentence("read null from key {}, which had been written at", key),
                  written->second, {.key = micro_op[1]});
    }
  }
  return stale.result;
}

}  // namespace eddy

#include <algorithm>
#include <memory>
#include <set>
#include <stdexcept>

#include "tests/eddy/workloads/strict_generator.hpp"
#include "tests/eddy/workloads/workload.hpp"

namespace eddy {
namespace {

/// The value of an operation is [key, value]; that of a cas is [key, [from, to]].
void lin_kv_client(const Invocation& invocation, ClientPort& port, Done done) {
  const Json& key = invocation.value.at(0);
  const Json& value = invocation.value.at(1);
  if (invocation.f == "read")
    return call(port, invocation,
                {{{"type", "read"}, {"key", key}},
                 {"read_ok", {{"value", shape::any}}},
                 OnError::always_fail},
                done, [done, key](const Json& reply) {
                  done({OpType::ok, Json::array({key, reply["value"]})});
                });
  Request request = {{{"type", "write"}, {"key", key}, {"value", value}}, {"write_ok"}};
  if (invocation.f == "cas")
    request = {{{"type", "cas"}, {"key", key}, {"from", value.at(0)}, {"to", value.at(1)}},
               {"cas_ok"}};
  call(port, invocation, request, done);
}

/// Threads form groups of twice the number of nodes, and each group works on one key. As in
/// Maelstrom, the first threads of the test only read, and all others only write.
class LinKvGenerator {
 public:
  explicit LinKvGenerator(const WorkloadOptions& options)
      : node_count_(static_cast<int>(options.nodes.size())), concurrency_(options.concurrency) {
    const int group_size = 2 * node_count_;
    if (concurrency_ % group_size != 0)
      throw std::invalid_argument(
          "lin-kv needs two clients for each node, or a multiple of that: --concurrency 2n");
    for (int i = 0; i < concurrency_ / group_size; ++i)
      groups_.push_back({next_key_++, group_size});
  }

  Invocation next(int thread, Random& random) {
    constexpr std::uint64_t values = 5;
    const std::int64_t key = group_of(thread).key;
    if (thread < node_count_) return {"read", Json::array({key, nullptr})};
    const std::uint64_t value = random.below(values);
    if (random.below(3) == 0) return {"write", Json::array({key, value})};
    return {"cas", Json::array({key, Json::array({value, random.below(values)})})};
  }

  /// After an operation with an unknown outcome, its thread continues as another process. The more
  /// processes have used a key, the harder it is to judge, so the group soon gets a new one.
  void observe(const Op& op) {
    constexpr int max_processes = 20;
    if (op.type != OpType::info) return;
    Group& group = group_of(static_cast<int>(op.process % concurrency_));
    if (op.value[0] != group.key) return;
    if (++group.processes > max_processes) group = {next_key_++, 2 * node_count_};
  }

 private:
  struct Group {
    std::int64_t key = 0;
    int processes = 0;  ///< that have used the key
  };

  Group& group_of(int thread) {
    return groups_[static_cast<std::size_t>(thread / (2 * node_count_))];
  }

  int node_count_;
  int concurrency_;
  std::int64_t next_key_ = 0;
  std::vector<Group> groups_;
};

template <class Generator>
Workload lin_kv_with(const std::shared_ptr<Generator>& generator, const WorkloadOptions& options) {
  return {.next = std::bind_front(&Generator::next, generator),
          .client = lin_kv_client,
          .reusable_clients = true,
          .reply_timeout = std::max<Time>(1s, 10 * options.latency),
          .observe = std::bind_front(&Generator::observe, generator)};
}

Workload make_lin_kv(const WorkloadOptions& options) {
  if (!options.strict) return lin_kv_with(std::make_shared<LinKvGenerator>(options), options);
  const auto generator = std::make_shared<StrictKvGenerator>(options);
  Workload workload = lin_kv_with(generator, options);
  workload.next_final = std::bind_front(&StrictKvGenerator::next_final, generator);
  return workload;
}

std::vector<Invocation> reads_of_written_keys(const History& history) {
  std::set<Json> keys;
  for (const Op& op : history)
    if (op.type == OpType::ok && op.f == "write") keys.insert(op.value.at(0));
  std::vector<Invocation> reads;
  for (const Json& key : keys)
    reads.push_back({.f = "read", .value = Json::array({key, nullptr}), .final = true});
  return reads;
}

}  // namespace

WorkloadKind lin_kv_kind() {
  return {
      .checker = checker_of("lin-kv"), .make = make_lin_kv, .final_reads = reads_of_written_keys};
}

}  // namespace eddy

// The lin-kv workload: clients read, write and compare-and-set the values of keys.

#include <algorithm>
#include <memory>
#include <set>

#include "tests/eddy/workloads/workload.hpp"

namespace eddy {
namespace {

/// The value of an operation is [key, value], or [key, [from, to]] for a cas.
Invocation kv_operation(const char* f, const Json& key, const Json& value = nullptr) {
  return {f, Json::array({key, value})};
}

void lin_kv_client(const Invocation& invocation, ClientPort& port, OnDone done) {
  const Json& key = invocation.value.at(0);
  const Json& value = invocation.value.at(1);
  if (invocation.f == "read") {
    const ClientRequest read = {{{"type", "read"}, {"key", key}}, {"value"}, OnError::always_fail};
    return send_request(port, invocation, read, done, [done, key](const Json& reply) {
      done({OpType::ok, Json::array({key, reply["value"]})});
    });
  }
  Json body = {{"type", "write"}, {"key", key}, {"value", value}};
  if (invocation.f == "cas")
    body = {{"type", "cas"}, {"key", key}, {"from", value.at(0)}, {"to", value.at(1)}};
  send_request(port, invocation, {.body = std::move(body)}, done);
}

constexpr std::uint64_t maelstrom_values = 5;

/// Returns one of Maelstrom's writes or compare-and-sets.
Invocation random_change(std::int64_t key, Random& random) {
  const std::uint64_t value = random.below(maelstrom_values);
  if (random.below(3) == 0) return kv_operation("write", key, value);
  return kv_operation("cas", key, Json::array({value, random.below(maelstrom_values)}));
}

/// Workers form groups of twice the number of nodes, and each group works on one key. As in
/// Maelstrom, the first node_count workers only read; the others write and cas.
class LinKvGenerator {
 public:
  explicit LinKvGenerator(const WorkloadOptions& options)
      : node_count_(static_cast<int>(options.nodes.size())), worker_count_(options.worker_count) {
    const int group_size = 2 * node_count_;
    require_usage(
        worker_count_ % group_size == 0,
        "lin-kv needs two clients for each node, or a multiple of that: --concurrency 2n");
    for (int i = 0; i < worker_count_ / group_size; ++i)
      groups_.push_back({next_key_++, group_size});
  }

  Invocation next(int worker, Random& random) {
    const std::int64_t key = group_of(worker).key;
    return worker < node_count_ ? kv_operation("read", key) : random_change(key, random);
  }

  /// After an operation with an unknown outcome, its worker continues as another process. The more
  /// processes have used a key, the harder it is to check, so the group soon gets a new key.
  void observe(const Op& op) {
    constexpr int max_processes = 20;
    if (op.type != OpType::info) return;
    Group& group = group_of(static_cast<int>(op.process % worker_count_));
    if (op.value[0] != group.key) return;
    ++group.processes;
    if (group.processes > max_processes) group = {next_key_++, 2 * node_count_};
  }

 private:
  struct Group {
    std::int64_t key = 0;
    int processes = 0;  ///< how many have used the key
  };

  Group& group_of(int worker) {
    return groups_[static_cast<std::size_t>(worker / (2 * node_count_))];
  }

  int node_count_;
  int worker_count_;
  std::int64_t next_key_ = 0;
  std::vector<Group> groups_;
};

/// The generator of strict tests. Maelstrom's generator hides most wrong states: with five values,
/// a few writes with unknown outcomes explain any read, and a blind write repairs a replica that
/// has diverged. Here each value is written once, and nearly every change is a cas from the last
/// value seen. A replica that misses one link of this chain stays wrong until a client reads it.
///
/// In a chain, no value recurs and no cas finds its key missing. Every fourth operation is
/// therefore one of Maelstrom's, on a separate key that is often replaced.
class StrictKvGenerator {
 public:
  explicit StrictKvGenerator(const WorkloadOptions& options) {
    while (next_key_ < std::max(2, options.worker_count / 20)) active_.push_back(next_key_++);
  }

  /// Draws the same numbers regardless of the replies, so that shrinking can omit operations.
  Invocation next(int /*worker*/, Random& random) {
    std::int64_t& active = active_[random.below(active_.size())];
    const auto any_key = random.below(static_cast<std::uint64_t>(next_key_));
    const std::uint64_t draw = random.next();
    const auto kind = draw % 8;
    const std::int64_t value = next_value_++;
    if (value % 64 == 3) plain_key_ = next_key_++;
    if (value % 4 == 3) {
      Random own(draw);
      // The key lives too briefly for many of Maelstrom's guesses to succeed.
      if (const Json& seen = keys_[plain_key_].value; kind < 2 && !seen.is_null())
        return kv_operation("cas", plain_key_, Json::array({seen, own.below(maelstrom_values)}));
      return kind < 4 ? kv_operation("read", plain_key_) : random_change(plain_key_, own);
    }
    if (kind == 0) return kv_operation("read", any_key);
    if (kind < 4) return kv_operation("read", active);

    if (!keys_[active].can_change()) active = next_key_++;
    const Key& key = keys_[active];
    // Only odd keys get blind writes, which expose a write that is applied twice.
    const bool is_blind = kind == 4 && active % 2 == 1 && key.can_write();
    if (key.value.is_null() || is_blind) return kv_operation("write", active, value);
    const bool must_fail = kind == 5 && active % 2 == 1;
    return kv_operation("cas", active,
                        Json::array({must_fail ? Json(value + 1'000'000) : key.value, value}));
  }

  void observe(const Op& op) {
    if (op.type == OpType::info) return;
    Key& key = keys_[op.value[0]];
    const int change = op.type == OpType::invoke ? 1 : -1;
    if (op.f == "write") key.uncertain_writes += change;
    if (op.f == "cas") key.uncertain_cas += change;
    if (op.type != OpType::ok) return;
    key.value = op.f == "cas" ? op.value[1][1] : op.value[1];
  }

 private:
  struct Key {
    Json value = nullptr;  ///< the last value that a client has seen
    // Operations that are in flight or have unknown outcomes.
    int uncertain_writes = 0;
    int uncertain_cas = 0;

    // These limits keep the search for a linearization fast.
    bool can_write() const { return uncertain_writes < 4; }
    bool can_change() const { return uncertain_cas < 100 && (!value.is_null() || can_write()); }
  };

  std::vector<std::int64_t> active_;  ///< the keys that have chains
  std::int64_t plain_key_ = 0;        ///< the key of Maelstrom's operations
  std::int64_t next_key_ = 0;
  std::int64_t next_value_ = 0;
  std::map<Json, Key> keys_;
};

/// Reads every key that a client tried to write. If faults kept some type of operation from ever
/// succeeding, also runs each type on the key `unused`.
Probe read_registers(const History& history, std::int64_t unused) {
  std::set<Json> keys;
  std::set<std::string> succeeded;
  for (const Op& op : history) {
    if (op.f == "write") keys.insert(op.value.at(0));
    if (op.type == OpType::ok) succeeded.insert(op.f);
  }
  std::vector<Invocation> operations;
  if (succeeded.size() < 3) {
    operations = {kv_operation("write", unused, 0), kv_operation("cas", unused, {0, 1})};
    keys.insert(unused);
  }
  for (const Json& key : keys) operations.push_back(kv_operation("read", key));
  return probe_with(operations);
}

template <class Generator>
Workload lin_kv_with(const std::shared_ptr<Generator>& generator, const WorkloadOptions& options) {
  return {.next = std::bind_front(&Generator::next, generator),
          .client = lin_kv_client,
          .reusable_clients = true,
          .reply_timeout = std::max<Time>(1s, 10 * options.latency),
          .observe = std::bind_front(&Generator::observe, generator),
          .read_back =
              [unused = 1000](const History& history) mutable {
                return read_registers(history, unused++);
              },
          .write = [](const Json& key,
                      std::int64_t value) { return kv_operation("write", key, value); }};
}

Workload make_lin_kv(const WorkloadOptions& options) {
  if (!options.strict) return lin_kv_with(std::make_shared<LinKvGenerator>(options), options);
  return lin_kv_with(std::make_shared<StrictKvGenerator>(options), options);
}

/// In the regular schedule, each cas succeeds.
ScriptGenerator lin_kv_script() {
  return [last = 0](const ScriptTurn& turn, Random& random) mutable {
    if (!turn.writes) return kv_operation("read", 0);
    const int before = last++;
    if (before == 0 || random.chance(0.5)) return kv_operation("write", 0, last);
    return kv_operation("cas", 0, Json::array({before, last}));
  };
}

}  // namespace

WorkloadSpec lin_kv_workload() {
  return {.checker = find_checker("lin-kv"),
          .make = make_lin_kv,
          .script_generator = lin_kv_script(),
          .script_ends_with_read = true};
}

}  // namespace eddy

// Finds workloads by name, and defines those without keys: echo, unique-ids, broadcast, g-set,
// g-counter and pn-counter.

#include "tests/eddy/workloads/workload.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <memory>

namespace eddy {
namespace {

/// Workload::read_back for workloads that store nothing: after faults or timeouts, it shows whether
/// each node serves requests again.
auto probe_after_faults(Invocation probe) {
  return [probe](const History& history) {
    const auto is_info = [](const Op& op) { return op.type == OpType::info; };
    return std::ranges::any_of(history, is_info) ? probe_with({probe}) : nullptr;
  };
}

Workload make_echo(const WorkloadOptions&) {
  const auto next = [](int, Random& random) {
    return Invocation{"echo", fmt::format("Please echo {}", random.below(128))};
  };
  const auto client = [](const Invocation& invocation, ClientPort& port, OnDone done) {
    // As in Maelstrom, the value in the history is the whole reply.
    const auto on_reply = [done](const Json& reply) { done({OpType::ok, reply}); };
    Json body = {{"type", "echo"}, {"echo", invocation.value}};
    send_request(port, invocation, {std::move(body), {"echo"}}, done, on_reply);
  };
  const auto probe = probe_after_faults({"echo", "Are you still there?"});
  return {.next = next, .client = client, .read_back = probe};
}

Workload make_unique_ids(const WorkloadOptions&) {
  const auto next = [](int, Random&) { return Invocation{"generate"}; };
  const auto client = [](const Invocation& invocation, ClientPort& port, OnDone done) {
    send_request(port, invocation, {{{"type", "generate"}}, {"id"}}, done);
  };
  const auto probe = probe_after_faults({"generate"});
  return {.next = next, .client = client, .reusable_clients = true, .read_back = probe};
}

using Indices = std::vector<std::size_t>;

/// The neighbours of node i in a tree of n nodes that is filled level by level.
Indices neighbours_in_tree(std::size_t i, std::size_t n, std::size_t branches) {
  Indices neighbours;
  if (i > 0) neighbours.push_back((i - 1) / branches);
  for (std::size_t child = i * branches + 1; child <= (i + 1) * branches && child < n; ++child)
    neighbours.push_back(child);
  return neighbours;
}

/// The neighbours of node i in a grid of n nodes that is nearly square and filled row by row.
Indices neighbours_in_grid(std::size_t i, std::size_t n) {
  std::size_t width = 1;
  while (width * width < n) ++width;
  Indices neighbours;
  if (i + width < n) neighbours.push_back(i + width);
  if (i >= width) neighbours.push_back(i - width);
  if ((i + 1) % width != 0 && i + 1 < n) neighbours.push_back(i + 1);
  if (i % width != 0) neighbours.push_back(i - 1);
  return neighbours;
}

Indices neighbours_in(const std::string& topology, std::size_t i, std::size_t n) {
  if (topology == "grid") return neighbours_in_grid(i, n);
  if (topology == "line") return neighbours_in_tree(i, n, 1);
  if (topology == "tree" || topology == "tree2") return neighbours_in_tree(i, n, 2);
  if (topology == "tree3") return neighbours_in_tree(i, n, 3);
  if (topology == "tree4") return neighbours_in_tree(i, n, 4);
  require_usage(topology == "total", "unknown topology: " + topology);
  Indices others;
  for (std::size_t j = 0; j < n; ++j)
    if (j != i) others.push_back(j);
  return others;
}

/// The neighbours that Maelstrom suggests: {node: [neighbour, ...], ...}.
Json make_topology(const std::string& topology, const Strings& nodes) {
  Json neighbours = Json::object();
  if (topology == "line" && nodes.size() == 1) return neighbours;  // as in Maelstrom
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    Json& names = neighbours[nodes[i]] = Json::array();
    for (const std::size_t j : neighbours_in(topology, i, nodes.size())) names.push_back(nodes[j]);
  }
  return neighbours;
}

/// Returns a client that sends `read` for reads. For other operations it sends `write`, with the
/// operation's value in this field.
Client read_write_client(const ClientRequest& read, const ClientRequest& write, const char* field) {
  return [=](const Invocation& invocation, ClientPort& port, OnDone done) {
    ClientRequest request = invocation.f == "read" ? read : write;
    if (invocation.f != "read") request.body[field] = invocation.value;
    send_request(port, invocation, request, done);
  };
}

/// Returns the client of a set or a counter, whose reads return a value of this type.
Client add_client(const char* field, const FieldType& value) {
  return read_write_client({{{"type", "read"}}, {"value", value}, OnError::always_info},
                           {{{"type", "add"}}, {}, OnError::always_info}, field);
}

/// Workload::read_back for a set or a counter.
Probe read_once(const History&) {
  return probe_with({{"read"}});
}

/// Returns Workload::write for a set or a counter.
auto write_with(const char* f) {
  return [f](const Json&, std::int64_t value) { return Invocation{f, value}; };
}

/// Generates as many reads as writes of the values 0, 1, 2, ...
auto mixed_generator(const char* write) {
  return [write, value = std::int64_t{0}](int, Random& random) mutable {
    return random.chance(0.5) ? Invocation{"read"} : Invocation{write, value++};
  };
}

Workload make_broadcast(const WorkloadOptions& options) {
  const Json topology = make_topology(options.topology, options.nodes);
  const ClientRequest read = {
      {{"type", "read"}}, {"messages", json_type::list}, OnError::always_fail};
  return {.next = mixed_generator("broadcast"),
          .client = read_write_client(read, {.body = {{"type", "broadcast"}}}, "message"),
          .setup = {{.body = {{"type", "topology"}, {"topology", topology}}}},
          .next_final = each_worker({{.f = "read", .final = true}}),
          .read_back = read_once,
          .write = write_with("broadcast")};
}

/// Maelstrom does not mark its last reads as final.
Workload make_g_set(const WorkloadOptions&) {
  return {.next = mixed_generator("add"),
          .client = add_client("element", json_type::list),
          .next_final = each_worker({{"read"}}),
          .read_back = read_once,
          .write = write_with("add")};
}

Invocation next_pn_counter(int /*worker*/, Random& random) {
  if (random.chance(0.5)) return {"read", nullptr};
  return {"add", static_cast<std::int64_t>(random.below(10)) - 5};
}

/// Maelstrom drops the negative deltas of pn-counter. That leaves two reads for each add.
Invocation next_g_counter(int /*worker*/, Random& random) {
  if (random.below(3) != 0) return {"read", nullptr};
  return {"add", random.below(5)};
}

/// With small deltas, a few adds with unknown outcomes explain any sum nearby, so a lost or
/// repeated add goes unnoticed. Large ones give each subset of the adds its own sum. Each uncertain
/// add then doubles the sums that the checker tracks, so small deltas return when there are too
/// many. Large deltas never recur, so half of the adds keep Maelstrom's.
void use_large_deltas(Workload& workload) {
  constexpr int max_uncertain = 10;
  const auto uncertain = std::make_shared<int>(0);  // adds in flight or with unknown outcomes
  workload.observe = [uncertain](const Op& op) {
    if (op.f == "add" && op.type != OpType::info) *uncertain += op.type == OpType::invoke ? 1 : -1;
  };
  workload.next = [uncertain, next = workload.next](int worker, Random& random) {
    Invocation invocation = next(worker, random);
    const auto factor = static_cast<std::int64_t>(1 + random.below(25'000));
    if (invocation.f == "add" && factor % 2 == 1 && *uncertain < max_uncertain)
      invocation.value = invocation.value.get<std::int64_t>() * factor;
    return invocation;
  };
}

Workload make_counter(Invocation (*next)(int, Random&), const WorkloadOptions& options) {
  Workload workload = {.next = next,
                       .client = add_client("delta", json_type::integer),
                       .next_final = each_worker({{.f = "read", .final = true}}),
                       .read_back = read_once,
                       .write = write_with("add")};
  // If a crash may lose acknowledged adds, too many of them become uncertain afterwards.
  if (options.strict && !options.crashes_may_lose_writes) use_large_deltas(workload);
  return workload;
}

WorkloadSpec counter_spec(const std::string& name, bool can_decrease) {
  // With powers of two, a sum shows which adds it includes.
  const auto script = [=, adds = 0](const ScriptTurn& turn, Random& random) mutable -> Invocation {
    if (!turn.writes) return {"read"};
    const std::int64_t delta = std::int64_t{1} << adds++ % 16;
    return {"add", can_decrease && random.chance(0.5) ? -delta : delta};
  };
  return {.checker = find_checker(name),
          .make = std::bind_front(make_counter, can_decrease ? next_pn_counter : next_g_counter),
          .has_integer_values = true,
          .script_generator = script};
}

}  // namespace

FinalGenerator each_worker(const std::vector<Invocation>& operations) {
  if (operations.empty()) return nullptr;
  std::map<int, std::size_t> begun;  // by worker
  return [=](int worker, Random&) mutable -> std::optional<FinalStep> {
    if (begun[worker] == operations.size()) return std::nullopt;
    return FinalStep{operations[begun[worker]++]};
  };
}

Probe probe_with(std::vector<Invocation> operations) {
  if (operations.empty()) return nullptr;
  return [all = std::move(operations), begun = std::size_t{0}](const Op&) mutable {
    return begun < all.size() ? std::optional(all[begun++]) : std::nullopt;
  };
}

const WorkloadSpec& find_workload(const std::string& name) {
  static const std::vector<WorkloadSpec> built_in = {
      {find_checker("echo"), make_echo},
      {find_checker("unique-ids"), make_unique_ids},
      {.checker = find_checker("broadcast"), .make = make_broadcast, .has_topology = true},
      {find_checker("g-set"), make_g_set},
      counter_spec("g-counter", /*can_decrease=*/false),
      counter_spec("pn-counter", /*can_decrease=*/true),
      txn_workload(/*has_lists=*/false),
      txn_workload(/*has_lists=*/true),
      kafka_workload(),
      lin_kv_workload()};
  for (const WorkloadSpec& spec : built_in)
    if (spec.checker.name == name) return spec;
  require_usage(!name.empty(), "--workload is missing");
  static std::map<std::string, WorkloadSpec> custom;
  if (std::filesystem::exists(name))
    return custom.try_emplace(name, custom_workload(name)).first->second;
  throw UsageError(
      fmt::format("there is no workload '{}' and no such file; choose one of {}, or the path of a "
                  "custom workload",
                  name, join(workload_names(), ", ")));
}

}  // namespace eddy

#include <memory>

#include "tests/eddy/workloads/workload.hpp"

// The workloads g-counter and pn-counter. They differ only in the numbers that are added.

namespace eddy {
namespace {

void counter_client(const Invocation& invocation, ClientPort& port, Done done) {
  Request request = {
      {{"type", "add"}, {"delta", invocation.value}}, {"add_ok"}, OnError::always_info};
  if (invocation.f == "read")
    request = {{{"type", "read"}}, {"read_ok", {{"value", shape::integer}}}, OnError::always_info};
  call(port, invocation, request, done);
}

Invocation next_pn_counter(int /*thread*/, Random& random) {
  if (random.chance(0.5)) return {"read", nullptr};
  return {"add", static_cast<std::int64_t>(random.below(10)) - 5};
}

/// Maelstrom drops the negative deltas of pn-counter. That leaves two reads for each add.
Invocation next_g_counter(int /*thread*/, Random& random) {
  if (random.below(3) != 0) return {"read", nullptr};
  return {"add", random.below(5)};
}

/// With small deltas, a few adds with unknown outcomes explain any sum nearby, so a lost or
/// repeated add goes unnoticed. Large ones give each subset of the adds its own sum. Each uncertain
/// add then doubles the sums that the checker tracks, so small deltas return when there are too
/// many.
void use_large_deltas(Workload& workload) {
  constexpr int max_uncertain = 10;
  const auto uncertain = std::make_shared<int>(0);  // adds that are open or have unknown outcomes
  workload.observe = [uncertain](const Op& op) {
    if (op.f == "add" && op.type != OpType::info) *uncertain += op.type == OpType::invoke ? 1 : -1;
  };
  workload.next = [uncertain, next = workload.next](int thread, Random& random) {
    Invocation invocation = next(thread, random);
    const auto factor = static_cast<std::int64_t>(1 + random.below(25'000));
    if (invocation.f == "add" && *uncertain < max_uncertain)
      invocation.value = invocation.value.get<std::int64_t>() * factor;
    return invocation;
  };
}

Workload make_counter(const WorkloadOptions& options, Invocation (*next)(int, Random&)) {
  Workload workload = {.next = next,
                       .client = counter_client,
                       .next_final = each_thread({{.f = "read", .final = true}})};
  if (options.strict) use_large_deltas(workload);
  return workload;
}

}  // namespace

WorkloadKind g_counter_kind() {
  return {checker_of("g-counter"),
          [](const auto& options) { return make_counter(options, next_g_counter); }};
}

WorkloadKind pn_counter_kind() {
  return {checker_of("pn-counter"),
          [](const auto& options) { return make_counter(options, next_pn_counter); }};
}

}  // namespace eddy

#include <algorithm>
#include <memory>

#include "tests/eddy/checkers/checkers.hpp"
#include "tests/eddy/workloads/crash_tolerance.hpp"
#include "tests/eddy/workloads/stale_reads.hpp"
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

/// While all nodes are connected, no read may miss adds that were acknowledged 5 s before.
CheckResult check_sum_propagation(const History& history, const WorkloadOptions& options) {
  struct Known {
    std::int64_t sum;
    std::int64_t time_ns;
  };
  StaleReads stale(history, options, {.limit = 5s});
  std::vector<Known> known = {{0, 0}};  // the sum after each acknowledged add
  for_each_ok(history, [&](const Op& begin, const Op& end) {
    if (end.f == "add")
      known.push_back({known.back().sum + begin.value.get<std::int64_t>(), end.time_ns});
    if (end.f != "read" || !is_int64(end.value)) return;
    const auto read = end.value.get<std::int64_t>();
    const auto higher = std::upper_bound(known.begin(), known.end(), read,
                                         [](std::int64_t a, const Known& b) { return a < b.sum; });
    if (higher == known.end() || !stale.is_stale(begin, higher->time_ns)) return;
    stale.add(begin, Sentence("read {}, less than the sum {} of the adds by", read, higher->sum),
              higher->time_ns, {{"read", read}});
  });
  return stale.result();
}

}  // namespace

WorkloadKind g_counter_kind() {
  return {.name = "g-counter",
          .make = [](const auto& options) { return make_counter(options, next_g_counter); },
          .check = check_counter,
          .recognizes =
              [](const Op& op) {
                if (op.f == "read") return op.value.is_number();
                return op.f == "add" && !(is_int64(op.value) && op.value.get<std::int64_t>() < 0);
              },
          .check_propagation = check_sum_propagation,
          .check_final_reads = check_final_growing_sums};
}

WorkloadKind pn_counter_kind() {
  return {
      .name = "pn-counter",
      .make = [](const auto& options) { return make_counter(options, next_pn_counter); },
      .check = check_counter,
      .recognizes =
          [](const Op& op) { return op.f == "add" || (op.f == "read" && op.value.is_number()); },
      .check_final_reads = check_final_sums};
}

}  // namespace eddy

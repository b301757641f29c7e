#include <algorithm>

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

Workload make_counter(Invocation (*next)(int, Random&)) {
  return {.next = next,
          .client = counter_client,
          .next_final = each_thread({{.f = "read", .final = true}})};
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
          .make = [](const auto&) { return make_counter(next_g_counter); },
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
      .make = [](const auto&) { return make_counter(next_pn_counter); },
      .check = check_counter,
      .recognizes =
          [](const Op& op) { return op.f == "add" || (op.f == "read" && op.value.is_number()); },
      .check_final_reads = check_final_sums};
}

}  // namespace eddy

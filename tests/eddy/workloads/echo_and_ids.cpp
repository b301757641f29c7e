// The workloads echo and unique-ids.

#include <fmt/format.h>

#include <algorithm>

#include "tests/eddy/workloads/workload.hpp"

namespace eddy {
namespace {

void echo_client(const Invocation& invocation, ClientPort& port, Done done) {
  // As in Maelstrom, the value in the history is the whole reply.
  const auto on_reply = [done](const Json& reply) { done({OpType::ok, reply}); };
  call(port, invocation,
       {{{"type", "echo"}, {"echo", invocation.value}}, {"echo_ok", {{"echo", shape::any}}}}, done,
       on_reply);
}

Workload make_echo(const WorkloadOptions&) {
  const auto next = [](int, Random& random) {
    return Invocation{"echo", fmt::format("Please echo {}", random.below(128))};
  };
  return {next, echo_client};
}

void unique_ids_client(const Invocation& invocation, ClientPort& port, Done done) {
  call(port, invocation, {{{"type", "generate"}}, {"generate_ok", {{"id", shape::any}}}}, done);
}

Workload make_unique_ids(const WorkloadOptions&) {
  const auto next = [](int, Random&) { return Invocation{"generate", nullptr}; };
  return {.next = next, .client = unique_ids_client, .reusable_clients = true};
}

/// The final operations of workloads that store nothing: after faults, they show whether each node
/// serves requests again.
std::vector<Invocation> probe_after_faults(const History& history, Invocation probe) {
  const auto is_fault = [](const Op& op) { return op.process == nemesis_process; };
  if (std::ranges::none_of(history, is_fault)) return {};
  probe.final = true;
  return {probe};
}

}  // namespace

WorkloadKind echo_kind() {
  return {
      .checker = checker_of("echo"), .make = make_echo, .final_reads = [](const History& history) {
        return probe_after_faults(history, {"echo", "Are you still there?"});
      }};
}

WorkloadKind unique_ids_kind() {
  return {.checker = checker_of("unique-ids"),
          .make = make_unique_ids,
          .final_reads = [](const History& history) {
            return probe_after_faults(history, {"generate", nullptr});
          }};
}

}  // namespace eddy

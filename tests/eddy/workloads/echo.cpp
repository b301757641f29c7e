#include <fmt/format.h>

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

/// Every echo that ended as ok or fail must have returned what was sent.
CheckResult check_echo(const History& history, const CheckOptions&) {
  CheckResult result;
  for (const auto& [request, reply] : completed_ops(history)) {
    const bool is_ok = reply.type == OpType::ok;
    if (reply.type == OpType::info) continue;
    const Json echoed = reply.value.is_object() ? reply.value.value("echo", Json()) : Json();
    if (same_value(request.value, echoed)) continue;
    const std::string got = is_ok                   ? quote(echoed)
                            : reply.error.is_null() ? "an error"
                                                    : "the error " + quote(reply.error);
    result.add(
        "echo", Sentence("{} sent {} and got {}.", client_of(request), quote(request.value), got),
        {{"sent", request.value}, {is_ok ? "got" : "error", is_ok ? reply.value : reply.error}});
  }
  result.figures["error-count"] = result.count("echo");
  return result;
}

}  // namespace

WorkloadKind echo_kind() {
  return {.name = "echo",
          .make = make_echo,
          .check = check_echo,
          .recognizes = [](const Op& op) { return op.f == "echo"; },
          .final_reads =
              [](const History& history) {
                return probe_after_faults(history, {"echo", "Are you still there?"});
              }};
}

}  // namespace eddy

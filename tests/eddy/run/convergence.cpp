#include "tests/eddy/run/convergence.hpp"

#include <map>

#include "tests/eddy/cluster/module.hpp"

namespace eddy {
namespace {

/// Nodes and services must stop sending within this time after the last operation, and then stay
/// silent for the same time.
constexpr Time quiescence_limit = 60s;

/// A survivor cannot know that a node will never return. It may keep sending this many messages per
/// second for each crashed node: probes, and the messages that they trigger.
constexpr std::uint64_t max_probes_per_second = 5;

bool becomes_quiescent(const TrialContext& context) {
  const Traffic& traffic = context.network.traffic();
  std::uint64_t sent = 0;
  context.loop.after(quiescence_limit, [&] { sent = traffic.server_messages; });
  context.loop.after(2 * quiescence_limit, [&] { context.loop.stop(); });
  context.loop.run();
  const std::size_t survivors = context.cluster.survivors().size();
  const std::size_t pairs = survivors * (context.cluster.ids().size() - survivors);
  constexpr std::uint64_t seconds = quiescence_limit / 1s;
  return traffic.server_messages - sent <= pairs * max_probes_per_second * seconds;
}

/// Sends the requests to every survivor, and returns whether all send the same replies.
bool survivors_agree(const TrialContext& context, const Ports& ports,
                     const std::vector<Json>& requests) {
  std::map<std::size_t, Json> first_replies;  // by request
  bool agree = true;
  std::size_t missing = context.cluster.survivors().size() * requests.size();
  for (const auto& port : ports) {
    if (context.cluster.is_gone(port->node())) continue;
    for (std::size_t i = 0; i < requests.size(); ++i)
      port->rpc(requests[i], [&, i](const RpcResult& result) {
        Json reply = result.ok() ? *result.value : Json::object();
        for (const char* own : {"in_reply_to", "msg_id"}) reply.erase(own);
        first_replies.try_emplace(i, reply);
        if (!result.ok() || reply != first_replies[i]) agree = false;
        if (--missing == 0) context.loop.stop();
      });
  }
  context.loop.run();
  return agree;
}

}  // namespace

void wait_for_convergence(const TrialContext& context, const Ports& ports) {
  Trial& trial = context.trial;
  const auto& requests = find_workload(trial.options.workload).convergence_requests;
  const Module* const found = find_module(program_path(trial.options));
  if (found && found->program && !found->program->has_heartbeats) {
    trial.quiescent = becomes_quiescent(context);
  } else if (requests) {
    if (context.workload.next_final)
      trial.converged = survivors_agree(context, ports, requests(trial.history));
    if (trial.converged.value_or(false)) return;
    becomes_quiescent(context);  // only to give the nodes time
  }
  if (requests) trial.converged = survivors_agree(context, ports, requests(trial.history));
}

}  // namespace eddy

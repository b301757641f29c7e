#include "tests/eddy/run/convergence.hpp"

#include <algorithm>
#include <set>

namespace eddy {
namespace {

/// Nodes and services must stop sending within this time after the last operation, and then stay
/// silent for the same time.
constexpr Time quiescence_limit = 60s;

/// A survivor cannot know that a node will never return. It may keep sending this many messages per
/// second for each crashed node: probes, and the messages that they trigger.
constexpr std::uint64_t max_probes_per_second = 5;

bool becomes_quiescent(EventLoop& loop, const Network& network, const Cluster& cluster) {
  std::uint64_t sent = 0;
  loop.after(quiescence_limit, [&] { sent = network.traffic().server_messages; });
  loop.after(2 * quiescence_limit, [&] { loop.stop(); });
  loop.run();
  const std::size_t survivors = cluster.survivors().size();
  const std::size_t pairs = survivors * (cluster.ids().size() - survivors);
  constexpr std::uint64_t seconds = quiescence_limit / 1s;
  return network.traffic().server_messages - sent <= pairs * max_probes_per_second * seconds;
}

/// Sends the requests to every survivor, and returns whether all send the same replies.
bool survivors_agree(EventLoop& loop, const Cluster& cluster, std::deque<NetworkPort>& ports,
                     const std::vector<Json>& requests) {
  std::vector<std::set<Json>> replies(requests.size());
  std::size_t missing = cluster.survivors().size() * requests.size();
  for (NetworkPort& port : ports) {
    if (cluster.has_crashed(port.node())) continue;
    for (std::size_t i = 0; i < requests.size(); ++i)
      port.rpc(requests[i], [&, i](const RpcResult& result) {
        Json reply = result.ok() ? *result.value : Json("no reply");
        if (result.ok())
          for (const char* own : {"in_reply_to", "msg_id"}) reply.erase(own);
        replies[i].insert(std::move(reply));
        if (--missing == 0) loop.stop();
      });
  }
  loop.run();
  return std::ranges::all_of(replies, [](const std::set<Json>& different) {
    return different.size() == 1 && !different.begin()->is_string();
  });
}

}  // namespace

void check_final_state(const TrialContext& context, std::deque<NetworkPort>& ports, Trial& trial) {
  const Cluster& cluster = context.cluster;
  const auto& requests = find_workload(trial.options.workload).convergence_requests;
  const auto has_converged = [&] {
    return survivors_agree(context.loop, cluster, ports, requests(trial.history));
  };
  const glomers::Program* const program = loaded_program(trial.options);
  if (program && !program->has_heartbeats) {
    trial.quiescent = becomes_quiescent(context.loop, context.network, cluster);
  } else if (requests) {
    if (context.workload.next_final) trial.converged = has_converged();
    if (trial.converged.value_or(false)) return;
    becomes_quiescent(context.loop, context.network, cluster);  // only to give the nodes time
  }
  if (requests) trial.converged = has_converged();
}

}  // namespace eddy

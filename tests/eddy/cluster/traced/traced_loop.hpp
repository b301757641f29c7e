#pragma once

#include "tests/eddy/cluster/node_host.hpp"

namespace eddy {

/// Virtual time for nodes that are processes: the clock jumps whenever all of them are blocked.
/// Must be used only by the thread that created it.
class TracedLoop : public PollLoop {
 public:
  /// The loop must outlive the host.
  virtual std::unique_ptr<NodeHost> make_host(const NodeProgram& program, const std::string& id,
                                              const NodeLog::Options& log,
                                              NodeHost::OnMessage on_message) = 0;
};

/// Requires Linux on x86-64 or 64-bit ARM. `lateness` is how late the nodes' waits end, as on a
/// busy machine. NodeHost::lose_unsynced() needs `power_fails`.
std::unique_ptr<TracedLoop> make_traced_loop(std::uint64_t seed, Latency lateness,
                                             bool power_fails);

/// Returns why this program cannot be traced here and what to do instead, or "" if it can.
std::string why_not_traced(const std::string& bin);

/// Returns why runs with the same seed may differ on this system, or "" if they cannot.
std::string why_not_repeatable();

}  // namespace eddy

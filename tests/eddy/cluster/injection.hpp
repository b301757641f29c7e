#pragma once

// Applies faults to the network and the nodes. A nemesis decides when.

#include <functional>
#include <string>

#include "tests/eddy/check/faults.hpp"
#include "tests/eddy/cluster/cluster.hpp"

namespace eddy {

/// The targets and settings of faults.
struct FaultContext {
  EventLoop& loop;
  Network& network;
  Cluster& cluster;
  Time interval;       ///< the typical time between two changes of a fault
  double p_loss;       ///< for the fault `loss`: the probability that a message is lost
  double p_duplicate;  ///< for the fault `duplicate`: the probability that it arrives twice
  /// Called whenever a fault is injected or healed, with an op for the history.
  std::function<void(const std::string& f, const Json& value)> record;
};

/// Ends an active fault, and records that.
using Heal = std::function<void()>;

/// Injects and records a fault. It hits `victim`, or random nodes if that is empty. `context` must
/// outlive the result, which is null for a permanent fault.
Heal inject(const FaultSpec& spec, const FaultContext& context, Random& random,
            const std::string& victim = "");

/// Returns how many nodes crash-stop may kill: a minority, or one of two.
inline std::size_t max_crash_stops(std::size_t node_count) {
  return node_count == 2 ? 1 : (node_count - 1) / 2;
}

}  // namespace eddy

#pragma once

// What each kind of fault does to the network and the nodes. A nemesis decides when it happens.

#include <functional>
#include <string>

#include "tests/eddy/check/faults.hpp"
#include "tests/eddy/cluster/cluster.hpp"

namespace eddy {

/// What faults act on, and with which settings.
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
/// outlive the result, which must not be called for a permanent fault.
Heal inject(const FaultKind& kind, const FaultContext& context, Random& random,
            const std::string& victim = "");

struct Partition {
  std::string shape;  ///< a name for the history
  Cut cut;
};

/// Draws one of Maelstrom's partitions (jepsen.nemesis.combined). "one" isolates a node, "majority"
/// splits the cluster in half, "minority-third" isolates less than a third (nobody below four
/// nodes), and "majorities-ring" lets each node receive from a different majority.
Partition draw_partition(Strings nodes, Random& random);

/// Cuts links in one direction only: those from the first node, those to it, or a single one.
Partition draw_one_way(const Strings& nodes, Random& random);

/// Draws the nodes to kill or pause: as in Maelstrom one, a minority, a majority, or all.
Strings draw_targets(Strings nodes, Random& random);

/// Returns the most nodes that crash-stop may kill: a minority, or one of two.
std::size_t max_crashes(std::size_t node_count);

}  // namespace eddy

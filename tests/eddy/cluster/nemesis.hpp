#pragma once

#include <functional>
#include <string>
#include <vector>

#include "tests/eddy/check/faults.hpp"
#include "tests/eddy/cluster/cluster.hpp"

namespace eddy {

/// What faults act on.
struct FaultTarget {
  Network& network;
  Cluster& cluster;
  double p_loss;            ///< loss: the probability that a message is lost
  double p_duplicate;       ///< duplicate: the probability that a message arrives twice
  std::string victim = {};  ///< the node to aim at; if empty, the fault draws its nodes
};

/// An active fault.
struct Fault {
  Json value;  ///< what it does, for the history
  std::function<void()> heal;
};

/// Injects a fault of this kind.
Fault inject(const FaultKind& kind, const FaultTarget& target, Random& random);

using Nodes = std::vector<std::string>;

struct Partition {
  std::string shape;  ///< a name for the history
  Cut cut;
};

/// Draws one of Maelstrom's partitions (jepsen.nemesis.combined). "one" isolates a node, "majority"
/// splits the cluster in half, "minority-third" isolates less than a third (nobody below four
/// nodes), and "majorities-ring" lets each node receive from a different majority.
Partition draw_partition(const Nodes& nodes, Random& random);

/// Cuts links in one direction only: those from a random node, those to it, or a single one.
Partition draw_one_way(const Nodes& nodes, Random& random);

/// Draws the nodes to kill or pause: as in Maelstrom one, a minority, a majority, or all.
Nodes draw_targets(Nodes nodes, Random& random);

/// Returns the most nodes that crash-stop may kill: a minority, or one of two.
std::size_t max_crashes(std::size_t node_count);

/// Injects and heals each fault at random intervals, independently of the others. A permanent fault
/// is injected up to max_crashes() times, at random times or when the load ends.
class Nemesis {
 public:
  /// Called whenever a fault is injected or healed.
  using Record = std::function<void(const std::string& f, const Json& value)>;

  /// The time between two changes of a fault is uniform between 0 and twice the interval.
  Nemesis(EventLoop& loop, Random random, Time interval, const FaultTarget& target, Record record)
      : loop_(loop),
        random_(random),
        interval_(interval),
        target_(target),
        record_(std::move(record)) {}

  void start(const std::vector<std::string>& faults);
  /// Injects the remaining permanent faults, and leaves the others as they are until stop().
  void suspend();
  /// Heals all faults that are not permanent.
  void stop();

 private:
  struct ScheduledFault {
    const FaultKind& kind;
    std::function<void()> heal = nullptr;  ///< null while the fault is off
    TimerId timer = {};
    bool was_injected = false;  ///< only for a permanent fault
  };

  void schedule(ScheduledFault& scheduled, Time delay);
  void inject_permanent(ScheduledFault& scheduled);
  void toggle(ScheduledFault& scheduled);

  EventLoop& loop_;
  Random random_;
  Time interval_;
  FaultTarget target_;
  std::vector<ScheduledFault> faults_;
  Record record_;
};

}  // namespace eddy

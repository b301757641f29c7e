#pragma once

// Faults, and the two nemeses that decide when to inject them.

#include <deque>
#include <functional>
#include <map>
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
  std::string victim = {};  ///< the node to hit; if empty, the fault draws its nodes
};

/// An active fault.
struct Fault {
  Json value;  ///< what it does, for the history
  std::function<void()> heal;
};

/// Injects a fault of this kind.
Fault inject(const FaultKind& kind, const FaultTarget& target, Random& random);

using Nodes = Strings;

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

  void start(const Strings& faults);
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

/// Injects short faults at the moments, and into the nodes, that are likely to matter. It knows
/// nothing about the protocol and only watches who sends messages.
///
/// After a random gap, a fault waits for a few more messages and begins right after the last one.
/// The first messages after a silence, such as those of an election, are therefore hit most often.
/// The victim is the sender of that message or the node that has sent the most messages recently,
/// which is usually the leader.
///
/// A message is *novel* if its sender has sent none of that type for a while, as when a node
/// changes its role or makes a promise. A fault may wait for one and hit its sender at once.
class TargetedNemesis {
 public:
  /// Gaps and durations range from a fraction of `interval` to a few times that.
  TargetedNemesis(EventLoop& loop, Random random, Time interval, const FaultTarget& target,
                  Nemesis::Record record)
      : loop_(loop),
        seed_(random.next()),
        interval_(interval),
        target_(target),
        record_(std::move(record)) {}

  /// Ignores permanent faults, which Nemesis injects.
  void start(const Strings& faults);
  void observe(const NetworkEvent& event);
  /// Heals all faults.
  void stop();

 private:
  struct TargetedFault {
    const FaultKind& kind;
    Random random;                ///< per fault, so that removing one does not change the others
    std::uint64_t countdown = 0;  ///< messages until it begins; 0 unless it is waiting for them
    Time max_novel_wait{0};
    bool awaits_novel_message = false;
    std::function<void()> heal = nullptr;
    TimerId timer = {};
  };

  void wait(TargetedFault& fault);
  void on_novel_message(const std::string& sender);
  void restart_witness(const std::string& witness, const std::string& origin);
  void choose_victim(TargetedFault& fault, const std::string& sender);
  void begin_after(TargetedFault& fault, const std::string& victim, Time delay, Time duration);
  void begin(TargetedFault& fault, const std::string& victim, Time duration);
  void isolate(const std::string& paused, Time pause);
  void reset(TargetedFault& fault);
  Time draw_duration(TargetedFault& fault) const;

  EventLoop& loop_;
  std::uint64_t seed_;
  Time interval_;
  FaultTarget target_;
  Nemesis::Record record_;
  std::deque<TargetedFault> faults_;
  std::map<std::string, double> activity_;  ///< messages sent to peers; older ones count less
  std::map<std::pair<std::string, std::string>, Time> last_sent_;  ///< by sender and type
  std::string disrupted_sender_;  ///< of the last novel message, if it triggered a link fault
  Time last_peer_message_ = Time::min();
  bool is_stopped_ = false;
};

}  // namespace eddy

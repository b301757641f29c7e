#pragma once

// The two nemeses, which decide when to inject and heal faults.

#include <list>
#include <map>
#include <string>
#include <vector>

#include "tests/eddy/cluster/injection.hpp"

namespace eddy {

/// Injects and heals each fault at random intervals, independently of the others. A permanent fault
/// is injected up to max_crash_stops() times, at random times or when the load ends.
class Nemesis {
 public:
  /// The time between two changes of a fault is uniform between 0 and twice the interval.
  Nemesis(const FaultContext& context, Random random) : context_(context), random_(random) {}

  void start(const FaultKinds& faults);
  /// Injects the remaining permanent faults, and leaves the others as they are until stop().
  void on_load_ended();
  /// Heals all faults that are not permanent.
  void stop();

 private:
  struct ScheduledFault {
    const FaultSpec& spec;
    Heal heal = nullptr;  ///< null while the fault is off, or if it is permanent
    bool was_injected = false;
    TimerId timer = {};
  };

  void schedule(ScheduledFault& fault, Time delay);
  void toggle(ScheduledFault& fault);

  FaultContext context_;
  Random random_;
  std::vector<ScheduledFault> faults_;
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
  /// Gaps and durations range from a fraction of the interval to a few intervals.
  TargetedNemesis(const FaultContext& context, Random random)
      : context_(context), seed_(random.next()) {}

  /// Ignores permanent faults, which Nemesis injects.
  void start(const FaultKinds& faults);
  /// From now on, faults do not wait for messages from nodes that talk only to clients and
  /// services, so that removing an operation does not move them.
  void ignore_load() { ignores_load_ = true; }
  /// Does nothing before start() and after stop().
  void observe(const NetworkEvent& event);
  /// Heals all faults.
  void stop();

 private:
  struct TargetedFault {
    const FaultSpec& spec;
    Random random;                ///< per fault, so that removing one does not change the others
    std::uint64_t countdown = 0;  ///< messages until it begins; 0 unless it is waiting for them
    Time max_novel_wait{0};
    bool awaits_novel_message = false;
    Heal heal = nullptr;  ///< null while the fault is off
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

  FaultContext context_;
  std::uint64_t seed_;  ///< each kind of fault gets the next one
  std::list<TargetedFault> faults_;
  std::map<std::string, double> activity_;  ///< messages sent to peers; older ones count less
  std::map<std::pair<std::string, std::string>, Time> last_sent_;  ///< by sender and type
  std::string disrupted_sender_;  ///< of the last novel message, if it triggered a link fault
  Time last_peer_message_ = Time::min();
  bool ignores_load_ = false;
};

}  // namespace eddy

#pragma once

#include <deque>
#include <map>
#include <string>
#include <vector>

#include "tests/eddy/cluster/nemesis.hpp"

namespace eddy {

/// Injects short faults at the moments, and into the nodes, that are likely to matter. It knows
/// nothing about the protocol and only watches who sends messages.
///
/// After a random gap, a fault waits for a few more messages and begins right after the last one.
/// The first messages after a silence, such as those of an election, are therefore hit most often.
/// The victim is the sender of that message or the node that has sent the most recently, which is
/// usually the leader.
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
  void start(const std::vector<std::string>& faults);
  void observe(const NetworkEvent& event);
  /// Ends all faults.
  void stop();

 private:
  struct AimedFault {
    const FaultKind& kind;
    Random random;                ///< its own, so that removing another fault does not change it
    std::uint64_t countdown = 0;  ///< messages until it begins; 0 unless it is waiting for them
    std::function<void()> heal = nullptr;
    TimerId timer = {};
  };

  void wait(AimedFault& fault);
  void aim(AimedFault& fault, const std::string& sender);
  void begin(AimedFault& fault, const std::string& victim);
  void end(AimedFault& fault);
  Time draw_duration(AimedFault& fault) const;

  EventLoop& loop_;
  std::uint64_t seed_;
  Time interval_;
  FaultTarget target_;
  Nemesis::Record record_;
  std::deque<AimedFault> faults_;
  std::map<std::string, double> activity_;  ///< messages sent to peers; older ones count less
  Time last_peer_message_ = Time::min();
};

}  // namespace eddy

#pragma once

#include <deque>
#include <map>
#include <string>
#include <utility>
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
///
/// A message is *news* if its sender has sent none of that type for a while, as when a node changes
/// its role or makes a promise. A fault may wait for news and hit its sender at once.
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
    Time patience{0};             ///< how long it waits for news at most
    bool awaits_news = false;
    std::function<void()> heal = nullptr;
    TimerId timer = {};
  };

  void wait(AimedFault& fault);
  void on_news(const std::string& sender);
  void restart_witness(const std::string& witness, const std::string& origin);
  void aim(AimedFault& fault, const std::string& sender);
  void strike(AimedFault& fault, const std::string& victim, Time delay, Time duration);
  void begin(AimedFault& fault, const std::string& victim, Time duration);
  void cut_off(const std::string& paused, Time pause);
  void reset(AimedFault& fault);
  Time draw_duration(AimedFault& fault) const;

  EventLoop& loop_;
  std::uint64_t seed_;
  Time interval_;
  FaultTarget target_;
  Nemesis::Record record_;
  std::deque<AimedFault> faults_;
  std::map<std::string, double> activity_;  ///< messages sent to peers; older ones count less
  std::map<std::pair<std::string, std::string>, Time> last_sent_;  ///< by sender and type
  std::string interrupted_;  ///< the sender of the last news, if its links were hit
  Time last_peer_message_ = Time::min();
  bool is_stopped_ = false;
};

}  // namespace eddy

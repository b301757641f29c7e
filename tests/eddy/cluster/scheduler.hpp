#pragma once

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "glomers/message.hpp"
#include "glomers/random.hpp"
#include "tests/eddy/cluster/event_loop.hpp"

namespace eddy {

using glomers::Message;
using glomers::Random;

/// Draws from the exponential distribution with mean 1. Uses von Neumann's method, which only
/// compares numbers, because the last bits of std::log() differ between platforms.
inline double exponential(Random& random) {
  for (double whole = 0;; ++whole) {
    const double first = random.uniform();
    double last = first;
    bool odd = true;
    for (double next = random.uniform(); next < last; next = random.uniform()) {
      last = next;
      odd = !odd;
    }
    if (odd) return whole + first;
  }
}

/// A random delay, such as a message's latency or a late wake-up.
struct Latency {
  /// constant: always the mean. uniform: from 0 to twice the mean.
  enum class Distribution { constant, uniform, exponential };

  Time mean{0};
  Distribution distribution = Distribution::constant;

  Time draw(Random& random) const;
};

/// Draws a time between `low` and `high`. Each power of two is equally likely.
Time log_uniform(Time low, Time high, Random& random);

/// How long the network holds back a message.
struct Holdback {
  Time duration{0};  ///< 0: not at all
  /// If true, the message then waits until its receiver sends something to its sender, so that it
  /// arrives just when a reply is expected.
  bool awaits_request = false;
};

/// Current faults of the network, which the nemesis sets. Messages from and to clients are never
/// affected.
struct LinkFaults {
  using Link = std::pair<std::string, std::string>;  ///< from, to

  // Between nodes (`cut` also with services, if it names them).
  std::multiset<Link> cut;  ///< links that lose every message; one entry per fault
  double duplicate = 0;     ///< probability that a message arrives twice
  double hold = 0;          ///< probability that a message is held back for up to a few seconds

  // Between nodes, and between nodes and services.
  double loss = 0;            ///< probability that a message is lost
  double reorder = 0;         ///< probability that a message takes up to max_extra_delay longer
  std::set<Link> slow_links;  ///< slow_factor times slower, and at least min_slow
  std::set<std::string> slow_nodes;  ///< nodes whose links are all slow

  // Between nodes and services.
  bool slow_services = false;      ///< each message takes up to max_extra_delay longer
  bool refusing_services = false;  ///< services reply with temporarily-unavailable
  double service_loss = 0;         ///< probability that a message is lost

  static constexpr Time max_extra_delay = 1s;
  static constexpr int slow_factor = 10;
  static constexpr Time min_slow = 20ms;

  void add_cut(const std::set<Link>& links) { cut.insert(links.begin(), links.end()); }
  void remove_cut(const std::set<Link>& links) {
    for (const Link& link : links) cut.erase(cut.find(link));
  }
};

/// Makes the nondeterministic decisions of a run: what happens to each message, and what happens
/// between two steps of a node. RandomScheduler draws them; the explorer enumerates them.
class Scheduler {
 public:
  /// What happens to a message that its receiver is ready to handle.
  enum class Action {
    deliver,
    drop,
    duplicate,
    hold  ///< until Network::release()
  };

  virtual ~Scheduler() = default;

  // Called for each message that is sent, except for those from and to clients.
  virtual bool is_lost(const LinkFaults& faults, bool between_nodes) = 0;
  virtual bool is_duplicated(const LinkFaults& faults) = 0;
  virtual Time latency(const LinkFaults& faults, const Message& message, bool between_nodes) = 0;

  /// Called for each copy of a message between nodes.
  virtual Holdback holdback(const LinkFaults&) { return {}; }

  /// Returns how long the receiver takes to accept the message. `sleeps` is true if it was idle.
  virtual Time processing_delay(const Message& message, bool sleeps) = 0;

  virtual Action before_delivery(const Message&, bool /*involves_client*/) {
    return Action::deliver;
  }
  virtual void after_delivery(const Message&) {}

  /// Called when a node's timers are due. They do not run if it returns false.
  virtual bool before_timers(const std::string& /*node*/) { return true; }
  virtual void after_timers(const std::string& /*node*/) {}
};

class RandomScheduler : public Scheduler {
 public:
  RandomScheduler(Random random, Latency latency, Time max_processing_delay, Latency lateness)
      : random_(random),
        latency_(latency),
        max_processing_delay_(max_processing_delay),
        lateness_(lateness) {}

  void set_latency(Latency latency) { latency_ = latency; }

  bool is_lost(const LinkFaults& faults, bool between_nodes) override {
    return random_.chance(between_nodes ? faults.loss : std::max(faults.loss, faults.service_loss));
  }
  bool is_duplicated(const LinkFaults& faults) override { return random_.chance(faults.duplicate); }
  Time latency(const LinkFaults& faults, const Message& message, bool between_nodes) override;
  Holdback holdback(const LinkFaults& faults) override;
  Time processing_delay(const Message&, bool sleeps) override {
    const Time needed = random_.between(Time(0), max_processing_delay_);
    return needed + (sleeps ? lateness_.draw(random_) : Time(0));
  }

 private:
  Random random_;
  Latency latency_;
  Time max_processing_delay_;
  Latency lateness_;
};

}  // namespace eddy

#pragma once

// Virtual time for a node that acts only in steps: it handles a message, or it runs its timers.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tests/eddy/cluster/network.hpp"
#include "tests/eddy/cluster/node_host.hpp"

namespace eddy {

/// Decides when a node takes its steps, which take no virtual time. A subclass carries them out:
/// LockstepHost in a process, and the tests' LinkedHost in an object.
class SteppedHost : public NodeHost {
 public:
  struct Options {
    EventLoop& loop;
    Random random;
    std::string id;
    OnMessage on_message;
    NodeLog::Options log = {};
    Latency lateness = {};           ///< delays the node's timers, as on a busy machine
    Scheduler* scheduler = nullptr;  ///< may be null
  };

  explicit SteppedHost(const Options& options)
      : NodeHost(options.id, options.log, options.on_message),
        loop_(options.loop),
        random_(options.random),
        lateness_(options.lateness),
        scheduler_(options.scheduler) {}

  void start() override;
  void kill() override;
  void pause() override;
  void resume() override;
  void set_clock_rate(double rate) override;
  void deliver(const Message& message) override;

 protected:
  /// The result of a step.
  struct Step {
    std::vector<Message> output;
    std::optional<Time> next_due;
  };

  // These correspond to the constructor, the destructor, deliver() and advance() of glomers::Node.
  // All times are by the node's clock.
  virtual void start_node(std::uint64_t seed, Time wall_clock_offset) = 0;
  virtual void end_node() = 0;
  virtual Step handle_message(const Message& message, Time now, Time received) = 0;
  virtual Step run_due_timers(Time now) = 0;

  [[noreturn]] void fail_invariant(std::string_view invariant);

  EventLoop& loop_;

 private:
  Time step_time() const;
  void handle(const Message& message, Time received);
  void finish_step(Time now, Step step);
  void set_alarm();
  void run_timers(Time due);

  Random random_;
  Latency lateness_;
  Scheduler* scheduler_;

  bool is_alive_ = false;
  bool has_started_ = false;  ///< at least once
  bool paused_ = false;
  std::vector<Message> waiting_;  ///< messages that arrived during the pause
  Time last_step_{0};             ///< by the node's clock
  std::optional<Time> next_due_;  ///< likewise
  int steps_at_this_time_ = 0;
  int rapid_timers_ = 0;  ///< steps in a row whose timers were due within timer_resolution
  TimerId alarm_ = {};    ///< for the node's next timer
  SkewedClock clock_;
  Time wall_clock_offset_ = first_wall_clock;
};

}  // namespace eddy

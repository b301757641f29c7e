#pragma once

#include <cmath>
#include <functional>
#include <map>
#include <stdexcept>
#include <utility>
#include <vector>

#include "glomers/time.hpp"

namespace eddy {

using glomers::Time;
using glomers::TimerId;
using std::chrono_literals::operator""s;
using std::chrono_literals::operator""ms;
using std::chrono_literals::operator""us;

/// Thrown by EventLoop::run() after a signal (catch_interrupts()).
struct Interrupted : std::runtime_error {
  Interrupted() : std::runtime_error("interrupted") {}
};

/// From now on the first SIGINT, SIGTERM or SIGHUP makes EventLoop::run() throw Interrupted, so
/// that nodes are ended and results written. A later one ends the process.
void catch_interrupts();
/// Whether there was such a signal.
bool is_interrupted();
/// Returns and clears the interrupt flag, so that EventLoop::run() can continue.
bool clear_interrupt();

/// The event loop of eddy. Everything happens in its callbacks, one at a time, so the same code
/// runs in real and in virtual time.
class EventLoop {
 public:
  EventLoop() = default;
  virtual ~EventLoop() = default;
  EventLoop(const EventLoop&) = delete;
  EventLoop& operator=(const EventLoop&) = delete;

  virtual Time now() const = 0;

  /// Calls back at that time, or as soon as possible if it has passed, but never within this call.
  /// Callbacks with the same time run in the order of these calls.
  TimerId at(Time due, std::function<void()> callback) {
    return timers_.at(due, std::move(callback));
  }
  TimerId after(Time delay, std::function<void()> callback) {
    return at(now() + delay, std::move(callback));
  }
  void cancel(TimerId id) { timers_.cancel(id); }

  /// Runs callbacks until stop(), or until one throws. Throws Interrupted.
  void run();
  void stop() { stopped_ = true; }

  /// The longest that a timer has run late since reset_lag(); always zero in virtual time. On a
  /// busy machine this adds to all measured latencies.
  Time lag() const { return lag_; }
  void reset_lag() { lag_ = Time(0); }

 protected:
  /// Runs the callbacks that are due next.
  virtual void turn() = 0;
  /// When the next timer is due. Throws std::logic_error if there is none.
  Time next_timer() const;

  glomers::Timers timers_;
  Time lag_{0};

 private:
  bool stopped_ = false;
};

/// Virtual time: the clock jumps to the time of the next callback. run() throws std::logic_error if
/// there is none, or if callbacks without delay follow each other endlessly.
class VirtualLoop : public EventLoop {
 public:
  Time now() const override { return now_; }

 protected:
  void turn() override;

 private:
  Time now_{0};
  int callbacks_at_this_time_ = 0;
};

/// A loop with file descriptors besides timers.
class PollLoop : public EventLoop {
 public:
  /// Calls back whenever poll(2) reports one of `events`, an error or a hang-up for the descriptor.
  /// unwatch() must be called before it is closed.
  void watch(int fd, short events, std::function<void()> on_ready) {
    watched_[fd] = {events, std::move(on_ready)};
  }
  void unwatch(int fd) { watched_.erase(fd); }

 protected:
  /// The watched descriptors that are ready, in order. Waits for the first one, up to `max_wait`.
  std::vector<int> ready_files(Time max_wait) const;
  void call_back(int fd);

 private:
  struct Watch {
    short events;
    std::function<void()> on_ready;
  };

  std::map<int, Watch> watched_;
};

class RealLoop : public PollLoop {
 public:
  Time now() const override;

 protected:
  void turn() override;
};

/// What wall clocks show at time 0: 2026-01-01T00:00:00Z. A run must not depend on the day.
constexpr Time first_wall_clock = std::chrono::seconds(1767225600);
/// After a restart a node's wall clock may be wrong by this much.
constexpr Time max_wall_clock_step = std::chrono::seconds(10);

/// A node's clock in virtual time. It may run too fast or too slow.
class SkewedClock {
 public:
  /// What the clock shows at this true time.
  Time at(Time now) const { return shown_then_ + scaled(now - set_at_, rate_); }

  /// The true time at which the clock shows this.
  Time when(Time shown) const { return set_at_ + scaled(shown - shown_then_, 1 / rate_); }

  /// A rate of 1 is correct.
  void set_rate(double rate, Time now) {
    shown_then_ = at(now);
    set_at_ = now;
    rate_ = rate;
  }

 private:
  static Time scaled(Time span, double factor) {
    return Time(std::llround(static_cast<double>(span.count()) * factor));
  }

  double rate_ = 1;
  Time set_at_{0};      ///< true time when the rate was set
  Time shown_then_{0};  ///< what the clock showed then
};

}  // namespace eddy

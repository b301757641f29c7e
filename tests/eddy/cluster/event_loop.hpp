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

/// Installs signal handlers. The first SIGINT, SIGTERM or SIGHUP makes EventLoop::run() throw
/// Interrupted, so that eddy can stop the nodes and write the results. A later one kills the
/// process.
void catch_interrupts();
/// Returns whether one of these signals has arrived.
bool is_interrupted();
/// Returns and clears the interrupt flag, so that EventLoop::run() can continue.
bool clear_interrupt();

/// All of a test runs in the callbacks of one EventLoop, one at a time, so the same code works in
/// real and in virtual time.
class EventLoop {
 public:
  EventLoop() = default;
  virtual ~EventLoop() = default;
  EventLoop(const EventLoop&) = delete;
  EventLoop& operator=(const EventLoop&) = delete;

  virtual Time now() const = 0;

  /// Schedules the callback for `due`, or as soon as possible if that has passed. Never calls it
  /// directly. Callbacks that are due at the same time run in the order they were scheduled.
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

  /// Returns the longest delay of any timer since reset_lag(); always zero in virtual time. On a
  /// busy machine this adds to all measured latencies.
  Time lag() const { return lag_; }
  void reset_lag() { lag_ = Time(0); }

 protected:
  /// Runs the callbacks that are due next.
  virtual void turn() = 0;
  /// Returns when the next timer is due. Throws std::logic_error if there is none.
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

/// A loop that also waits for file descriptors.
class PollLoop : public EventLoop {
 public:
  /// Calls `on_ready` whenever poll(2) reports one of `events`, an error or a hang-up for the
  /// descriptor. Call unwatch() before closing it.
  void watch(int fd, short events, std::function<void()> on_ready) {
    watched_[fd] = {events, std::move(on_ready)};
  }
  void unwatch(int fd) { watched_.erase(fd); }

 protected:
  /// Waits up to `max_wait`, and returns the ready descriptors in ascending order.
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

/// The wall-clock time at time 0: 2026-01-01T00:00:00Z. Runs must not depend on the real date.
constexpr Time first_wall_clock = std::chrono::seconds(1767225600);
/// After a restart a node's wall clock may be wrong by this much.
constexpr Time max_wall_clock_step = std::chrono::seconds(10);

/// A node's clock in virtual time. It may run too fast or too slow.
class SkewedClock {
 public:
  /// Converts true time to the time on this clock.
  Time at(Time now) const { return shown_then_ + scaled(now - set_at_, rate_); }

  /// Converts the time on this clock to true time.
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
  Time shown_then_{0};  ///< time on this clock when the rate was set
};

}  // namespace eddy

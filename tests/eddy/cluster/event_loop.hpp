#pragma once

// The event loops in which tests run, in real and in virtual time.

#include <functional>
#include <map>
#include <utility>

#include "glomers/time.hpp"
#include "tests/eddy/check/text.hpp"

namespace eddy {

using glomers::TimerId;

/// Everything in a test happens in callbacks of one EventLoop, which runs them one at a time.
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

  /// Returns the longest delay of any timer since reset_max_timer_delay(); always zero in virtual
  /// time. On a busy machine this adds to all measured latencies.
  Time max_timer_delay() const { return max_delay_; }
  void reset_max_timer_delay() { max_delay_ = Time(0); }

  /// In virtual time, called regularly while the loop waits for a node that takes real time.
  /// `activity` is a predicate such as "keeps computing". May be null.
  std::function<void(const std::string& node, const char* activity)> on_busy;

 protected:
  /// Runs the callbacks that are due next.
  virtual void run_once() = 0;
  /// Returns when the next timer is due. Throws InternalError if there is none.
  Time next_timer() const;

  glomers::Timers timers_;
  Time max_delay_{0};

 private:
  bool stopped_ = false;
};

/// Virtual time: the clock jumps to the time of the next callback.
class VirtualLoop : public EventLoop {
 public:
  Time now() const override { return now_; }

 protected:
  void run_once() override;

 private:
  Time now_{0};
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
  /// Waits up to `max_wait`, and calls back for the ready descriptors in ascending order.
  void poll_files(Time max_wait);

 private:
  struct Watch {
    short events;
    std::function<void()> on_ready;
  };

  std::map<int, Watch> watched_;
};

/// Real time: the loop sleeps until a timer is due or a descriptor is ready.
class RealLoop : public PollLoop {
 public:
  Time now() const override { return std::chrono::steady_clock::now().time_since_epoch(); }

 protected:
  void run_once() override;
};

}  // namespace eddy

#pragma once

#include <utility>

#include "tests/eddy/cluster/latency.hpp"

namespace eddy::traced {

/// Linux ends waits up to this much late (prctl(2), PR_SET_TIMERSLACK).
constexpr Time timer_slack = 50us;

/// Memory shared with the tracer, from which a node reads its clock without a system call.
struct ClockPage {
  std::int64_t monotonic_ns = 0;
  std::int64_t wall_offset_ns = 0;  ///< wall clock minus monotonic clock
  std::int64_t spin_count = 0;      ///< of the running thread; see Pacing::count_as_spin()

  /// After this many clock reads in a row, the clock's code calls the tracer (launcher.cpp).
  static constexpr std::int64_t reads_per_call = 100;
  /// The first clock read takes this long, the second twice as long, and so on. A thread that
  /// spins therefore makes progress, and one that times its own work never measures 0.
  static constexpr std::int64_t clock_read_ns = 40;
};

/// Virtual time advances only while threads wait. Five heuristics keep a busy one from stalling it.
/// This class holds one thread's state for them, and computes delays that the caller applies.
/// 1. Spins: each clock read, poll or yield in a row takes longer than the one before.
/// 2. Free calls: most calls on files take no time, but a long run of them pauses the thread.
/// 3. Stretched sleeps: short sleeps get longer while the node is idle, because polling threads
///    such as Go's sysmon would otherwise dominate the run.
/// 4. Preemption: a thread that makes no calls is paused when SpinDetector (tracer.cpp) says so.
/// 5. Prints: a node that prints without ever being idle is slowed down, or it could run for hours.
class Pacing {
 public:
  Pacing(ClockPage& page, int& prints) : page_(page), prints_(prints) {}

  void on_resume() { page_.spin_count = spin_count_; }
  /// The thread has entered a system call. `follows_sleep` if its previous one was nanosleep().
  void on_call(bool follows_sleep) {
    if (!follows_sleep) idle_sleep_ = Time(0);
    spins_before_call_ = std::exchange(spin_count_, 0);
  }
  /// Call when the thread becomes ready. Returns its delay for spinning.
  Time on_ready() {
    free_calls_ = 0;
    return spin_count_ * Time(ClockPage::clock_read_ns);
  }
  /// Returns whether to cut the thread's pause short, as it may be spinning until this input comes.
  bool on_input(bool is_ready) {
    backoff_ = Time(0);
    const bool cuts_pause = is_ready && (spin_count_ != 0 || was_preempted_);
    if (cuts_pause) spin_count_ = 0;
    return cuts_pause;
  }

  /// Counts the current call as a spin. The delay stops growing after `limit` spins in a row.
  void count_as_spin(std::int64_t limit = INT64_MAX) {
    spin_count_ = std::min(spins_before_call_ + 1, limit);
  }
  /// Counts the clock reads since the last stop as spins. Returns whether there were any.
  bool count_clock_reads() {
    const std::int64_t before = std::exchange(spin_count_, page_.spin_count);
    return spin_count_ != before;
  }

  /// Returns 0, or a pause after so many free calls that the thread may be polling a file.
  Time count_free_call(bool ends_spin) {
    if (ends_spin) page_.spin_count = 0;
    ++free_calls_;
    return free_calls_ < max_free_calls ? Time(0) : max_free_calls * 1us;
  }

  /// Returns the deadline of a sleep until `end`, which is `deadline` unless the sleep is short.
  Time stretch_sleep(Time now, Time end, Time deadline) {
    if (end >= now + min_idle_sleep) return deadline;
    if (end >= now + timer_slack) idle_sleep_ = Time(0);
    idle_sleep_ = std::clamp(4 * idle_sleep_, min_idle_sleep, max_idle_sleep);
    short_sleep_ = deadline;
    return now + idle_sleep_;
  }
  /// The node has work again. Returns a stretched sleep's original deadline, or Time::max().
  Time end_stretch() {
    if (short_sleep_ != Time::max()) idle_sleep_ = Time(0);
    return std::exchange(short_sleep_, Time::max());
  }
  void on_deadline() { short_sleep_ = Time::max(); }

  /// Returns the next pause. Pauses grow until the thread makes a call or its node receives input.
  Time preempt(Time max_pause) {
    was_preempted_ = true;
    backoff_ = std::min(std::max(4 * backoff_, min_backoff), max_pause);
    return backoff_;
  }
  bool was_preempted() const { return was_preempted_; }
  /// Clears the preempted state. Also resets the back-off if the thread entered a system call.
  void on_progress(bool enters_syscall) {
    if (was_preempted_ && enters_syscall) backoff_ = Time(0);
    was_preempted_ = false;
  }

  void count_print() { ++prints_; }
  Time print_delay() const { return std::max(prints_ - max_fast_prints, 0) * print_backoff; }

 private:
  static constexpr int max_free_calls = 10'000;
  static constexpr Time min_idle_sleep = 1ms;
  static constexpr Time max_idle_sleep = 10ms;
  static constexpr Time min_backoff = 100us;
  static constexpr int max_fast_prints = 50'000;
  static constexpr Time print_backoff{10};

  ClockPage& page_;
  int& prints_;                     ///< by all threads of the node, since it was last idle
  Time short_sleep_ = Time::max();  ///< the original deadline of a stretched sleep
  Time idle_sleep_{0};              ///< the stretched length of that sleep
  int free_calls_ = 0;              ///< since it was last ready
  std::int64_t spin_count_ = 0;
  std::int64_t spins_before_call_ = 0;
  bool was_preempted_ = false;
  Time backoff_{0};  ///< how long its last preemption lasted
};

}  // namespace eddy::traced

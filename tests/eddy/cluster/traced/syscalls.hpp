#pragma once

#include "tests/eddy/cluster/traced/traced_node.hpp"

namespace eddy::traced {

/// Handles the system calls that involve time, waiting, randomness or files. It answers a call
/// itself, parks the thread, or passes the call to the kernel without its timeout.
class SyscallEmulator {
 public:
  /// A timer of timerfd_settime, setitimer or alarm.
  struct Alarm {
    TracedNode* node = nullptr;
    Time deadline{0};  ///< by the node's monotonic clock
    Time interval{0};
  };
  using AlarmId = std::pair<pid_t, int>;  ///< the process and its timerfd, or -1 for SIGALRM

  /// `lateness` is how late waits end.
  explicit SyscallEmulator(Latency lateness) : lateness_(lateness) {}

  /// Call when the thread has entered a call other than exit_group().
  void begin_call(TracedThread& thread);
  /// Call when the thread stops at the end of a call that the kernel has run.
  void end_call(TracedThread& thread);
  /// Call at the deadline of a parked or blocked thread. The caller must interrupt a blocked one.
  void time_out(TracedThread& thread);
  void on_process_exit(TracedNode& node, pid_t pid);
  /// Call when the thread will not return to its wait, because it has exited or handles a signal.
  void abandon_wait(const TracedThread& thread) { calls_.erase(thread.tid); }

  const std::map<AlarmId, Alarm>& alarms() const { return alarms_; }
  /// Sends the signal, or makes the timerfd readable.
  void fire_alarm(AlarmId id);

 private:
  /// The state of a thread's call that has not returned yet.
  struct PendingCall {
    bool changes_file = false;  ///< on the node's Disk
    bool is_rewritten = false;  ///< its arguments were changed
    bool has_timed_out = false;
    Time delay_after{0};  ///< how long the thread is preempted once the call has returned
    Time restart_deadline = Time::max();  ///< of a call that restarts after a signal
    std::uint64_t futex_address = 0;      ///< at which the thread is parked
    std::uint32_t futex_bits = 0;
  };

  bool begin_file_call(TracedThread& thread);
  void pass_to_kernel(TracedThread& thread, Time now);
  void interrupt_parked(TracedNode& node);
  Time add_jitter(TracedNode& node, Time end) const;
  Time report_alarm(AlarmId id, Time now, pid_t tid, std::uint64_t address, Time unit) const;
  std::int64_t set_alarm(const TracedThread& thread, Time now);
  void begin_futex(TracedThread& thread, Time now);

  Latency lateness_;
  std::map<AlarmId, Alarm> alarms_;
  std::map<pid_t, PendingCall> calls_;
  /// SO_RCVTIMEO and SO_SNDTIMEO of sockets, which are named as in /proc/PID/fd.
  std::map<std::pair<std::string, std::uint64_t>, Time> socket_timeouts_;
};

}  // namespace eddy::traced

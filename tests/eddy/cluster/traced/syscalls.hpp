#pragma once

#include "tests/eddy/cluster/traced/alarms.hpp"
#include "tests/eddy/cluster/traced/futexes.hpp"

namespace eddy {

/// Makes the calling thread, which must already be traced, stop at the system calls that
/// SyscallEmulator handles. Some calls stop it only if `has_disk`.
void install_syscall_filter(bool has_disk);

/// Handles the system calls that involve time, waiting or randomness. It answers a call itself,
/// parks the thread, or passes the call to the kernel without its timeout.
class SyscallEmulator {
 public:
  /// `lateness` is how late waits end.
  explicit SyscallEmulator(Latency lateness) : lateness_(lateness) {}

  /// Call when the thread stops on entry to a call. Leaves it stopped if that is exit_group().
  void begin_call(TracedThread& thread);
  /// Call when the thread stops at the end of a call that the kernel has run.
  void end_call(TracedThread& thread);
  /// Call at the deadline of a parked or blocked thread. The caller must interrupt a blocked one.
  void time_out(TracedThread& thread);
  /// Ends the waits of parked threads that have received a signal.
  void interrupt_parked(TracedNode& node);
  /// Call when the thread will not return to its wait, because it has exited or handles a signal.
  void abandon_wait(const TracedThread& thread) {
    futexes_.remove(&thread);
    kernel_waits_.erase(thread.tid);
  }

  Alarms& alarms() { return alarms_; }

 private:
  /// A thread's wait in the kernel.
  struct KernelWait {
    bool is_rewritten = false;  ///< the call's timeout was removed
    bool has_timed_out = false;
    Time restart_deadline = Time::max();  ///< of a call that restarts after a signal
  };

  void pass_to_kernel(TracedThread& thread, Time now, std::int64_t next_poll);
  void park(TracedThread& thread, Time end);
  Time add_jitter(TracedNode& node, Time end) const;

  Latency lateness_;
  Alarms alarms_;
  Futexes futexes_;
  std::map<pid_t, KernelWait> kernel_waits_;
  /// SO_RCVTIMEO and SO_SNDTIMEO of sockets, which are named as in /proc/PID/fd.
  std::map<std::pair<std::string, std::uint64_t>, Time> socket_timeouts_;
};

}  // namespace eddy

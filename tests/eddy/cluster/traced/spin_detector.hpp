#pragma once

#include "tests/eddy/cluster/traced/traced_node.hpp"

namespace eddy {

/// Decides when to preempt a thread that runs without making system calls. While it exists, SIGALRM
/// interrupts the tracer's waits every few milliseconds, so that it can check the running thread.
class SpinDetector {
 public:
  struct Outcome {
    Time pause{0};                 ///< how long to preempt the thread; 0 lets it continue
    std::optional<int> stop = {};  ///< its wait status, if it has reached another stop
  };

  SpinDetector();
  ~SpinDetector();

  /// Call before waiting for the thread's next stop.
  void schedule_check(const TracedThread& thread);
  /// Call at each check of a running thread. If it returns true, interrupt the thread.
  bool charge_cpu(const TracedThread& thread);
  Outcome on_interrupt(TracedThread& thread);
  /// Call at every other stop.
  void on_stop(TracedThread& thread, bool enters_syscall);
  void reset_backoff(const TracedThread& thread) { usage_[thread.tid].backoff = Time(0); }
  void remove(const TracedThread& thread) { usage_.erase(thread.tid); }

 private:
  struct Usage {
    bool busy_waits = false;                  ///< the thread's last long run ended in preemption
    Time backoff{0};                          ///< how long that preemption lasted
    Time cpu{0};                              ///< since its last stop
    std::set<std::string> sampled_registers;  ///< at each check since then
  };

  Outcome step_through_loop(TracedThread& thread, Usage& usage);
  Outcome preempt(TracedThread& thread, Usage& usage, Time max_pause);

  std::map<pid_t, Usage> usage_;
  Time cpu_at_last_check_{0};
  bool was_stopped_ = false;  ///< a thread has stopped since the last check
};

}  // namespace eddy

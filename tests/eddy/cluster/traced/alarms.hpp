#pragma once

#include <sys/timerfd.h>

#include "tests/eddy/cluster/traced/traced_node.hpp"

namespace eddy {

/// Emulates timerfd_settime, setitimer and alarm. The kernel's timer is off until the alarm fires.
class Alarms {
 public:
  using Id = std::pair<pid_t, int>;  ///< the process and its timerfd, or -1 for SIGALRM
  struct Alarm {
    TracedNode* node = nullptr;
    Time deadline{0};  ///< by the node's monotonic clock
    Time interval{0};
  };

  /// Performs the thread's system call, and returns the result.
  std::int64_t set(TracedThread& thread, Time now) {
    Registers& r = thread.registers;
    const bool is_file = thread.syscall == SYS_timerfd_settime;
    const bool is_alarm = thread.syscall == SYS_alarm;
    const Time unit = is_file ? Time(1) : Time(1us);
    const std::uint64_t setting = is_file ? r[2] : r[1];  // the interval, then the first time
    const std::uint64_t old_setting = is_file ? r[3] : is_alarm ? 0 : r[2];
    const Time first =
        is_alarm ? static_cast<std::int64_t>(r[0]) * 1s : read_time(thread.tid, setting + 16, unit);
    const Time interval = is_alarm ? Time(0) : read_time(thread.tid, setting, unit);

    const Id id = {thread.pid, is_file ? static_cast<int>(r[0]) : -1};
    Time left{0};
    Time old_interval{0};
    if (const auto old = alarms_.extract(id)) {
      left = std::max(old.mapped().deadline - now, Time(1));
      old_interval = old.mapped().interval;
    }
    write_time(thread.tid, old_setting, old_interval, unit);
    if (old_setting != 0) write_time(thread.tid, old_setting + 16, left, unit);
    Time deadline = now + first;
    if (is_file) {
      set_timer_file(id, Time(0));  // clears an unread expiration
      if (r[1] & TFD_TIMER_ABSTIME) {
        const ProcFile info(thread.pid, "fdinfo/" + std::to_string(id.second));
        deadline = first - thread.node.clock_offset(info.number("clockid", 10, CLOCK_MONOTONIC));
      }
    }
    if (first > Time(0)) alarms_[id] = {&thread.node, deadline, interval};
    return is_alarm ? (left + 1s - Time(1)) / 1s : 0;
  }

  /// Sends the signal, or makes the timerfd readable.
  void fire(Id id) {
    const bool is_signal = id.second < 0;
    if (is_signal) kill(id.first, SIGALRM);
    Alarm& alarm = alarms_.at(id);
    alarm.deadline += alarm.interval;
    const bool was_closed = !is_signal && !set_timer_file(id, Time(1));
    if (was_closed || alarm.interval <= Time(0)) cancel(id);
  }

  void cancel(Id id) { alarms_.erase(id); }
  void cancel_all(pid_t pid) {
    std::erase_if(alarms_, [&](const auto& entry) { return entry.first.first == pid; });
  }
  const std::map<Id, Alarm>& pending() const { return alarms_; }

 private:
  /// Sets the kernel's timerfd, and waits until it has expired. Returns false if the process has
  /// closed the file.
  static bool set_timer_file(Id id, Time time) {
    const auto process = open_process(id.first);
    const auto file = static_cast<int>(syscall(SYS_pidfd_getfd, process, id.second, 0));
    close(process);
    itimerspec setting = {{0, 0}, {0, time.count()}};
    const bool is_timer = timerfd_settime(file, 0, &setting, nullptr) == 0;
    while (is_timer && setting.it_value.tv_nsec != 0) timerfd_gettime(file, &setting);
    close(file);
    return is_timer;
  }

  std::map<Id, Alarm> alarms_;
};

}  // namespace eddy

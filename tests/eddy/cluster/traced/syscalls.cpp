#include "tests/eddy/cluster/traced/syscalls.hpp"

#include <limits.h>
#include <linux/futex.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/timerfd.h>

#include "tests/eddy/cluster/traced/syscall_filter.hpp"

namespace eddy::traced {
namespace {

// Kernel-internal results of a call that a signal has interrupted (linux/errno.h).
constexpr std::int64_t first_restart_code = -516;      // ERESTART_RESTARTBLOCK
constexpr std::int64_t restart_unless_handled = -514;  // ERESTARTNOHAND
constexpr std::int64_t last_restart_code = -512;       // ERESTARTSYS

constexpr Time max_sync_delay = 5ms;
/// A short write does not block while a pipe holds no more than this, a quarter of its capacity.
constexpr int safe_pipe_bytes = 16 * 1024;

/// On a real machine, the reader that a write wakes may take the writer's processor. Another thread
/// can then receive the reply to a request before the writer has begun to wait for it.
Time draw_delay_after_write(const TracedThread& thread) {
  constexpr std::uint64_t writes_per_delay = 100;
  constexpr Time max_delay = 5ms;
  Random& random = thread.node.random();
  const bool may_race = thread.node.threads().size() > 1 && thread.arg(0) != STDERR_FILENO;
  if (!may_race || random.below(writes_per_delay) != 0) return Time(0);
  return random.between(Time(0), max_delay);
}

Time add_clamped(Time a, Time b) {
  return b > Time::max() - a ? Time::max() : a + b;
}

/// Reads a duration from the thread's memory, and returns when it ends.
Time relative_deadline(const TracedThread& thread, std::uint64_t address, Time now,
                       Time unit = Time(1)) {
  return add_clamped(now, read_time(thread.tid, address, unit));
}

/// Reads a time on the clock `id` from the thread's memory, and converts it to monotonic time.
Time absolute_deadline(const TracedThread& thread, std::uint64_t address, std::uint64_t id) {
  const Time time = read_time(thread.tid, address);
  return time == Time::max() ? time : time - thread.node.clock_offset(id);
}

Time sleep_deadline(const TracedThread& thread, Time now) {
  if (thread.call() == SYS_nanosleep) return relative_deadline(thread, thread.arg(0), now);
  if (thread.arg(1) & TIMER_ABSTIME) return absolute_deadline(thread, thread.arg(2), thread.arg(0));
  return relative_deadline(thread, thread.arg(2), now);
}

Time futex_deadline(const TracedThread& thread, Time now) {
  const auto operation = thread.arg(1) & FUTEX_CMD_MASK;
  if (thread.arg(3) == 0) return Time::max();
  if (operation == FUTEX_WAIT) return relative_deadline(thread, thread.arg(3), now);
  if (operation != FUTEX_WAIT_BITSET && operation != FUTEX_LOCK_PI && operation != FUTEX_LOCK_PI2)
    return Time::max();
  const bool is_wall = thread.arg(1) & FUTEX_CLOCK_REALTIME || operation == FUTEX_LOCK_PI;
  return absolute_deadline(thread, thread.arg(3), is_wall ? CLOCK_REALTIME : CLOCK_MONOTONIC);
}

struct CallTimeout {
  Time end;                    ///< Time::max() if the call waits forever
  int argument;                ///< index of the argument that holds the timeout
  std::uint64_t infinite = 0;  ///< the value of that argument that means no timeout
};

/// Returns nullopt if the thread's system call has no timeout argument.
std::optional<CallTimeout> timeout_of(const TracedThread& thread, Time now) {
  const auto in_milliseconds = [&](int argument) {
    const auto ms = static_cast<int>(thread.arg(argument));
    return CallTimeout{ms < 0 ? Time::max() : now + ms * 1ms, argument, ~0ULL};
  };
  const auto in_memory = [&](int argument, Time unit = Time(1)) {
    const std::uint64_t address = thread.arg(argument);
    return CallTimeout{address == 0 ? Time::max() : relative_deadline(thread, address, now, unit),
                       argument};
  };
  const std::uint64_t call = thread.call();
  if (call == SYS_poll) return in_milliseconds(2);
  if (call == SYS_epoll_wait || call == SYS_epoll_pwait) return in_milliseconds(3);
  if (call == SYS_ppoll || call == SYS_rt_sigtimedwait) return in_memory(2);
  if (call == SYS_epoll_pwait2) return in_memory(3);
  if (call == SYS_select) return in_memory(4, 1us);
  if (call == SYS_pselect6) return in_memory(4);
  if (call == SYS_futex) return CallTimeout{futex_deadline(thread, now), 3};
  return std::nullopt;
}

/// Emulates the calls that read clocks, random numbers or properties of the machine, and returns
/// the result. Returns nullopt for all other calls.
std::optional<std::int64_t> emulate_query(TracedThread& thread, Time now) {
  TracedNode& node = thread.node;
  const pid_t tid = thread.tid;
  switch (thread.call()) {
    case SYS_clock_gettime:
      write_time(tid, thread.arg(1), now + node.clock_offset(thread.arg(0)));
      return 0;
    case SYS_gettimeofday:
      write_time(tid, thread.arg(0), now + node.clock_offset(CLOCK_REALTIME), 1us);
      return 0;
    case SYS_time: {
      const std::int64_t seconds = (now + node.clock_offset(CLOCK_REALTIME)) / 1s;
      if (thread.arg(0) != 0) write_memory(tid, thread.arg(0), bytes_of(seconds));
      return seconds;
    }
    case SYS_getrusage:  // real CPU usage differs from run to run
      write_memory(tid, thread.arg(1), std::string(sizeof(rusage), '\0'));
      return 0;
    case SYS_getrandom: {
      std::string bytes(std::min<std::size_t>(thread.arg(1), 1 << 20), '\0');
      for (char& byte : bytes) byte = static_cast<char>(node.random().next() >> 32);
      write_memory(tid, thread.arg(0), bytes);
      return std::ssize(bytes);
    }
    case SYS_sched_getaffinity: {  // Go and Java start one thread per processor
      const std::uint64_t two_processors = 3;
      write_memory(tid, thread.arg(2), bytes_of(two_processors));
      return std::int64_t{sizeof two_processors};
    }
    default:
      return std::nullopt;
  }
}

/// A node's timerfd is really a pipe with this name, followed by the id of its clock. eddy could
/// reach a real one only with pidfd_getfd(2), which Docker forbids.
const std::string timer_pipe = "eddy-timer-";

/// Returns the clock of a timerfd, or nullopt if the process has closed it.
std::optional<std::uint64_t> clock_of_timer(SyscallEmulator::AlarmId id) {
  const std::string name = fs::path(file_of(id.first, id.second)).filename();
  if (!name.starts_with(timer_pipe)) return std::nullopt;
  return std::strtoull(&name[timer_pipe.size()], nullptr, 10);
}

/// Counts one more expiration of a timerfd, or else clears the unread ones.
void update_timer(SyscallEmulator::AlarmId id, bool has_expired) {
  const int pipe = open(fd_path(id.first, id.second).c_str(), O_RDWR | O_NONBLOCK | O_CLOEXEC);
  std::uint64_t unread = 0;
  const std::uint64_t count = read(pipe, &unread, sizeof unread) > 0 ? unread + 1 : 1;
  if (has_expired && write(pipe, &count, sizeof count) < 0) throw_errno("firing a node's timer");
  close(pipe);
}

/// Returns the descriptor of the file that the thread's call may change, if any.
std::optional<std::uint64_t> changed_fd(const TracedThread& thread) {
  if (thread.call() == SYS_mmap) return thread.arg(4);
  if (thread.call() == SYS_splice || thread.call() == SYS_copy_file_range) return thread.arg(2);
  if (thread.is_writing() || contains(file_changing_calls, thread.call())) return thread.arg(0);
  return std::nullopt;
}

/// Called when a call returns that may have changed a file in the node's directory.
void record_change(const TracedThread& thread, Disk& disk) {
  const std::uint64_t call = thread.call();
  const std::uint64_t fd = changed_fd(thread).value_or(0);
  const std::string file = fd_path(thread.tid, fd);
  if (call == SYS_ftruncate) return disk.record_truncation();
  if (call == SYS_mmap) return disk.record_write(file);

  const ProcFile info(thread.tid, "fdinfo/" + std::to_string(fd));
  auto end = static_cast<off_t>(info.number("pos", 10));
  std::uint64_t flags = info.number("flags", 8);
  if (call == SYS_pwritev2 && thread.arg(5) & (RWF_DSYNC | RWF_SYNC)) flags |= O_DSYNC;
  if (call == SYS_pwritev2 && thread.arg(5) & RWF_APPEND) flags |= O_APPEND;
  const bool has_offset = call == SYS_pwrite64 || call == SYS_pwritev || call == SYS_pwritev2;
  const auto count = static_cast<off_t>(get_registers(thread.tid).result());
  if (const auto offset = static_cast<off_t>(thread.arg(3)); has_offset && offset >= 0)
    end = offset + count;
  if (flags & O_APPEND) end = static_cast<off_t>(std::filesystem::file_size(file));
  std::optional<Disk::Range> range;
  if (has_offset || thread.is_writing()) range = {end - count, end};
  if (count < 0) return;
  disk.record_write(file, range);
  if (flags & O_DSYNC) disk.sync(file, range);
}

/// msync() with MS_SYNC: syncs the parts of files that have shared mappings at these addresses.
void sync_mappings(const TracedThread& thread, Disk& disk, std::uint64_t from, std::uint64_t size) {
  const auto page_bytes = static_cast<std::uint64_t>(getpagesize());
  if (from % page_bytes != 0) return;  // EINVAL
  const std::uint64_t to = from + (size + page_bytes - 1) / page_bytes * page_bytes;
  std::ifstream maps(proc_path(thread.tid, "maps"));
  for (Mapping mapping; maps >> mapping;) {
    const auto& [begin, end, offset, permissions, file] = mapping;
    if (!permissions.ends_with('s') || end <= from || begin >= to) continue;
    if (!file.ends_with(" (deleted)"))
      disk.sync(file, Disk::Range(offset + std::max(from, begin) - begin,
                                  offset + std::min(to, end) - begin));
    else if (file.starts_with(thread.node.working_directory))  // it may have another name
      disk.sync_all();
  }
}

/// Whether the thread's call is a sync that fails, because its descriptor is not open for I/O.
bool syncs_bad_descriptor(const TracedThread& thread) {
  const std::uint64_t call = thread.call();
  if (call != SYS_fsync && call != SYS_fdatasync && call != SYS_syncfs) return false;
  return ProcFile(thread.tid, "fdinfo/" + std::to_string(thread.arg(0)))
             .number("flags", 8, O_PATH) &
         O_PATH;
}

/// Whether the descriptor is on the file system of the node's directory.
bool is_on_disk(const TracedThread& thread, std::uint64_t fd) {
  struct stat file = {}, disk = {};
  stat(fd_path(thread.tid, fd).c_str(), &file);
  stat(proc_path(thread.tid, "root" + thread.node.working_directory).c_str(), &disk);
  return file.st_dev == disk.st_dev;
}

/// Records the effect of the thread's system call, which has returned, on its node's disk.
void update_disk(const TracedThread& thread, bool changes_file) {
  thread.node.use_disk([&](Disk& disk) {
    const std::uint64_t call = thread.call();
    if (changes_file) record_change(thread, disk);
    if (call == SYS_fsync || call == SYS_fdatasync) {
      const std::string file = fd_path(thread.tid, thread.arg(0));
      disk.sync(file);
      if (std::filesystem::is_directory(file)) thread.node.on_directory_synced();
    } else if (call == SYS_sync || (call == SYS_syncfs && is_on_disk(thread, thread.arg(0)))) {
      disk.sync_all();
      thread.node.on_directory_synced();
    } else if (call == SYS_msync && thread.arg(2) & MS_SYNC) {
      sync_mappings(thread, disk, thread.arg(0), thread.arg(1));
    } else if (call == SYS_open || call == SYS_openat || contains(truncating_calls, call)) {
      disk.record_truncation();
    }
  });
}

/// Calls on other files take no time, because their number depends on the machine
/// (/proc/self/mountinfo) and on earlier runs (Python's __pycache__). Returns true.
bool run_free_call(TracedThread& thread) {
  // A close must not even affect the clock: Python lists a directory again whenever it changes.
  const Time delay = thread.pacing.count_free_call(/*ends_spin=*/thread.call() != SYS_close);
  delay == Time(0) ? thread.keep_running() : thread.make_ready(delay);
  return true;
}

}  // namespace

void SyscallEmulator::begin_call(TracedThread& thread) {
  TracedNode& node = thread.node;
  if (begin_file_call(thread)) return;
  const Time now = node.advance_clock();
  if (const auto result = emulate_query(thread, now)) return thread.complete_call(*result);
  if (contains(syncing_calls, thread.call()))
    return thread.park(add_jitter(node, now + node.random().between(Time(0), max_sync_delay)));

  switch (thread.call()) {
    case SYS_sched_yield:
    case clock_call:
      thread.pacing.count_as_spin();
      return thread.complete_call(0);
    case SYS_getpid:                     // Ruby makes no other call while it busy-waits for a mutex
      thread.pacing.count_as_spin(250);  // capped, because other programs call it during real work
      return thread.make_ready();
    case SYS_fcntl:
      if (thread.arg(1) == F_SETLKW || thread.arg(1) == F_OFD_SETLKW) break;
      [[fallthrough]];
    case SYS_ioctl:
      if (thread.arg(0) == STDIN_FILENO) node.on_input_replaced(thread.pid);
      return thread.make_ready();
    case SYS_close:
    case SYS_dup2:
    case SYS_dup3:  // closing a socket, a pipe or a locked file may wake another thread
      if (thread.arg(thread.call() == SYS_close ? 0 : 1) == STDIN_FILENO)
        node.on_input_replaced(thread.pid);
      break;
    case SYS_setsockopt:
      if (thread.arg(1) != SOL_SOCKET) return thread.make_ready();
      socket_timeouts_[{file_of(thread.tid, thread.arg(0)), thread.arg(2)}] =
          read_time(thread.tid, thread.arg(3), 1us);
      return thread.complete_call(0);
    case SYS_readv:
      node.fill_random_pipe();
      break;
    case SYS_read:
      if (thread.arg(0) > STDERR_FILENO) node.fill_random_pipe();
      if (thread.arg(0) != STDIN_FILENO || node.has_other_input(thread.pid)) break;
      return node.has_read_all() ? thread.park(Time::max()) : thread.make_ready();
    case SYS_write:
    case SYS_writev:
      calls_[thread.tid].delay_after = draw_delay_after_write(thread);
      if (thread.arg(0) > STDERR_FILENO) break;
      thread.pacing.count_print();
      if (calls_[thread.tid].delay_after > Time(0)) break;
      if (thread.call() == SYS_writev || thread.arg(2) > PIPE_BUF) break;
      if (node.unread_bytes(static_cast<int>(thread.arg(0))) > safe_pipe_bytes) break;
      return thread.make_ready();  // a short print needs no second stop when it returns
    case SYS_timer_settime:
      if (read_time(thread.tid, thread.arg(2) + sizeof(timespec)) > Time(0))
        node.add_note(NoteKind::nondeterminism,
                      "uses timer_create(2), whose timers run in real time");
      break;
    case SYS_timerfd_create:
      thread.open_instead(node.make_pipe_file(timer_pipe + std::to_string(thread.arg(0))),
                          O_RDWR | (thread.arg(1) & (TFD_NONBLOCK | TFD_CLOEXEC)));
      calls_[thread.tid].is_rewritten = true;
      break;
    case SYS_timerfd_gettime:
      report_alarm({thread.pid, static_cast<int>(thread.arg(0))}, now, thread.tid, thread.arg(1),
                   Time(1));
      return thread.complete_call(0);
    case SYS_setitimer:
      if (thread.arg(0) != ITIMER_REAL) break;
      [[fallthrough]];
    case SYS_timerfd_settime:
    case SYS_alarm:
      return thread.complete_call(set_alarm(thread, now));
    case SYS_nanosleep:
    case SYS_clock_nanosleep: {
      const Time end = sleep_deadline(thread, now);
      return thread.park(thread.pacing.stretch_sleep(now, end, add_jitter(node, end)));
    }
    case SYS_futex:
      return begin_futex(thread, now);
    default:
      break;
  }
  pass_to_kernel(thread, now);
}

/// If the thread has entered a call on a regular file, lets it proceed and returns true.
bool SyscallEmulator::begin_file_call(TracedThread& thread) {
  TracedNode& node = thread.node;
  const std::uint64_t call = thread.call();
  if (call == SYS_close && thread.arg(0) != STDIN_FILENO) {
    // Closing a file outside the node's directory wakes nobody, and is free like reading it.
    const std::string file = file_of(thread.tid, thread.arg(0));
    if (file.starts_with(node.working_directory) || !(file.empty() || file.starts_with('/')))
      return false;
    return run_free_call(thread);
  }
  const std::optional<std::uint64_t> changed = changed_fd(thread);
  if (!changed && call != SYS_read) return false;
  const std::uint64_t fd = changed.value_or(thread.arg(0));
  const bool may_be_file = fd > STDERR_FILENO || (changed && node.has_disk());
  std::error_code closed;
  const bool is_file =
      may_be_file && std::filesystem::is_regular_file(fd_path(thread.tid, fd), closed);
  const std::string file = is_file ? file_of(thread.tid, fd) : "";
  const bool is_inside = file.starts_with(node.working_directory);
  if (is_inside && changed && node.has_disk()) {
    calls_[thread.tid].changes_file = true;
    thread.resume(Until::end_of_syscall);
    return true;
  }
  const bool is_outside = !is_inside && !file.empty();
  if (!is_outside && (call == SYS_read || call == SYS_write || call == SYS_writev)) return false;
  if (file == "/proc/sys/kernel/random/uuid")
    node.add_note(NoteKind::nondeterminism, "reads " + file);
  const bool is_harmless = file.ends_with(" (deleted)") || file.starts_with("/proc/") ||
                           contains(file, "/__pycache__/") ||
                           (call == SYS_mmap && !(thread.arg(2) & PROT_WRITE));
  if (is_outside && changed && !is_harmless)
    node.add_note(NoteKind::outside_file,
                  "wrote to " + escape_controls(file) + ", outside its directory: " +
                      (node.has_disk() ? "power failures do not affect that file, and " : "") +
                      "other nodes and seeds see the same file");
  return run_free_call(thread);
}

/// Lets the kernel run the call. The kernel would measure a timeout in real time, so this removes
/// it, and the tracer interrupts the call at its virtual deadline.
void SyscallEmulator::pass_to_kernel(TracedThread& thread, Time now) {
  PendingCall& call = calls_[thread.tid];
  std::optional<CallTimeout> timeout = timeout_of(thread, now);
  const bool sends = contains(sending_calls, thread.call());
  if (!socket_timeouts_.empty() && (sends || contains(receiving_calls, thread.call()))) {
    const auto limit = socket_timeouts_.find(
        {file_of(thread.tid, thread.arg(0)), sends ? SO_SNDTIMEO : SO_RCVTIMEO});
    if (limit != socket_timeouts_.end() && limit->second > Time(0))
      timeout = CallTimeout{now + limit->second, 0, thread.arg(0)};  // no argument changes
  }
  if (timeout && timeout->end <= now) {
    thread.pacing.count_as_spin();
  } else if (timeout && (timeout->end < Time::max() || thread.call() != SYS_futex)) {
    // This includes infinite waits: even ignored signals interrupt a traced thread, and
    // end_call() must then restart the call.
    call.is_rewritten = true;
    const Time deadline = std::min(add_jitter(thread.node, timeout->end), call.restart_deadline);
    thread.replace_timeout(timeout->argument, timeout->infinite, deadline);
  }
  call.restart_deadline = Time::max();
  thread.resume(Until::end_of_syscall);
}

void SyscallEmulator::end_call(TracedThread& thread) {
  PendingCall& call = calls_[thread.tid];
  if (call.is_rewritten) {
    auto result = static_cast<std::int64_t>(get_registers(thread.tid).result());
    const bool interrupted =
        result == -EINTR || (first_restart_code <= result && result <= last_restart_code);
    if (interrupted && call.has_timed_out) {
      result = thread.call() == SYS_futex ? -ETIMEDOUT : -EAGAIN;
      if (contains(polling_calls, thread.call())) result = 0;
      if (thread.call() == SYS_select || thread.call() == SYS_pselect6) {
        const std::string empty_set((thread.arg(0) + 63) / 64 * 8, '\0');
        for (const std::uint64_t set : {thread.arg(1), thread.arg(2), thread.arg(3)})
          if (set != 0) write_memory(thread.tid, set, empty_set);
      }
    } else if (interrupted) {
      result = restart_unless_handled;
      call.restart_deadline = thread.deadline();
    }
    thread.set_result(result);
  }
  if (thread.call() == SYS_timerfd_create)  // the descriptor may be reused
    alarms_.erase({thread.pid, static_cast<int>(get_registers(thread.tid).result())});
  update_disk(thread, call.changes_file);
  const Time delay = call.delay_after;
  call = {.restart_deadline = call.restart_deadline};
  if (contains(signalling_calls, thread.call())) {
    thread.node.mark_killed_threads();
    interrupt_parked(thread.node);
  }
  thread.make_ready(delay);
}

void SyscallEmulator::time_out(TracedThread& thread) {
  if (thread.state() == ThreadState::blocked) {
    calls_[thread.tid].has_timed_out = true;
    return;
  }
  if (syncs_bad_descriptor(thread)) return thread.complete_call(-EBADF);
  update_disk(thread, /*changes_file=*/false);  // a sync takes effect when it returns
  thread.complete_call(thread.call() == SYS_futex ? -ETIMEDOUT : 0);
}

void SyscallEmulator::on_process_exit(TracedNode& node, pid_t pid) {
  std::erase_if(alarms_, [&](const auto& entry) { return entry.first.first == pid; });
  interrupt_parked(node);  // by SIGCHLD
}

/// Ends the waits of parked threads that have received a signal.
void SyscallEmulator::interrupt_parked(TracedNode& node) {
  std::set<pid_t> interrupted;  // a signal to a process interrupts only one of its threads
  for (const auto& thread : node.threads()) {
    if (thread->state() != ThreadState::parked || contains(syncing_calls, thread->call())) continue;
    const ProcFile status(thread->tid, "status");
    const auto shared = interrupted.contains(thread->pid) ? 0 : status.number("ShdPnd", 16);
    if (((status.number("SigPnd", 16) | shared) & effective_signals(status)) == 0) continue;
    interrupted.insert(thread->pid);
    if (thread->call() == SYS_read) {
      thread->resume(Until::end_of_syscall);
      continue;
    }
    const Time left = thread->deadline() - node.advance_clock();
    if (thread->call() == SYS_nanosleep) write_time(thread->tid, thread->arg(1), left);
    if (thread->call() == SYS_clock_nanosleep && !(thread->arg(1) & TIMER_ABSTIME))
      write_time(thread->tid, thread->arg(3), left);
    thread->complete_call(-EINTR);
  }
}

/// Returns when a wait with this deadline really ends.
Time SyscallEmulator::add_jitter(TracedNode& node, Time end) const {
  return add_clamped(end,
                     lateness_.draw(node.random()) + node.random().between(Time(0), timer_slack));
}

/// Writes the timer's interval and the time that it has left to `address`, unless that is 0.
/// Returns the latter.
Time SyscallEmulator::report_alarm(AlarmId id, Time now, pid_t tid, std::uint64_t address,
                                   Time unit) const {
  const bool is_set = alarms_.contains(id);
  const Time left = is_set ? std::max(alarms_.at(id).deadline - now, Time(1)) : Time(0);
  write_time(tid, address, is_set ? alarms_.at(id).interval : Time(0), unit);
  if (address != 0) write_time(tid, address + 16, left, unit);
  return left;
}

/// Performs timerfd_settime, setitimer or alarm, and returns the result.
std::int64_t SyscallEmulator::set_alarm(const TracedThread& thread, Time now) {
  const bool is_file = thread.call() == SYS_timerfd_settime;
  const bool is_alarm = thread.call() == SYS_alarm;
  const Time unit = is_file ? Time(1) : Time(1us);
  const std::uint64_t setting = thread.arg(is_file ? 2 : 1);  // the interval, then the first time
  const std::uint64_t old_setting = is_file ? thread.arg(3) : is_alarm ? 0 : thread.arg(2);
  const Time first = is_alarm ? static_cast<std::int64_t>(thread.arg(0)) * 1s
                              : read_time(thread.tid, setting + 16, unit);
  const Time interval = is_alarm ? Time(0) : read_time(thread.tid, setting, unit);

  const AlarmId id = {thread.pid, is_file ? static_cast<int>(thread.arg(0)) : -1};
  const Time left = report_alarm(id, now, thread.tid, old_setting, unit);
  alarms_.erase(id);
  Time deadline = add_clamped(now, first);
  if (is_file) {
    const std::optional<std::uint64_t> clock = clock_of_timer(id);
    if (!clock) return -EINVAL;
    update_timer(id, /*has_expired=*/false);
    if (thread.arg(1) & TFD_TIMER_ABSTIME && first < Time::max())
      deadline = first - thread.node.clock_offset(*clock);
  }
  if (first > Time(0)) alarms_[id] = {&thread.node, deadline, interval};
  return is_alarm ? (left + 1s - Time(1)) / 1s : 0;
}

void SyscallEmulator::fire_alarm(AlarmId id) {
  Alarm& alarm = alarms_.at(id);
  TracedNode& node = *alarm.node;
  node.wake_soon();
  const bool is_signal = id.second < 0;
  if (is_signal) kill(id.first, SIGALRM);
  alarm.deadline = add_clamped(alarm.deadline, alarm.interval);
  const bool was_closed = !is_signal && !clock_of_timer(id);
  if (!is_signal && !was_closed) update_timer(id, /*has_expired=*/true);
  if (was_closed || alarm.interval <= Time(0)) alarms_.erase(id);
  if (is_signal) interrupt_parked(node);
}

/// Emulates futex(2) within one process, as the kernel would not report which threads it woke.
void SyscallEmulator::begin_futex(TracedThread& thread, Time now) {
  const auto operation = thread.arg(1) & FUTEX_CMD_MASK;
  const Time end = futex_deadline(thread, now);
  const bool inherits_priority =
      operation == FUTEX_LOCK_PI || operation == FUTEX_LOCK_PI2 || operation == FUTEX_UNLOCK_PI;
  if (inherits_priority || !(thread.arg(1) & FUTEX_PRIVATE_FLAG))
    return end <= now ? thread.complete_call(-ETIMEDOUT) : pass_to_kernel(thread, now);
  const std::uint64_t address = thread.arg(0);
  const bool waits = operation == FUTEX_WAIT || operation == FUTEX_WAIT_BITSET;
  const bool requeues = operation == FUTEX_REQUEUE || operation == FUTEX_CMP_REQUEUE;
  const bool has_bits = operation == FUTEX_WAIT_BITSET || operation == FUTEX_WAKE_BITSET;
  const auto bits = has_bits ? static_cast<std::uint32_t>(thread.arg(5)) : ~0U;
  if (operation == FUTEX_WAKE_OP) return thread.complete_call(-ENOSYS);
  if (waits || operation == FUTEX_CMP_REQUEUE) {
    std::uint32_t value = 0;
    if (!read_memory(thread.tid, address, &value, sizeof value))
      return thread.complete_call(-EFAULT);
    if (value != static_cast<std::uint32_t>(thread.arg(waits ? 2 : 5)))
      return thread.complete_call(-EAGAIN);
  }
  if (waits) {
    if (end <= now) return thread.complete_call(-ETIMEDOUT);
    calls_[thread.tid].futex_address = address;
    calls_[thread.tid].futex_bits = bits;
    return thread.park(add_jitter(thread.node, end));
  }
  std::map<std::uint64_t, TracedThread*> waiters;  // in order of arrival
  for (const auto& other : thread.node.threads())
    if (other->state() == ThreadState::parked && other->call() == SYS_futex)
      waiters[other->arrival()] = other.get();
  const auto to_wake = std::int64_t{static_cast<int>(thread.arg(2))};
  const auto to_move = requeues ? static_cast<std::int64_t>(static_cast<int>(thread.arg(3))) : 0;
  std::int64_t count = 0;
  for (const auto& [arrival, waiter] : waiters) {
    PendingCall& call = calls_[waiter->tid];
    if (waiter->pid != thread.pid || call.futex_address != address || !(call.futex_bits & bits))
      continue;
    if (count >= to_wake + to_move) break;
    if (count < to_wake)  // without a delay, it would often block on a lock that this thread holds
      waiter->complete_call(0, thread.node.random().between(Time(0), max_wake_delay));
    else
      call.futex_address = thread.arg(4);
    ++count;
  }
  thread.complete_call(count);
}

}  // namespace eddy::traced

#include "tests/eddy/cluster/traced/syscalls.hpp"

#include <limits.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/time.h>

#include "tests/eddy/cluster/traced/file_calls.hpp"

namespace eddy {
namespace {

const Syscalls signalling_calls = {SYS_kill,   SYS_rt_sigqueueinfo,
                                   SYS_tkill,  SYS_rt_tgsigqueueinfo,
                                   SYS_tgkill, SYS_pidfd_send_signal};
// These wait for a socket, which may have a timeout.
const Syscalls sending_calls = {SYS_write, SYS_writev, SYS_sendto, SYS_sendmsg, SYS_connect};
const Syscalls receiving_calls = {SYS_read,    SYS_readv,  SYS_recvfrom,
                                  SYS_recvmsg, SYS_accept, SYS_accept4};
// These wait for files, and return 0 after their timeout.
const Syscalls polling_calls = {SYS_poll,       SYS_ppoll,       SYS_select,      SYS_pselect6,
                                SYS_epoll_wait, SYS_epoll_pwait, SYS_epoll_pwait2};
const Syscalls other_stopping_calls = {
    // clocks, random numbers, and the number of processors
    SYS_clock_gettime, SYS_gettimeofday, SYS_time, SYS_getrusage, SYS_getrandom,
    SYS_sched_getaffinity,
    // waits and timers
    SYS_nanosleep, SYS_clock_nanosleep, SYS_futex, SYS_rt_sigtimedwait, SYS_sched_yield, SYS_getpid,
    clock_call, SYS_timerfd_create, SYS_timerfd_settime, SYS_setitimer, SYS_alarm,
    SYS_timer_settime,
    // may block, or wake another thread
    SYS_wait4, SYS_waitid, SYS_flock, SYS_pause, SYS_rt_sigsuspend, SYS_exit_group};

// Kernel-internal results of a call that a signal has interrupted (linux/errno.h).
constexpr std::int64_t first_restart_code = -516;      // ERESTART_RESTARTBLOCK
constexpr std::int64_t restart_unless_handled = -514;  // ERESTARTNOHAND
constexpr std::int64_t last_restart_code = -512;       // ERESTARTSYS

constexpr Time max_sync_delay = 5ms;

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

Time sleep_deadline(const TracedThread& thread, Registers& r, Time now) {
  if (thread.syscall == SYS_nanosleep) return relative_deadline(thread, r[0], now);
  if (r[1] & TIMER_ABSTIME) return absolute_deadline(thread, r[2], r[0]);
  return relative_deadline(thread, r[2], now);
}

bool inherits_priority(std::uint64_t operation) {
  return operation == FUTEX_LOCK_PI || operation == FUTEX_LOCK_PI2 || operation == FUTEX_UNLOCK_PI;
}

Time futex_deadline(const TracedThread& thread, Registers& r, Time now) {
  const auto operation = r[1] & FUTEX_CMD_MASK;
  if (r[3] == 0) return Time::max();
  if (operation == FUTEX_WAIT) return relative_deadline(thread, r[3], now);
  if (operation != FUTEX_WAIT_BITSET && operation != FUTEX_LOCK_PI && operation != FUTEX_LOCK_PI2)
    return Time::max();
  const bool is_wall = r[1] & FUTEX_CLOCK_REALTIME || operation == FUTEX_LOCK_PI;
  return absolute_deadline(thread, r[3], is_wall ? CLOCK_REALTIME : CLOCK_MONOTONIC);
}

struct CallTimeout {
  Time end;                    ///< Time::max() if the call waits forever
  int argument;                ///< index of the argument that holds the timeout
  std::uint64_t infinite = 0;  ///< the value of that argument that means no timeout
};

/// Returns nullopt if the thread's system call has no timeout argument.
std::optional<CallTimeout> timeout_of(const TracedThread& thread, Registers& r, Time now) {
  const auto in_milliseconds = [&](int argument) {
    const auto ms = static_cast<int>(r[argument]);
    return CallTimeout{ms < 0 ? Time::max() : now + ms * 1ms, argument, ~0ULL};
  };
  const auto in_memory = [&](int argument, Time unit = Time(1)) {
    const std::uint64_t address = r[argument];
    return CallTimeout{address == 0 ? Time::max() : relative_deadline(thread, address, now, unit),
                       argument};
  };
  const std::uint64_t call = thread.syscall;
  if (call == SYS_poll) return in_milliseconds(2);
  if (call == SYS_epoll_wait || call == SYS_epoll_pwait) return in_milliseconds(3);
  if (call == SYS_ppoll || call == SYS_rt_sigtimedwait) return in_memory(2);
  if (call == SYS_epoll_pwait2) return in_memory(3);
  if (call == SYS_select) return in_memory(4, 1us);
  if (call == SYS_pselect6) return in_memory(4);
  if (call == SYS_futex) return CallTimeout{futex_deadline(thread, r, now), 3};
  return std::nullopt;
}

/// Emulates the calls that read clocks, random numbers or properties of the machine, and returns
/// the result. Returns nullopt for all other calls.
std::optional<std::int64_t> emulate_query(TracedThread& thread, Registers& r, Time now) {
  TracedNode& node = thread.node;
  const pid_t tid = thread.tid;
  switch (thread.syscall) {
    case SYS_clock_gettime:
      write_time(tid, r[1], now + node.clock_offset(r[0]));
      return 0;
    case SYS_gettimeofday:
      write_time(tid, r[0], now + node.clock_offset(CLOCK_REALTIME), 1us);
      return 0;
    case SYS_time: {
      const std::int64_t seconds = (now + node.clock_offset(CLOCK_REALTIME)) / 1s;
      if (r[0] != 0) write_memory(tid, r[0], &seconds, sizeof seconds);
      return seconds;
    }
    case SYS_getrusage: {  // real CPU usage differs from run to run
      const rusage none = {};
      write_memory(tid, r[1], &none, sizeof none);
      return 0;
    }
    case SYS_getrandom: {
      std::string bytes(std::min<std::size_t>(r[1], 1 << 20), '\0');
      for (char& byte : bytes) byte = static_cast<char>(node.random.next() >> 32);
      write_memory(tid, r[0], bytes.data(), bytes.size());
      return std::ssize(bytes);
    }
    case SYS_sched_getaffinity: {  // Go and Java start one thread per processor
      const std::uint64_t two_processors = 3;
      write_memory(tid, r[2], &two_processors, sizeof two_processors);
      return std::int64_t{sizeof two_processors};
    }
    default:
      return std::nullopt;
  }
}

}  // namespace

void install_syscall_filter(bool has_disk) {
  std::vector<sock_filter> filter;
  const auto add = [&](int code, std::size_t value, int if_true = 0, int if_false = 0) {
    filter.push_back({static_cast<std::uint16_t>(code), static_cast<std::uint8_t>(if_true),
                      static_cast<std::uint8_t>(if_false), static_cast<std::uint32_t>(value)});
  };
  const auto load = [&](std::size_t offset) { add(BPF_LD | BPF_W | BPF_ABS, offset); };
  const auto end = [&](std::uint32_t action) { add(BPF_RET | BPF_K, action); };
  const auto end_if_call = [&](std::uint64_t number, std::uint32_t action) {
    add(BPF_JMP | BPF_JEQ | BPF_K, number, 0, 1);
    end(action);
  };
  const auto end_if_argument = [&](long call, std::size_t index, int test, std::size_t value,
                                   std::uint32_t action) {
    add(BPF_JMP | BPF_JEQ | BPF_K, static_cast<std::size_t>(call), 0, 4);
    load(offsetof(seccomp_data, args) + 8 * index);
    add(BPF_JMP | test | BPF_K, value, 0, 1);
    end(action);
    load(offsetof(seccomp_data, nr));
  };
  load(offsetof(seccomp_data, nr));
  // A poll for events that does not wait needs no stop.
  for (const long call : {SYS_epoll_wait, SYS_epoll_pwait})
    end_if_argument(call, 3, BPF_JEQ, 0, SECCOMP_RET_ALLOW);
  for (const Syscalls& calls : {other_stopping_calls, polling_calls, receiving_calls, sending_calls,
                                signalling_calls, file_changing_calls})
    for (const auto call : calls) end_if_call(call, SECCOMP_RET_TRACE);
  // These may make standard input another file, or change whether reading it waits.
  end_if_argument(SYS_close, 0, BPF_JEQ, STDIN_FILENO, SECCOMP_RET_TRACE);
  end_if_argument(SYS_dup2, 1, BPF_JEQ, STDIN_FILENO, SECCOMP_RET_TRACE);
  end_if_argument(SYS_dup3, 1, BPF_JEQ, STDIN_FILENO, SECCOMP_RET_TRACE);
  end_if_argument(SYS_fcntl, 1, BPF_JEQ, F_SETFL, SECCOMP_RET_TRACE);
  end_if_argument(SYS_ioctl, 1, BPF_JEQ, FIONBIO, SECCOMP_RET_TRACE);
  // These wait for a lock, or limit later waits.
  end_if_argument(SYS_fcntl, 1, BPF_JEQ, F_SETLKW, SECCOMP_RET_TRACE);
  end_if_argument(SYS_fcntl, 1, BPF_JEQ, F_OFD_SETLKW, SECCOMP_RET_TRACE);
  end_if_argument(SYS_setsockopt, 2, BPF_JEQ, SO_RCVTIMEO, SECCOMP_RET_TRACE);
  end_if_argument(SYS_setsockopt, 2, BPF_JEQ, SO_SNDTIMEO, SECCOMP_RET_TRACE);
  for (const auto call : syncing_calls)  // without a disk they succeed, without any effect
    end_if_call(call, has_disk ? SECCOMP_RET_TRACE : SECCOMP_RET_ERRNO);
  end_if_argument(SYS_mmap, 3, BPF_JSET, MAP_SHARED, SECCOMP_RET_TRACE);
  if (has_disk) {
    for (const auto call : truncating_calls) end_if_call(call, SECCOMP_RET_TRACE);
    end_if_argument(SYS_open, 1, BPF_JSET, O_TRUNC, SECCOMP_RET_TRACE);
    end_if_argument(SYS_openat, 2, BPF_JSET, O_TRUNC, SECCOMP_RET_TRACE);
    end_if_call(SYS_io_setup, SECCOMP_RET_ERRNO | ENOSYS);  // the disk would miss its writes
  }
  end_if_call(SYS_sched_setaffinity, SECCOMP_RET_ERRNO);  // it succeeds, without any effect
  end_if_call(SYS_io_uring_setup, SECCOMP_RET_ERRNO | ENOSYS);
  end(SECCOMP_RET_ALLOW);
  const sock_fprog program = {static_cast<unsigned short>(filter.size()), filter.data()};
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 ||
      prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) != 0)
    throw_errno("seccomp");
}

void SyscallEmulator::begin_call(TracedThread& thread) {
  TracedNode& node = thread.node;
  Registers& r = thread.registers;
  thread.enter_syscall();
  if (begin_file_call(thread)) return;
  const Time now = node.advance_clock();
  const std::int64_t next_poll = thread.spin_count + 1;
  thread.spin_count = 0;
  if (const auto result = emulate_query(thread, r, now)) return thread.complete_call(*result);
  if (contains(syncing_calls, thread.syscall))
    return park(thread, now + node.random.between(Time(0), max_sync_delay));

  switch (thread.syscall) {
    case SYS_sched_yield:
    case clock_call:
      thread.spin_count = next_poll;
      return thread.complete_call(0);
    case SYS_exit_group:  // see Tracer::run_to_exit()
      return;
    case SYS_getpid:  // Ruby makes no other call while it busy-waits for a mutex
      thread.spin_count = std::min<std::int64_t>(next_poll, 250);  // others call it as they work
      return thread.make_ready();
    case SYS_fcntl:
      if (r[1] == F_SETLKW || r[1] == F_OFD_SETLKW) break;
      [[fallthrough]];
    case SYS_ioctl:
      if (r[0] != STDIN_FILENO) return thread.make_ready();
      [[fallthrough]];
    case SYS_close:
    case SYS_dup2:
    case SYS_dup3:
      if (node.has_program) node.other_inputs.insert(thread.pid);
      return thread.make_ready();
    case SYS_setsockopt:
      if (r[1] != SOL_SOCKET) return thread.make_ready();
      socket_timeouts_[{file_of(thread.tid, r[0]), r[2]}] = read_time(thread.tid, r[3], 1us);
      return thread.complete_call(0);
    case SYS_readv:
      node.random_pipe.fill(node.random);
      break;
    case SYS_read:
      if (r[0] > STDERR_FILENO) node.random_pipe.fill(node.random);
      if (r[0] != STDIN_FILENO || node.other_inputs.contains(thread.pid)) break;
      return node.host.has_read_all() ? thread.set_state(ThreadState::parked) : thread.make_ready();
    case SYS_write:
    case SYS_writev:
      if (r[0] > STDERR_FILENO) break;
      ++node.prints;
      if (thread.syscall == SYS_writev || r[2] > PIPE_BUF) break;
      return thread.make_ready();  // a short print needs no second stop when it returns
    case SYS_timer_settime:
      if (read_time(thread.tid, r[2] + sizeof(timespec)) > Time(0))
        node.nondeterminism = "uses timer_create(2), whose timers run in real time";
      break;
    case SYS_setitimer:
      if (r[0] != ITIMER_REAL) break;
      [[fallthrough]];
    case SYS_timerfd_settime:
    case SYS_alarm:
      return thread.complete_call(alarms_.set(thread, now));
    case SYS_nanosleep:
    case SYS_clock_nanosleep: {
      const Time end = sleep_deadline(thread, r, now);
      park(thread, end);
      return thread.stretch_short_sleep(now, end);
    }
    case SYS_futex: {
      const Time end = futex_deadline(thread, r, now);
      if (r[1] & FUTEX_PRIVATE_FLAG && !inherits_priority(r[1] & FUTEX_CMD_MASK)) {
        const auto result = futexes_.emulate(thread, end <= now);
        return result ? thread.complete_call(*result) : park(thread, end);
      }
      if (end <= now) return thread.complete_call(-ETIMEDOUT);
      break;
    }
    default:
      break;
  }
  pass_to_kernel(thread, now, next_poll);
}

/// Lets the kernel run the call. The kernel would measure a timeout in real time, so this removes
/// it, and the tracer interrupts the call at its virtual deadline.
void SyscallEmulator::pass_to_kernel(TracedThread& thread, Time now, std::int64_t next_poll) {
  Registers r = thread.registers;  // a copy, as end_call() restores the original
  KernelWait& wait = kernel_waits_[thread.tid];
  std::optional<CallTimeout> timeout = timeout_of(thread, r, now);
  const bool sends = contains(sending_calls, thread.syscall);
  if (!socket_timeouts_.empty() && (sends || contains(receiving_calls, thread.syscall))) {
    const auto limit =
        socket_timeouts_.find({file_of(thread.tid, r[0]), sends ? SO_SNDTIMEO : SO_RCVTIMEO});
    if (limit != socket_timeouts_.end() && limit->second > Time(0))
      timeout = CallTimeout{now + limit->second, 0, r[0]};  // no argument changes
  }
  if (timeout && timeout->end <= now) {
    thread.spin_count = next_poll;
  } else if (timeout && (timeout->end < Time::max() || thread.syscall != SYS_futex)) {
    // This includes infinite waits: even ignored signals interrupt a traced thread, and
    // end_call() must then restart the call.
    wait.is_rewritten = true;
    thread.deadline = std::min(add_jitter(thread.node, timeout->end), wait.restart_deadline);
    r[timeout->argument] = timeout->infinite;
    set_registers(thread.tid, r);
  }
  wait.restart_deadline = Time::max();
  thread.resume(Until::end_of_syscall);
}

void SyscallEmulator::end_call(TracedThread& thread) {
  KernelWait& wait = kernel_waits_[thread.tid];
  if (wait.is_rewritten) {
    Registers& r = thread.registers;
    auto result = static_cast<std::int64_t>(get_registers(thread.tid).result());
    const bool interrupted =
        result == -EINTR || (first_restart_code <= result && result <= last_restart_code);
    if (interrupted && wait.has_timed_out) {
      result = thread.syscall == SYS_futex ? -ETIMEDOUT : -EAGAIN;
      if (contains(polling_calls, thread.syscall)) result = 0;
      if (thread.syscall == SYS_select || thread.syscall == SYS_pselect6) {
        const std::string empty_set((r[0] + 63) / 64 * 8, '\0');
        for (const std::uint64_t set : {r[1], r[2], r[3]})
          if (set != 0) write_memory(thread.tid, set, empty_set.data(), empty_set.size());
      }
    } else if (interrupted) {
      result = restart_unless_handled;
      wait.restart_deadline = thread.deadline;
    }
    r.result() = static_cast<std::uint64_t>(result);
    set_registers(thread.tid, r);
  }
  if (thread.syscall == SYS_timerfd_create)  // the descriptor may be reused
    alarms_.cancel({thread.pid, static_cast<int>(get_registers(thread.tid).result())});
  update_disk(thread);
  thread.deadline = Time::max();
  thread.in_vfork = wait.is_rewritten = wait.has_timed_out = false;
  if (contains(signalling_calls, thread.syscall)) {
    thread.node.mark_killed_threads();
    interrupt_parked(thread.node);
  }
  thread.make_ready();
}

void SyscallEmulator::time_out(TracedThread& thread) {
  if (thread.state() == ThreadState::blocked) {
    kernel_waits_[thread.tid].has_timed_out = true;
    return;
  }
  update_disk(thread);  // a sync takes effect when it returns
  futexes_.remove(&thread);
  thread.complete_call(thread.syscall == SYS_futex ? -ETIMEDOUT : 0);
}

void SyscallEmulator::interrupt_parked(TracedNode& node) {
  std::set<pid_t> interrupted;  // a signal to a process interrupts only one of its threads
  for (const auto& thread : node.threads) {
    if (thread->state() != ThreadState::parked || contains(syncing_calls, thread->syscall))
      continue;
    const ProcFile status(thread->tid, "status");
    const auto shared = interrupted.contains(thread->pid) ? 0 : status.number("ShdPnd", 16);
    if (((status.number("SigPnd", 16) | shared) & effective_signals(status)) == 0) continue;
    interrupted.insert(thread->pid);
    if (thread->syscall == SYS_read) {
      thread->resume(Until::end_of_syscall);
      continue;
    }
    Registers& r = thread->registers;
    const Time left = thread->deadline - node.advance_clock();
    if (thread->syscall == SYS_nanosleep) write_time(thread->tid, r[1], left);
    if (thread->syscall == SYS_clock_nanosleep && !(r[1] & TIMER_ABSTIME))
      write_time(thread->tid, r[3], left);
    futexes_.remove(thread.get());
    thread->complete_call(-EINTR);
  }
}

void SyscallEmulator::park(TracedThread& thread, Time end) {
  thread.deadline = add_jitter(thread.node, end);
  thread.set_state(ThreadState::parked);
}

/// Returns when a wait with this deadline really ends.
Time SyscallEmulator::add_jitter(TracedNode& node, Time end) const {
  return add_clamped(end, lateness_.draw(node.random) + node.random.between(Time(0), timer_slack));
}

}  // namespace eddy

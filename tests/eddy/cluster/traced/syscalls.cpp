// Emulates the system calls of traced threads that involve time, waiting or randomness.

#include <fmt/format.h>
#include <limits.h>
#include <linux/futex.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/timerfd.h>

#include <fstream>

#include "tests/eddy/cluster/traced/tracer.hpp"

namespace eddy {
namespace {

// Kernel-internal results of a call that a signal has interrupted (linux/errno.h).
constexpr std::int64_t first_restart_code = -516;      // ERESTART_RESTARTBLOCK
constexpr std::int64_t restart_unless_handled = -514;  // ERESTARTNOHAND
constexpr std::int64_t last_restart_code = -512;       // ERESTARTSYS

/// Linux ends waits up to this much late (prctl(2), PR_SET_TIMERSLACK).
constexpr Time timer_slack = 50us;

/// See Tracer::end_short_sleeps().
constexpr Time min_idle_sleep = 1ms;
constexpr Time max_idle_sleep = 10ms;

constexpr Time max_sync_delay = 5ms;

/// Reads a timespec, or a timeval if the unit is 1 us.
Time read_time(pid_t tid, std::uint64_t address, Time unit = Time(1)) {
  std::int64_t parts[2] = {};
  read_memory(tid, address, parts, sizeof parts);
  if (parts[0] >= Time::max() / 1s) return Time::max();
  return parts[0] * 1s + parts[1] * unit;
}

void write_time(pid_t tid, std::uint64_t address, Time time, Time unit = Time(1)) {
  const std::int64_t parts[2] = {time / 1s, time % 1s / unit};
  if (address != 0) write_memory(tid, address, parts, sizeof parts);
}

/// Sets the kernel's timerfd, and waits until it has expired. Returns false if the process has
/// closed the file.
bool set_timer_file(Alarms::Id id, Time time) {
  const auto process = open_process(id.first);
  const auto file = static_cast<int>(syscall(SYS_pidfd_getfd, process, id.second, 0));
  close(process);
  itimerspec setting = {{0, 0}, {0, time.count()}};
  const bool is_timer = timerfd_settime(file, 0, &setting, nullptr) == 0;
  while (is_timer && setting.it_value.tv_nsec != 0) timerfd_gettime(file, &setting);
  close(file);
  return is_timer;
}

Time add_clamped(Time a, Time b) {
  return b > Time::max() - a ? Time::max() : a + b;
}

/// Returns how far the clock `id` is ahead of the node's monotonic clock.
Time clock_offset(const TracedNode& node, std::uint64_t id) {
  const bool is_wall = id == CLOCK_REALTIME || id == CLOCK_REALTIME_COARSE || id == CLOCK_TAI;
  return Time(is_wall ? node.page->wall_offset_ns : 0);
}

/// Reads a duration from the thread's memory, and returns when it ends.
Time relative_deadline(const TracedThread& thread, std::uint64_t address, Time now,
                       Time unit = Time(1)) {
  return add_clamped(now, read_time(thread.tid, address, unit));
}

/// Reads a time on the clock `id` from the thread's memory, and converts it to monotonic time.
Time absolute_deadline(const TracedThread& thread, std::uint64_t address, std::uint64_t id) {
  const Time time = read_time(thread.tid, address);
  return time == Time::max() ? time : time - clock_offset(thread.node, id);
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
      write_time(tid, r[1], now + clock_offset(node, r[0]));
      return 0;
    case SYS_gettimeofday:
      write_time(tid, r[0], now + clock_offset(node, CLOCK_REALTIME), 1us);
      return 0;
    case SYS_time: {
      const std::int64_t seconds = (now + clock_offset(node, CLOCK_REALTIME)) / 1s;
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

/// Emulates the call, delays it, or passes it on to the kernel.
void Tracer::begin_syscall(TracedThread& thread) {
  TracedNode& node = thread.node;
  Registers r = get_registers(thread.tid);
  if (std::exchange(thread.syscall, r.call()) != SYS_nanosleep) thread.idle_sleep = Time(0);
  if (begin_file_call(thread, r)) return;
  const Time now = advance_clock(node);
  const std::int64_t next_poll = std::exchange(thread.spin_count, 0) + 1;
  if (const auto result = emulate_query(thread, r, now)) return complete_call(thread, r, *result);
  if (contains(syncing_calls, thread.syscall))
    return park(thread, r, now + node.random.between(Time(0), max_sync_delay));

  switch (thread.syscall) {
    case SYS_sched_yield:
    case clock_call:
      thread.spin_count = next_poll;
      return complete_call(thread, r, 0);
    case SYS_exit_group:
      return run_to_exit(thread);
    case SYS_getpid:  // Ruby makes no other call while it busy-waits for a mutex
      thread.spin_count = std::min<std::int64_t>(next_poll, 250);  // others call it as they work
      return make_ready(thread);
    case SYS_fcntl:
      if (r[1] == F_SETLKW || r[1] == F_OFD_SETLKW) break;
      [[fallthrough]];
    case SYS_ioctl:
      if (r[0] != STDIN_FILENO) return make_ready(thread);
      [[fallthrough]];
    case SYS_close:
    case SYS_dup2:
    case SYS_dup3:
      if (node.has_program) node.other_inputs.insert(thread.pid);
      return make_ready(thread);
    case SYS_setsockopt:
      if (r[1] != SOL_SOCKET) return make_ready(thread);
      socket_timeouts_[{file_of(thread, r[0]), r[2]}] = read_time(thread.tid, r[3], 1us);
      return complete_call(thread, r, 0);
    case SYS_readv:
      node.random_pipe.fill(node.random);
      break;
    case SYS_read:
      if (r[0] > STDERR_FILENO) node.random_pipe.fill(node.random);
      if (r[0] != STDIN_FILENO || node.other_inputs.contains(thread.pid)) break;
      return node.host.has_read_all() ? set_state(thread, ThreadState::parked) : make_ready(thread);
    case SYS_write:
    case SYS_writev:
      if (r[0] > STDERR_FILENO) break;
      ++node.prints;
      if (thread.syscall == SYS_writev || r[2] > PIPE_BUF) break;
      return make_ready(thread);  // a short print needs no second stop when it returns
    case SYS_timer_settime:
      if (read_time(thread.tid, r[2] + sizeof(timespec)) > Time(0))
        node.nondeterminism = "uses timer_create(2), whose timers run in real time";
      break;
    case SYS_setitimer:
      if (r[0] != ITIMER_REAL) break;
      [[fallthrough]];
    case SYS_timerfd_settime:
    case SYS_alarm:
      return complete_call(thread, r, alarms_.set(thread, r, now));
    case SYS_nanosleep:
    case SYS_clock_nanosleep:
      return emulate_sleep(thread, r, now);
    case SYS_futex: {
      const Time end = futex_deadline(thread, r, now);
      if (r[1] & FUTEX_PRIVATE_FLAG && !inherits_priority(r[1] & FUTEX_CMD_MASK)) {
        const auto wake_waiter = [this](TracedThread& waiter) { unpark(waiter, 0); };
        const auto result = futexes_.emulate(thread, r, end <= now, wake_waiter);
        return result ? complete_call(thread, r, *result) : park(thread, r, end);
      }
      if (end <= now) return complete_call(thread, r, -ETIMEDOUT);
      break;
    }
    default:
      break;
  }
  pass_to_kernel(thread, r, now, next_poll);
}

void Tracer::emulate_sleep(TracedThread& thread, Registers& r, Time now) {
  const bool has_clock = thread.syscall == SYS_clock_nanosleep;
  const Time end = has_clock && r[1] & TIMER_ABSTIME
                       ? absolute_deadline(thread, r[2], r[0])
                       : relative_deadline(thread, has_clock ? r[2] : r[0], now);
  park(thread, r, end);
  if (end >= now + min_idle_sleep) return;
  // Stretch a short sleep; see end_short_sleeps().
  if (end >= now + timer_slack) thread.idle_sleep = Time(0);
  thread.idle_sleep = std::clamp(4 * thread.idle_sleep, min_idle_sleep, max_idle_sleep);
  thread.short_sleep = std::exchange(thread.deadline, now + thread.idle_sleep);
}

/// Lets the kernel run the call. The kernel would measure a timeout in real time, so this removes
/// it, and on_deadline() interrupts the call at its virtual deadline.
void Tracer::pass_to_kernel(TracedThread& thread, Registers& r, Time now, std::int64_t next_poll) {
  std::optional<CallTimeout> timeout = timeout_of(thread, r, now);
  const bool sends = contains(sending_calls, thread.syscall);
  if (!socket_timeouts_.empty() && (sends || contains(receiving_calls, thread.syscall))) {
    const auto limit =
        socket_timeouts_.find({file_of(thread, r[0]), sends ? SO_SNDTIMEO : SO_RCVTIMEO});
    if (limit != socket_timeouts_.end() && limit->second > Time(0))
      timeout = CallTimeout{now + limit->second, 0, r[0]};  // no argument changes
  }
  if (timeout && timeout->end <= now) {
    thread.spin_count = next_poll;
  } else if (timeout && (timeout->end < Time::max() || thread.syscall != SYS_futex)) {
    // This includes infinite waits: even ignored signals interrupt a traced thread, and
    // end_syscall() must then restart the call.
    thread.registers = r;
    thread.rewritten = true;
    thread.deadline = std::min(add_jitter(thread.node, timeout->end), thread.interrupted_deadline);
    r[timeout->argument] = timeout->infinite;
    set_registers(thread.tid, r);
  }
  thread.interrupted_deadline = Time::max();
  start_step(thread, Until::end_of_syscall);
}

void Tracer::end_syscall(TracedThread& thread) {
  if (std::exchange(thread.rewritten, false)) {
    Registers& r = thread.registers;
    auto result = static_cast<std::int64_t>(get_registers(thread.tid).result());
    const bool interrupted =
        result == -EINTR || (first_restart_code <= result && result <= last_restart_code);
    if (interrupted && thread.timed_out) {
      result = thread.syscall == SYS_futex               ? -ETIMEDOUT
               : contains(polling_calls, thread.syscall) ? 0
                                                         : -EAGAIN;
      if (thread.syscall == SYS_select || thread.syscall == SYS_pselect6) {
        const std::string empty_set((r[0] + 63) / 64 * 8, '\0');
        for (const std::uint64_t set : {r[1], r[2], r[3]})
          if (set != 0) write_memory(thread.tid, set, empty_set.data(), empty_set.size());
      }
    } else if (interrupted) {
      result = restart_unless_handled;
      thread.interrupted_deadline = thread.deadline;
    }
    r.result() = static_cast<std::uint64_t>(result);
    set_registers(thread.tid, r);
  }
  if (thread.syscall == SYS_timerfd_create)  // the descriptor may be reused
    alarms_.cancel({thread.pid, static_cast<int>(get_registers(thread.tid).result())});
  update_disk(thread);
  thread.deadline = Time::max();
  thread.in_vfork = thread.timed_out = false;
  if (contains(signalling_calls, thread.syscall)) {
    mark_killed_threads(thread.node);
    interrupt_parked(thread.node);
  }
  make_ready(thread);
}

/// Completes the system call with this result, bypassing the kernel.
void Tracer::complete_call(TracedThread& thread, Registers& r, std::int64_t result) {
  r.skip_call(thread.tid);
  r.result() = static_cast<std::uint64_t>(result);
  set_registers(thread.tid, r);
  make_ready(thread);
}

/// Returns when a wait with this deadline really ends.
Time Tracer::add_jitter(TracedNode& node, Time end) {
  return add_clamped(end, lateness_.draw(node.random) + node.random.between(Time(0), timer_slack));
}

void Tracer::park(TracedThread& thread, const Registers& registers, Time end) {
  thread.registers = registers;
  thread.deadline = add_jitter(thread.node, end);
  set_state(thread, ThreadState::parked);
}

void Tracer::unpark(TracedThread& thread, std::int64_t result) {
  futexes_.remove(thread);
  complete_call(thread, thread.registers, result);
}

std::optional<std::int64_t> Futexes::emulate(TracedThread& thread, Registers& r, bool has_expired,
                                             const std::function<void(TracedThread&)>& wake) {
  const auto operation = r[1] & FUTEX_CMD_MASK;
  const bool waits = operation == FUTEX_WAIT || operation == FUTEX_WAIT_BITSET;
  const bool requeues = operation == FUTEX_REQUEUE || operation == FUTEX_CMP_REQUEUE;
  const bool has_bits = operation == FUTEX_WAIT_BITSET || operation == FUTEX_WAKE_BITSET;
  const auto bits = has_bits ? static_cast<std::uint32_t>(r[5]) : ~0U;
  if (operation == FUTEX_WAKE_OP) return -ENOSYS;
  if (waits || operation == FUTEX_CMP_REQUEUE) {
    std::uint32_t value = 0;
    if (!read_memory(thread.tid, r[0], &value, sizeof value)) return -EFAULT;
    if (value != static_cast<std::uint32_t>(waits ? r[2] : r[5])) return -EAGAIN;
  }
  if (waits) {
    if (has_expired) return -ETIMEDOUT;
    thread.futex = r[0];
    thread.futex_bits = bits;
    waiters_.push_back(&thread);
    return std::nullopt;
  }
  const auto to_wake = static_cast<std::int64_t>(static_cast<int>(r[2]));
  const auto to_move = requeues ? static_cast<std::int64_t>(static_cast<int>(r[3])) : 0;
  std::int64_t count = 0;
  for (TracedThread* const waiter : std::vector(waiters_)) {
    if (waiter->pid != thread.pid || waiter->futex != r[0] || !(waiter->futex_bits & bits))
      continue;
    if (count >= to_wake + to_move) break;
    if (count++ < to_wake)
      wake(*waiter);
    else
      waiter->futex = r[4];
  }
  return count;
}

/// Ends the waits of parked threads that a signal interrupts.
void Tracer::interrupt_parked(TracedNode& node) {
  std::set<pid_t> interrupted;  // a signal to a process interrupts only one of its threads
  for (const auto& thread : node.threads) {
    if (thread->state != ThreadState::parked || contains(syncing_calls, thread->syscall)) continue;
    SignalSets signals(thread->tid);
    if (interrupted.contains(thread->pid)) signals.shared = 0;
    if (signals.effective() == 0) continue;
    interrupted.insert(thread->pid);
    if (thread->syscall == SYS_read) {
      start_step(*thread, Until::end_of_syscall);
      continue;
    }
    Registers& r = thread->registers;
    const Time left = thread->deadline - advance_clock(node);
    if (thread->syscall == SYS_nanosleep) write_time(thread->tid, r[1], left);
    if (thread->syscall == SYS_clock_nanosleep && !(r[1] & TIMER_ABSTIME))
      write_time(thread->tid, r[3], left);
    unpark(*thread, -EINTR);
  }
}

void Tracer::offer_input(TracedNode& node) {
  wake_soon(node);
  end_short_sleeps(node);
  for (const auto& thread : node.threads) {  // some may poll or busy-wait for input
    thread->backoff = Time(0);
    if (thread->state == ThreadState::ready &&
        (std::exchange(thread->spin_count, 0) > 0 || thread->was_preempted))
      make_ready(*thread);
  }
  for (const auto& thread : node.threads)
    if (thread->state == ThreadState::parked && thread->syscall == SYS_read)
      return make_ready(*thread);
}

SignalSets::SignalSets(pid_t tid) {
  std::ifstream status(fmt::format("/proc/{}/status", tid));
  for (std::string line; std::getline(status, line);) {
    const auto set = [&](const char* name, std::uint64_t& signals) {
      if (line.starts_with(name)) signals = std::stoull(line.substr(8), nullptr, 16);
    };
    set("SigPnd:\t", pending);
    set("ShdPnd:\t", shared);
    set("SigBlk:\t", blocked);
    set("SigIgn:\t", ignored);
    set("SigCgt:\t", caught);
  }
}

std::uint64_t SignalSets::effective() const {
  std::uint64_t without_effect = 0;
  for (const int signal : {SIGCHLD, SIGURG, SIGWINCH, SIGCONT})
    without_effect |= 1ULL << (signal - 1);
  return (pending | shared) & ~blocked & ~ignored & (caught | ~without_effect);
}

std::int64_t Alarms::set(TracedThread& thread, Registers& r, Time now) {
  TracedNode& node = thread.node;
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
      std::uint64_t clock = CLOCK_MONOTONIC;
      std::ifstream info(fmt::format("/proc/{}/fdinfo/{}", thread.pid, id.second));
      for (std::string word; info >> word;)
        if (word == "clockid:") info >> clock;
      deadline = first - clock_offset(node, clock);
    }
  }
  if (first > Time(0)) alarms_[id] = {&node, deadline, interval};
  return is_alarm ? (left + 1s - Time(1)) / 1s : 0;
}

void Alarms::fire(Id id) {
  const bool is_signal = id.second < 0;
  if (is_signal) kill(id.first, SIGALRM);
  Alarm& alarm = alarms_.at(id);
  alarm.deadline += alarm.interval;
  const bool was_closed = !is_signal && !set_timer_file(id, Time(1));
  if (was_closed || alarm.interval <= Time(0)) cancel(id);
}

}  // namespace eddy

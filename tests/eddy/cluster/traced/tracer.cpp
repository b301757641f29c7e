#include "tests/eddy/cluster/traced/tracer.hpp"

#include <fmt/format.h>
#include <sys/time.h>

namespace eddy {
namespace {

/// The virtual time that a thread takes between two stops, and to wake up.
constexpr Time max_step_delay = 2us;
constexpr Time max_wake_delay = 10us;
/// Some system calls wake another thread without stopping the caller. The tracer notices such a
/// wake-up within this time.
constexpr Time max_unnoticed_wake = 1ms;

/// A thread that writes is occasionally preempted, as on a real machine. Otherwise races whose
/// window takes no virtual time (read a value, log it, write it back) would never occur.
constexpr std::uint64_t writes_per_preemption = 500;
constexpr Time max_preemption = 20ms;

/// A node that has printed this often without ever being idle would keep eddy busy for hours. From
/// then on, each print takes a little longer than the one before.
constexpr int max_fast_prints = 50'000;
constexpr Time print_backoff{10};

bool is_printing(const TracedThread& thread) {
  return thread.syscall == SYS_write || thread.syscall == SYS_writev;
}

/// Interrupts the tracer's waits with SIGALRM: after this time, and then at regular intervals.
void check_after(Time first) {
  const itimerval timer = {{0, check_interval / 1us}, {0, first / 1us}};
  setitimer(ITIMER_REAL, &timer, nullptr);
}

std::string read_proc_file(int fd) {
  char text[512] = {};
  const ssize_t size = pread(fd, text, sizeof text, 0);
  return {text, size > 0 ? static_cast<std::size_t>(size) : 0};
}

/// Returns the state in /proc/TID/stat: S if the thread sleeps, t if the tracer has stopped it.
char state_letter(const TracedThread& thread) {
  const std::string stat = read_proc_file(thread.stat_fd);
  const std::size_t name_end = stat.rfind(')');
  return name_end + 2 < stat.size() ? stat[name_end + 2] : 'R';
}

/// Whether the thread is blocked, or has exited and waits for the rest of its process. A running
/// thread also has state S while the kernel decides whether it must sleep; only /proc/TID/syscall
/// tells the two apart.
bool is_blocked(const TracedThread& thread) {
  if (read_proc_file(thread.syscall_fd).starts_with("running")) return false;
  const char state = state_letter(thread);
  return state == 'S' || state == 'Z' || (state == 'D' && thread.in_vfork);
}

}  // namespace

TracedNode::TracedNode(ProcessHost& its_host, Random seed)
    : host(its_host),
      random(seed),
      page_id(shmget(IPC_PRIVATE, sizeof(ClockPage), IPC_CREAT | 0700)) {
  void* const memory = shmat(page_id, nullptr, 0);
  if (memory == reinterpret_cast<void*>(-1)) throw_errno("shmat");
  shmctl(page_id, IPC_RMID, nullptr);  // it is freed after the last detach
  page = static_cast<ClockPage*>(memory);
}

Tracer::Tracer(std::uint64_t seed, Latency lateness, bool power_fails)
    : random_(seed), lateness_(lateness), power_fails_(power_fails) {
  sched_getaffinity(0, sizeof processors_before_, &processors_before_);
  cpu_set_t only;
  CPU_ZERO(&only);
  CPU_SET(static_cast<std::size_t>(sched_getcpu()), &only);
  sched_setaffinity(0, sizeof only, &only);

  struct sigaction interrupt_waits = {};
  interrupt_waits.sa_handler = [](int) {};
  sigaction(SIGALRM, &interrupt_waits, nullptr);
  check_after(check_interval);
}

Tracer::~Tracer() {
  const itimerval off = {};
  setitimer(ITIMER_REAL, &off, nullptr);
  sched_setaffinity(0, sizeof processors_before_, &processors_before_);
}

void Tracer::kill(TracedNode& node) {
  is_killing_ = true;
  for (const auto& thread : node.threads) ::kill(thread->pid, SIGKILL);
  for (const auto& thread : node.threads) set_state(*thread, ThreadState::running);
  while (!node.threads.empty())
    if (!handle_next_stop(0) && errno != EINTR) throw_errno("waitpid");
  is_killing_ = false;
}

/// Lets threads run until a node may have written something or has ended, or a timer is due.
void Tracer::run_once() {
  const Time timer = timers_.next_due().value_or(Time::max());
  for (Due due = find_due(); due.time <= timer && due.time < Time::max(); due = find_due()) {
    now_ = std::max(now_, due.time);
    if (due.thread) {
      on_deadline(*due.thread);
    } else if (due.alarm) {
      wake_soon(*due.node);
      alarms_.fire(*due.alarm);
      if (due.alarm->second < 0) interrupt_parked(*due.node);  // by SIGALRM
    } else if (due.node->next_wake <= now_) {
      wake(*due.node);
    }
    wait_until_all_stopped();
    if (due.thread || due.alarm) continue;
    due.node->next_read = Time::max();
    poll_files(Time(0));
    return;
  }
  now_ = std::max(now_, next_timer());
  timers_.pop_due(timer)();
}

Tracer::Due Tracer::find_due() const {
  Due due;
  for (TracedNode* const node : nodes_) {
    const Time next = std::min(node->next_wake, node->next_read);
    if (next < due.time) due = {next, node};
    if (node->paused) continue;
    TracedThread* first = nullptr;
    for (const auto& thread : node->threads)
      if (thread->deadline < (first ? first->deadline : Time::max())) first = thread.get();
    if (!first) continue;
    if (const Time time = node->clock.to_global(first->deadline); time < due.time)
      due = {time, node, first};
  }
  for (const auto& [id, alarm] : alarms_.pending())
    if (const Time time = alarm.node->clock.to_global(alarm.deadline);
        time < due.time && !alarm.node->paused)
      due = {time, alarm.node, nullptr, id};
  return due;
}

void Tracer::on_deadline(TracedThread& thread) {
  thread.deadline = thread.short_sleep = Time::max();
  if (thread.state == ThreadState::ready) return start_step(thread, Until::next_stop);
  if (thread.state == ThreadState::parked) {
    update_disk(thread);
    return unpark(thread, thread.syscall == SYS_futex ? -ETIMEDOUT : 0);
  }
  thread.timed_out = true;
  if (!mark_running(thread)) ptrace(PTRACE_INTERRUPT, thread.tid, 0, 0);
}

void Tracer::wake_soon(TracedNode& node) {
  // A read that has been woken must return now, or it might also return the next write.
  for (const auto& thread : node.threads)
    if (thread->state == ThreadState::blocked && thread->stops_after_call)
      while (read_proc_file(thread->syscall_fd).starts_with("running")) sched_yield();
  node.next_wake = std::min(node.next_wake, now_ + node.random.between(Time(0), max_wake_delay));
}

/// Lets the threads that are no longer blocked finish their system calls.
void Tracer::wake(TracedNode& node) {
  node.next_wake = Time::max();
  const auto is_busy = [](const auto& thread) {
    return thread->state == ThreadState::ready ||
           (thread->state == ThreadState::blocked && is_printing(*thread));
  };
  if (std::ranges::none_of(node.threads, is_busy)) node.prints = 0;
  for (std::size_t i = 0; i < node.threads.size(); ++i) {
    TracedThread& thread = *node.threads[i];
    if (thread.state != ThreadState::blocked) continue;
    if (!early_stops_.contains(thread.tid) && is_blocked(thread)) continue;
    mark_running(thread);
    wait_until_all_stopped();
  }
}

/// Returns whether the thread has stopped since it fell asleep.
bool Tracer::mark_running(TracedThread& thread) {
  set_state(thread, ThreadState::running);
  const auto stop = early_stops_.extract(thread.tid);
  if (stop) handle_stop(thread, stop.mapped());
  return !stop.empty();
}

void Tracer::wait_until_all_stopped() {
  while (!running_.empty()) {
    TracedThread& thread = *running_.front();
    if (thread.stops_after_call)
      sched_yield();
    else if (thread.busy_waits)
      check_after(std::clamp(thread.cpu_used, min_check_interval, check_interval));
    if (handle_next_stop(thread.stops_after_call ? WNOHANG : 0)) continue;
    if (!thread.stops_after_call && errno != EINTR) throw_errno("waitpid");
    if (is_interrupted() && !is_killing_) throw Interrupted();
    if (is_blocked(thread)) {
      if (!handle_next_stop(WNOHANG)) set_state(thread, ThreadState::blocked);  // unless it exited
    } else if (!thread.stops_after_call && spin_detector_.charge_cpu(thread)) {
      if (on_computing) on_computing(thread.node.host.id());
      ptrace(PTRACE_INTERRUPT, thread.tid, 0, 0);
    }
  }
}

/// Handles one stop, and returns whether there was one. A thread woken by the kernel may stop at
/// any moment while another one runs. Its stop is deferred to wake(), to keep runs deterministic.
bool Tracer::handle_next_stop(int options) {
  int status = 0;
  const pid_t tid = waitpid(-1, &status, __WALL | options);
  if (tid <= 0) return false;
  if (status >> 16 == PTRACE_EVENT_EXEC) follow_exec(tid);
  TracedThread* const thread = find_thread(tid);
  if (thread && (thread->state != ThreadState::blocked || !WIFSTOPPED(status)))
    handle_stop(*thread, status);
  else if (WIFSTOPPED(status))
    early_stops_[tid] = status;
  return true;
}

/// The thread that calls execve() takes the place, and the id, of its process's first thread.
void Tracer::follow_exec(pid_t tid) {
  unsigned long former = 0;
  ptrace(PTRACE_GETEVENTMSG, tid, 0, &former);
  TracedThread* const thread = find_thread(static_cast<pid_t>(former));
  if (!thread || thread->tid == tid) return;
  TracedNode& node = thread->node;
  remove_thread(*thread);
  remove_thread(*find_thread(tid));
  add_thread(node, tid, tid);
  node.threads.back()->has_started = true;
}

TracedThread* Tracer::find_thread(pid_t tid) const {
  const auto found = threads_.find(tid);
  return found == threads_.end() ? nullptr : found->second;
}

void Tracer::add_thread(TracedNode& node, pid_t tid, pid_t pid) {
  node.threads.push_back(std::make_unique<TracedThread>(TracedThread{node, tid, pid}));
  TracedThread& thread = *node.threads.back();
  threads_[tid] = &thread;
  // Open these right away: descriptor numbers decide which node's output is read first.
  const std::string directory = fmt::format("/proc/{}/task/{}", pid, tid);
  thread.stat_fd = open((directory + "/stat").c_str(), O_RDONLY | O_CLOEXEC);
  thread.syscall_fd = open((directory + "/syscall").c_str(), O_RDONLY | O_CLOEXEC);
  mark_running(thread);
}

void Tracer::set_state(TracedThread& thread, ThreadState state) {
  std::erase(running_, &thread);
  if (state == ThreadState::running) running_.push_back(&thread);
  thread.state = state;
}

Time Tracer::advance_clock(const TracedNode& node) const {
  return Time(node.page->monotonic_ns = std::max<std::int64_t>(node.page->monotonic_ns,
                                                               node.clock.to_local(now_).count()));
}

void Tracer::make_ready(TracedThread& thread, Time delay) {
  TracedNode& node = thread.node;
  set_state(thread, ThreadState::ready);
  thread.file_calls = 0;
  thread.deadline = advance_clock(node) + delay + node.random.between(Time(0), max_step_delay) +
                    thread.spin_count * Time(ClockPage::clock_read_ns);
  if (thread.syscall == SYS_write && node.random.below(writes_per_preemption) == 0)
    thread.deadline += node.random.between(Time(0), max_preemption);
  if (node.prints <= max_fast_prints || !is_printing(thread)) return;
  thread.deadline += (node.prints - max_fast_prints) * print_backoff;
  node.was_slowed_down = true;
}

void Tracer::start_step(TracedThread& thread, Until until) {
  TracedNode& node = thread.node;
  if (thread.cpu_used == Time(0)) {  // otherwise it was preempted, and made no call
    if (thread.syscall == SYS_write && until == Until::next_stop)
      node.next_read =
          std::min(node.next_read, now_ + node.random.between(Time(0), max_wake_delay));
    if (until == Until::end_of_syscall)
      wake_soon(node);
    else
      node.next_wake = std::min(node.next_wake, now_ + max_unnoticed_wake);
  }
  end_short_sleeps(node);
  advance_clock(node);
  node.page->spin_count = thread.spin_count;
  thread.stops_after_call = until == Until::end_of_syscall;
  set_state(thread, ThreadState::running);
  ptrace_continue(thread);
}

/// Restores the requested length of stretched sleeps. emulate_sleep() stretches those under 1 ms
/// while the node is idle, because polling threads such as Go's sysmon would dominate the run.
void Tracer::end_short_sleeps(TracedNode& node) {
  for (const auto& thread : node.threads) {
    if (thread->short_sleep == Time::max()) continue;
    thread->deadline =
        std::max(std::exchange(thread->short_sleep, Time::max()), advance_clock(node));
    thread->idle_sleep = Time(0);
  }
}

void Tracer::handle_stop(TracedThread& thread, int status) {
  TracedNode& node = thread.node;
  const pid_t tid = thread.tid;
  if (status >> 16 == PTRACE_EVENT_STOP && std::exchange(thread.has_started, true)) {
    const auto [pause, stop] = spin_detector_.on_interrupt(thread);
    if (stop) return handle_stop(thread, *stop);
    return pause > Time(0) ? make_ready(thread, pause) : ptrace_continue(thread);
  }
  if (!thread.stops_after_call) thread.spin_count = node.page->spin_count;
  spin_detector_.on_stop(thread, status >> 16 == PTRACE_EVENT_SECCOMP);
  if (WIFEXITED(status) || WIFSIGNALED(status)) return handle_end(thread, status);

  const int signal = WSTOPSIG(status);
  switch (status >> 16) {
    case PTRACE_EVENT_SECCOMP:
      return begin_syscall(thread);
    case PTRACE_EVENT_EXEC:
      prepare_program(thread);
      return make_ready(thread);
    case PTRACE_EVENT_CLONE:
    case PTRACE_EVENT_FORK:
    case PTRACE_EVENT_VFORK: {
      unsigned long child = 0;
      ptrace(PTRACE_GETEVENTMSG, tid, 0, &child);
      const auto child_tid = static_cast<pid_t>(child);
      const bool is_thread =
          std::filesystem::exists(fmt::format("/proc/{}/task/{}", thread.pid, child));
      if (!node.has_program) {  // the first process of the namespace has started the node
        node.pid = child_tid;
        ptrace(PTRACE_DETACH, tid, 0, 0);
        remove_thread(thread);
        return add_thread(node, child_tid, child_tid);
      }
      if (node.other_inputs.contains(thread.pid)) node.other_inputs.insert(child_tid);
      thread.in_vfork = status >> 16 == PTRACE_EVENT_VFORK;
      set_state(thread, ThreadState::ready);
      add_thread(node, child_tid, is_thread ? thread.pid : child_tid);
      wait_until_all_stopped();
      return thread.in_vfork ? start_step(thread, Until::end_of_syscall) : make_ready(thread);
    }
    case PTRACE_EVENT_STOP:  // first stop of a new thread
      return make_ready(thread);
    default:
      return signal == (SIGTRAP | 0x80) ? end_syscall(thread) : handle_signal(thread, signal);
  }
}

void Tracer::handle_signal(TracedThread& thread, int signal) {
  SignalSets signals(thread.tid);
  signals.pending = 1ULL << (signal - 1);
  signals.shared = 0;
  const bool is_caught = signals.caught & signals.pending;
  const bool only_stops = SIGSTOP <= signal && signal <= SIGTTOU;
  if (is_caught) thread.interrupted_deadline = Time::max();
  thread.signal = signal;
  if (!is_caught && !only_stops && signals.effective()) return run_to_exit(thread);
  make_ready(thread);
}

/// Lets the thread terminate its process, and waits for that. Otherwise the other threads would
/// exit at a virtual time that differs from run to run.
void Tracer::run_to_exit(TracedThread& thread) {
  const pid_t pid = thread.pid;
  thread.stops_after_call = false;
  ptrace_continue(thread);
  while (find_thread(pid))  // the first thread's exit is reported last
    if (!handle_next_stop(0) && errno != EINTR) throw_errno("waitpid");
}

void Tracer::handle_end(TracedThread& thread, int status) {
  TracedNode& node = thread.node;
  const pid_t tid = thread.tid;
  const bool is_process = tid == thread.pid;
  if (tid == node.pid) node.status = status;
  remove_thread(thread);
  wake_soon(node);
  mark_killed_threads(node);
  if (!is_process) return;
  alarms_.cancel_all(tid);
  interrupt_parked(node);  // by SIGCHLD
}

/// Marks stopped threads that were killed with their process as running, to collect their exits.
void Tracer::mark_killed_threads(TracedNode& node) {
  for (const auto& thread : node.threads)
    if ((thread->state == ThreadState::parked || thread->state == ThreadState::ready) &&
        state_letter(*thread) != 't')
      set_state(*thread, ThreadState::running);
}

void Tracer::remove_thread(TracedThread& thread) {
  set_state(thread, ThreadState::ready);
  close(thread.stat_fd);
  close(thread.syscall_fd);
  futexes_.remove(thread);
  early_stops_.erase(thread.tid);
  threads_.erase(thread.tid);
  std::erase_if(thread.node.threads, [&](const auto& each) { return each.get() == &thread; });
}

}  // namespace eddy

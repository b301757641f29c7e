#include "tests/eddy/cluster/traced/tracer.hpp"

#include <fmt/format.h>
#include <sys/shm.h>
#include <sys/time.h>

#include <ctime>

namespace eddy {
namespace {

/// How often the tracer checks a thread that does not stop. The first checks of a thread that has
/// busy-waited before come sooner, as it probably does so again.
constexpr Time check_interval = 4ms;
constexpr Time min_check_interval = 100us;

/// The CPU time after which a node fails if all its threads do nothing but compute.
constexpr Time max_cpu = 5s;
/// How many instructions the tracer follows to find out whether a loop makes progress.
constexpr int max_loop_steps = 3000;
/// A thread that busy-waits is stopped for longer and longer, until it makes progress or its node
/// receives input.
constexpr Time min_backoff = 100us;
constexpr Time max_backoff = 50ms;

/// The virtual time that a thread takes between two stops, and to wake up.
constexpr Time max_step = 2us;
constexpr Time max_wake = 10us;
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

Time cpu_time(pid_t pid) {
  clockid_t clock = {};
  timespec used = {};
  if (clock_getcpuclockid(pid, &clock) == 0) clock_gettime(clock, &used);
  return std::chrono::seconds(used.tv_sec) + std::chrono::nanoseconds(used.tv_nsec);
}

/// The general and the floating-point registers.
std::string register_state(pid_t tid) {
  std::string floating(1024, '\0');
  iovec data = {floating.data(), floating.size()};
  ptrace(PTRACE_GETREGSET, tid, NT_PRFPREG, &data);
  return bytes_of(get_registers(tid)) + floating;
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
bool is_asleep(const TracedThread& thread) {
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

TracedNode::~TracedNode() {
  shmdt(page);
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
  std::set<pid_t> pids;
  for (const auto& thread : node.threads) pids.insert(thread->pid);
  for (const pid_t pid : pids) ::kill(pid, SIGKILL);
  for (const auto& thread : node.threads) set_state(*thread, ThreadState::running);
  while (!node.threads.empty())
    if (!take_stop(0) && errno != EINTR) throw_errno("waitpid");
  is_killing_ = false;
}

/// Lets threads run until a node may have written something or has ended, or a timer is due.
void Tracer::turn() {
  const Time timer = timers_.next_due().value_or(Time::max());
  for (Due due = find_due(); due.time <= timer && due.time < Time::max(); due = find_due()) {
    now_ = std::max(now_, due.time);
    if (due.thread)
      run_thread(*due.thread);
    else if (due.alarm.first != 0)
      fire_alarm(due.alarm);
    else if (due.node->next_wake <= now_)
      wake(*due.node);
    settle();
    if (due.thread || due.alarm.first != 0) continue;
    due.node->next_read = Time::max();
    for (const int fd : ready_files(Time(0))) call_back(fd);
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
    if (const Time time = node->clock.when(first->deadline); time < due.time)
      due = {time, node, first};
  }
  for (const auto& [id, alarm] : alarms_)
    if (const Time time = alarm.node->clock.when(alarm.deadline);
        time < due.time && !alarm.node->paused)
      due = {time, alarm.node, nullptr, id};
  return due;
}

void Tracer::run_thread(TracedThread& thread) {
  thread.deadline = thread.short_sleep = Time::max();
  if (thread.state == ThreadState::ready) return resume(thread, Until::next_stop);
  if (thread.state == ThreadState::parked) {
    update_disk(thread);
    return unpark(thread, thread.futex ? -ETIMEDOUT : 0);
  }
  thread.timed_out = true;
  if (!end_sleep(thread)) ptrace(PTRACE_INTERRUPT, thread.tid, 0, 0);
}

void Tracer::wake_soon(TracedNode& node) {
  // A read that has been woken must return now, or it might also return the next write.
  for (const auto& thread : node.threads)
    if (thread->state == ThreadState::asleep && thread->stops_after_call)
      while (read_proc_file(thread->syscall_fd).starts_with("running")) sched_yield();
  node.next_wake = std::min(node.next_wake, now_ + node.random.between(Time(0), max_wake));
}

/// Lets the threads that are no longer blocked finish their system calls.
void Tracer::wake(TracedNode& node) {
  node.next_wake = Time::max();
  const auto is_busy = [](const auto& thread) {
    return thread->state == ThreadState::ready ||
           (thread->state == ThreadState::asleep && is_printing(*thread));
  };
  if (std::ranges::none_of(node.threads, is_busy)) node.prints = 0;
  for (std::size_t i = 0; i < node.threads.size(); ++i) {
    TracedThread& thread = *node.threads[i];
    if (thread.state != ThreadState::asleep) continue;
    if (!early_stops_.contains(thread.tid) && is_asleep(thread)) continue;
    end_sleep(thread);
    settle();
  }
}

/// Returns whether the thread has stopped since it fell asleep.
bool Tracer::end_sleep(TracedThread& thread) {
  set_state(thread, ThreadState::running);
  const auto stop = early_stops_.extract(thread.tid);
  if (stop) handle_stop(thread, stop.mapped());
  return !stop.empty();
}

/// Waits until no thread is running.
void Tracer::settle() {
  while (!running_.empty()) {
    TracedThread& thread = *running_.front();
    if (thread.stops_after_call)
      sched_yield();
    else if (thread.busy_waits)
      check_after(std::clamp(thread.cpu_used, min_check_interval, check_interval));
    if (take_stop(thread.stops_after_call ? WNOHANG : 0)) continue;
    if (!thread.stops_after_call && errno != EINTR) throw_errno("waitpid");
    if (is_interrupted() && !is_killing_) throw Interrupted();
    if (!is_asleep(thread)) {
      if (!thread.stops_after_call) check_running(thread);
    } else if (!take_stop(WNOHANG)) {  // it is blocked, and has not just exited
      set_state(thread, ThreadState::asleep);
    }
  }
}

/// Handles one stop, and returns whether there was one. A thread woken by the kernel may stop at
/// any moment while another one runs. Its stop is deferred to wake(), to keep runs deterministic.
bool Tracer::take_stop(int options) {
  int status = 0;
  const pid_t tid = waitpid(-1, &status, __WALL | options);
  if (tid <= 0) return false;
  if (status >> 16 == PTRACE_EVENT_EXEC) follow_exec(tid);
  TracedThread* const thread = find_thread(tid);
  if (thread && (thread->state != ThreadState::asleep || !WIFSTOPPED(status)))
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

/// Called periodically while a thread runs without stopping.
void Tracer::check_running(TracedThread& thread) {
  const Time cpu = cpu_time(thread.pid);
  const Time used = cpu - std::exchange(cpu_at_last_check_, cpu);
  const bool is_new = std::exchange(stops_at_last_check_, stops_) != stops_;
  if (is_new || used < min_check_interval / 2) return;  // others may have had the processor
  Time& slice = thread.node.time_slice;
  const bool exhausts_slice = thread.cpu_used < slice && thread.cpu_used + used >= slice;
  if (exhausts_slice && thread.node.threads.size() > 1) slice /= 4;
  thread.cpu_used += used;
  if (on_computing) on_computing(thread.node.host.id());
  ptrace(PTRACE_INTERRUPT, thread.tid, 0, 0);
}

/// Preempts a thread that busy-waits or has exhausted its time slice. Any other thread continues
/// undisturbed, because the moment of this interrupt differs from run to run.
void Tracer::handle_interrupt(TracedThread& thread) {
  TracedNode& node = thread.node;
  const bool reads_clock = std::exchange(thread.polls, node.page->polls) != node.page->polls;
  if (thread.cpu_used == Time(0) || reads_clock) return let_run(thread);  // it will stop by itself
  const bool all_compute =
      std::ranges::all_of(node.threads, [](const auto& each) { return each->cpu_used > Time(0); });
  if (all_compute && thread.cpu_used > max_cpu)
    node.host.fail(FailureKind::endless_computation,
                   fmt::format("computes without end: it used {} s of CPU time without a blocking "
                               "system call (if it needs more, leave out --simulate)",
                               max_cpu / 1s));
  if (node.threads.size() == 1) return let_run(thread);
  // A long computation must not take longer than in reality.
  if (thread.cpu_used >= node.time_slice)
    return preempt(thread, thread.cpu_used > check_interval ? check_interval : max_backoff);
  if (thread.was_preempted && !all_compute)  // waiting does not use up the time slice
    thread.cpu_used = std::min(thread.cpu_used, check_interval);
  // Stepping is slow, so it needs a reason to suspect a loop.
  const bool repeats = !thread.seen.insert(register_state(thread.tid)).second;
  if (repeats || thread.busy_waits) return step_through_loop(thread);
  let_run(thread);
}

/// Preempts the thread if its registers cycle through the same states, which means that it waits
/// for another thread. It stops in the smallest of these states, so that runs are deterministic.
void Tracer::step_through_loop(TracedThread& thread) {
  ++stops_;  // the steps do not count as its CPU time
  std::set<std::string> states;
  for (int step = 1, last_new = 0; step <= max_loop_steps; ++step) {
    ptrace(PTRACE_SINGLESTEP, thread.tid, 0, 0);
    const int status = wait_for(thread.tid, __WALL);
    if (!WIFSTOPPED(status) || status >> 8 != SIGTRAP) return handle_stop(thread, status);
    const auto [state, is_new] = states.insert(register_state(thread.tid));
    if (is_new) last_new = step;
    if (step > 2 * last_new && state == states.begin()) return preempt(thread, max_backoff);
  }
  thread.busy_waits = thread.was_preempted = false;
  thread.seen.clear();
  let_run(thread);
}

void Tracer::preempt(TracedThread& thread, Time max_pause) {
  thread.busy_waits = thread.was_preempted = true;
  thread.node.nondeterminism = "busy-waited, or computed for long, until eddy preempted it";
  ++stops_;  // the next process to run has a different CPU clock
  thread.backoff = std::min(std::max(4 * thread.backoff, min_backoff), max_pause);
  make_ready(thread, thread.backoff);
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
  end_sleep(thread);
}

void Tracer::set_state(TracedThread& thread, ThreadState state) {
  std::erase(running_, &thread);
  if (state == ThreadState::running) running_.push_back(&thread);
  thread.state = state;
}

Time Tracer::clock_of(const TracedNode& node) const {
  return Time(node.page->monotonic_ns =
                  std::max<std::int64_t>(node.page->monotonic_ns, node.clock.at(now_).count()));
}

void Tracer::make_ready(TracedThread& thread, Time delay) {
  TracedNode& node = thread.node;
  set_state(thread, ThreadState::ready);
  thread.file_calls = 0;
  thread.deadline = clock_of(node) + delay + node.random.between(Time(0), max_step) +
                    thread.polls * Time(ClockPage::clock_read_ns);
  if (thread.syscall == SYS_write && node.random.below(writes_per_preemption) == 0)
    thread.deadline += node.random.between(Time(0), max_preemption);
  if (node.prints <= max_fast_prints || !is_printing(thread)) return;
  thread.deadline += (node.prints - max_fast_prints) * print_backoff;
  node.was_slowed_down = true;
}

void Tracer::resume(TracedThread& thread, Until until) {
  TracedNode& node = thread.node;
  if (thread.cpu_used == Time(0)) {  // otherwise it was preempted, and made no call
    if (thread.syscall == SYS_write && until == Until::next_stop)
      node.next_read = std::min(node.next_read, now_ + node.random.between(Time(0), max_wake));
    if (until == Until::end_of_syscall)
      wake_soon(node);
    else
      node.next_wake = std::min(node.next_wake, now_ + max_unnoticed_wake);
  }
  end_short_sleeps(node);
  clock_of(node);
  node.page->polls = thread.polls;
  thread.stops_after_call = until == Until::end_of_syscall;
  set_state(thread, ThreadState::running);
  let_run(thread);
}

/// While the rest of a node is idle, a thread that polls for work would find none. So its sleeps
/// last at least 1 ms, and back off if it only repeats a tiny nanosleep(2), as Go's monitor thread
/// does. This function restores their real length when there is input or another thread runs.
void Tracer::end_short_sleeps(TracedNode& node) {
  for (const auto& thread : node.threads) {
    if (thread->short_sleep == Time::max()) continue;
    thread->deadline = std::max(std::exchange(thread->short_sleep, Time::max()), clock_of(node));
    thread->idle_sleep = Time(0);
  }
}

void Tracer::let_run(TracedThread& thread) {
  const auto request = thread.stops_after_call ? PTRACE_SYSCALL : PTRACE_CONT;
  ptrace(request, thread.tid, 0, std::exchange(thread.signal, 0));
}

void Tracer::handle_stop(TracedThread& thread, int status) {
  TracedNode& node = thread.node;
  const pid_t tid = thread.tid;
  if (status >> 16 == PTRACE_EVENT_STOP && std::exchange(thread.has_started, true))
    return handle_interrupt(thread);
  if (!thread.stops_after_call) thread.polls = node.page->polls;
  ++stops_;
  if (thread.was_preempted && status >> 16 == PTRACE_EVENT_SECCOMP) thread.backoff = Time(0);
  thread.was_preempted = false;
  thread.cpu_used = Time(0);
  thread.seen.clear();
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
      if (tid == node.init) {
        node.pid = child_tid;
        node.init = -1;
        ptrace(PTRACE_DETACH, tid, 0, 0);
        remove_thread(thread);
        return add_thread(node, child_tid, child_tid);
      }
      if (node.other_inputs.contains(thread.pid)) node.other_inputs.insert(child_tid);
      thread.in_vfork = status >> 16 == PTRACE_EVENT_VFORK;
      set_state(thread, ThreadState::ready);
      add_thread(node, child_tid, is_thread ? thread.pid : child_tid);
      settle();
      return thread.in_vfork ? resume(thread, Until::end_of_syscall) : make_ready(thread);
    }
    case PTRACE_EVENT_STOP:  // it is new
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
  let_run(thread);
  while (find_thread(pid))  // the first thread's exit is reported last
    if (!take_stop(0) && errno != EINTR) throw_errno("waitpid");
}

void Tracer::handle_end(TracedThread& thread, int status) {
  TracedNode& node = thread.node;
  const pid_t tid = thread.tid;
  const bool is_process = tid == thread.pid;
  if (tid == node.pid) node.status = status;
  remove_thread(thread);
  wake_soon(node);
  find_killed(node);
  if (!is_process) return;
  std::erase_if(alarms_, [&](const auto& entry) { return entry.first.first == tid; });
  interrupt_parked(node);  // by SIGCHLD
}

/// Marks stopped threads as running if they were killed with their process, so that settle()
/// collects their exits.
void Tracer::find_killed(TracedNode& node) {
  for (const auto& thread : node.threads)
    if ((thread->state == ThreadState::parked || thread->state == ThreadState::ready) &&
        state_letter(*thread) != 't')
      set_state(*thread, ThreadState::running);
}

void Tracer::remove_thread(TracedThread& thread) {
  set_state(thread, ThreadState::ready);
  close(thread.stat_fd);
  close(thread.syscall_fd);
  std::erase(futex_waiters_, &thread);
  early_stops_.erase(thread.tid);
  threads_.erase(thread.tid);
  std::erase_if(thread.node.threads, [&](const auto& each) { return each.get() == &thread; });
}

}  // namespace eddy

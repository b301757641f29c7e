// Runs unmodified programs in virtual time. A thread stops at every system call that reads a clock,
// waits, or can wake another thread. Each thread resumes at its own virtual time, as if it had its
// own processor, but only one thread of all nodes really runs at a time.
//
// For example, a thread calls nanosleep() for 10 ms:
// 1. The seccomp filter stops it, and Tracer::wait_until_all_stopped() receives the stop.
// 2. SyscallEmulator::begin_call() parks it, with a deadline 10 ms ahead on its node's clock.
// 3. run_once() below handles all earlier events, and then moves the time to that deadline.
// 4. SyscallEmulator::time_out() makes the kernel skip the call, and sets the result to 0. The
//    thread is now ready, with a deadline about a microsecond ahead.
// 5. At that deadline, TracedThread::resume() writes the time to the node's ClockPage and lets the
//    thread run. The tracer waits for its next stop before anything else happens.

#include <sys/time.h>

#include "tests/eddy/cluster/traced/syscalls.hpp"
#include "tests/eddy/cluster/traced/traced_loop.hpp"

namespace eddy::traced {
namespace {

/// How often the tracer checks a thread that does not stop. Checks start sooner for a thread that
/// has busy-waited before, as it is likely to do so again.
constexpr Time check_interval = 4ms;
constexpr Time min_check_interval = 100us;
/// The CPU time after which a node fails if all its threads do nothing but compute.
constexpr Time max_cpu = 5s;
/// How many instructions the tracer follows to find out whether a loop makes progress.
constexpr int max_loop_steps = 3000;
/// The longest pause of a thread that busy-waits.
constexpr Time max_backoff = 50ms;

/// Interrupts the tracer's waits with SIGALRM after this time, and then regularly. 0 means never.
void arm_check_timer(Time first) {
  const itimerval timer = {{0, check_interval / 1us}, {0, first / 1us}};
  setitimer(ITIMER_REAL, &timer, nullptr);
}

/// The general and the floating-point registers.
std::string register_state(pid_t tid) {
  std::string floating(1024, '\0');
  iovec data = {floating.data(), floating.size()};
  ptrace(PTRACE_GETREGSET, tid, NT_PRFPREG, &data);
  return bytes_of(get_registers(tid)) + floating;
}

/// Decides when to preempt a thread that runs without making system calls. While it exists, SIGALRM
/// interrupts the tracer's waits every few milliseconds, so that it can check the running thread.
class SpinDetector {
 public:
  SpinDetector() {
    struct sigaction interrupt_waits = {};
    interrupt_waits.sa_handler = [](int) {};
    sigaction(SIGALRM, &interrupt_waits, nullptr);
    arm_check_timer(check_interval);
  }

  ~SpinDetector() { arm_check_timer(Time(0)); }

  void on_start(const TracedNode& node) { time_slices_[&node] = 1s; }
  void remove(const TracedThread& thread) { usage_.erase(thread.tid); }

  /// Call before waiting for the thread's next stop.
  void schedule_check(const TracedThread& thread) {
    const Usage& usage = usage_[thread.tid];
    if (usage.busy_waits)
      arm_check_timer(std::clamp(usage.cpu, min_check_interval, check_interval));
  }

  /// Call at each check of a running thread. If it returns true, interrupt the thread.
  bool charge_cpu(const TracedThread& thread) {
    Usage& usage = usage_[thread.tid];
    const Time cpu = cpu_time(thread.pid);
    const Time used = was_stopped_ ? Time(0) : cpu - cpu_at_last_check_;
    cpu_at_last_check_ = cpu;
    was_stopped_ = false;
    if (used < min_check_interval / 2) return false;  // other processes may have been running
    // A program that exhausts its slice probably spins. Slices cost real time, so shrink them.
    Time& slice = time_slices_[&thread.node];
    const bool exhausts_slice = usage.cpu < slice && usage.cpu + used >= slice;
    if (exhausts_slice && thread.node.threads().size() > 1) slice /= 4;
    usage.cpu += used;
    return true;
  }

  /// Call at every stop other than an interrupt.
  void on_stop(TracedThread& thread, bool enters_syscall) {
    was_stopped_ = true;
    thread.pacing.on_progress(enters_syscall);
    Usage& usage = usage_[thread.tid];
    usage.cpu = Time(0);
    usage.sampled_registers.clear();
  }

  /// Preempts a thread that busy-waits or has exhausted its time slice. Any other thread continues
  /// undisturbed, because the moment of this interrupt differs from run to run.
  /// Returns the thread's wait status if it has reached another stop meanwhile.
  std::optional<int> on_interrupt(TracedThread& thread) {
    TracedNode& node = thread.node;
    Usage& usage = usage_[thread.tid];
    const bool reads_clock = thread.pacing.count_clock_reads();
    if (usage.cpu == Time(0) || reads_clock) return {};  // it will stop by itself
    const bool all_compute = std::ranges::all_of(
        node.threads(), [&](const auto& t) { return usage_[t->tid].cpu > Time(0); });
    if (all_compute && usage.cpu > max_cpu)
      node.fail(fmt::format("appears to be in an infinite loop: it used {} s of CPU time without a "
                            "blocking system call (if it needs more, run without --simulate)",
                            max_cpu / 1s),
                "", FailureKind::stuck);
    if (node.threads().size() == 1) return {};
    // Keep the pause short, so that a long computation is not slower in virtual than in real time.
    if (usage.cpu >= time_slices_[&node])
      return preempt(thread, usage.cpu > check_interval ? check_interval : max_backoff);
    if (thread.pacing.was_preempted() && !all_compute)  // waiting does not use up the time slice
      usage.cpu = std::min(usage.cpu, check_interval);
    // Single-stepping is slow, so do it only if a loop is likely.
    const bool repeats = !usage.sampled_registers.insert(register_state(thread.tid)).second;
    if (repeats || usage.busy_waits) return step_through_loop(thread, usage);
    return {};
  }

 private:
  struct Usage {
    bool busy_waits = false;                  ///< the thread's last long run ended in preemption
    Time cpu{0};                              ///< since its last stop
    std::set<std::string> sampled_registers;  ///< at each check since then
  };

  /// Preempts the thread if its registers cycle through the same states, which means that it waits
  /// for another thread. It stops in the smallest of these states, so that runs are deterministic.
  std::optional<int> step_through_loop(TracedThread& thread, Usage& usage) {
    was_stopped_ = true;  // the steps do not count as its CPU time
    std::set<std::string> states;
    for (int step = 1, last_new = 0; step <= max_loop_steps; ++step) {
      ptrace(PTRACE_SINGLESTEP, thread.tid, 0, 0);
      const int status = wait_for_child(thread.tid, __WALL);
      if (!WIFSTOPPED(status) || status >> 8 != SIGTRAP) return status;
      const auto [state, is_new] = states.insert(register_state(thread.tid));
      if (is_new) last_new = step;
      if (step > 2 * last_new && state == states.begin()) return preempt(thread, max_backoff);
    }
    usage.busy_waits = false;
    thread.pacing.on_progress(/*enters_syscall=*/false);
    usage.sampled_registers.clear();
    return {};
  }

  std::optional<int> preempt(TracedThread& thread, Time max_pause) {
    usage_[thread.tid].busy_waits = true;
    was_stopped_ = true;  // the next process to run has a different CPU clock
    thread.node.add_note(NoteKind::nondeterminism,
                         "was preempted because it busy-waited or computed for a long time");
    thread.make_ready(thread.pacing.preempt(max_pause));
    return {};
  }

  std::map<pid_t, Usage> usage_;
  std::map<const TracedNode*, Time> time_slices_;  ///< CPU time after which a thread is preempted
  Time cpu_at_last_check_{0};
  bool was_stopped_ = false;  ///< a thread has stopped since the last check
};

/// Returns the new thread of a clone event, or the thread's former id after an exec event.
pid_t tid_of_event(pid_t tid) {
  unsigned long message = 0;
  ptrace(PTRACE_GETEVENTMSG, tid, 0, &message);
  return static_cast<pid_t>(message);
}

/// Runs timers, threads and alarms in the order of their virtual times, and handles the threads'
/// stops: system calls, signals, new threads and programs, and exits.
class Tracer : public TracedLoop, public NodeTracer {
 public:
  Tracer(std::uint64_t seed, Latency lateness, bool power_fails)
      : random_(seed), power_fails_(power_fails), syscalls_(lateness) {}

  Time now() const override { return now_; }
  std::unique_ptr<NodeHost> make_host(const NodeProgram& program, const std::string& id,
                                      const NodeLog::Options& log,
                                      NodeHost::OnMessage on_message) override {
    auto node = std::make_unique<TracedNode>(*this, *this, program, id, log, std::move(on_message),
                                             random_.split(), power_fails_);
    nodes_.push_back(node.get());
    return node;
  }

  pid_t new_pid() override { return ++last_pid_; }

  void follow(TracedNode& node, pid_t pid) override {
    spin_detector_.on_start(node);
    add_thread(node, pid, pid);
    wait_until_all_stopped();  // otherwise nodes that start together would race
  }

  void kill(TracedNode& node) override {
    is_killing_ = true;
    for (const auto& thread : node.threads()) ::kill(thread->pid, SIGKILL);
    for (const auto& thread : node.threads()) thread->set_state(ThreadState::running);
    while (!node.threads().empty()) handle_next_stop(0);
    is_killing_ = false;
  }

  void remove(TracedNode& node) override { std::erase(nodes_, &node); }

 private:
  /// The next event: `thread` resumes, or `alarm` fires. If neither is set, the tracer checks the
  /// node for woken threads and reads its output.
  struct Due {
    Time time = Time::max();
    TracedNode* node = nullptr;
    TracedThread* thread = nullptr;
    const SyscallEmulator::AlarmId* alarm = nullptr;
  };

  /// Lets threads run until a node may have written something or has ended, or a timer is due.
  void run_once() override {
    const Time timer = timers_.next_due().value_or(Time::max());
    for (Due due = find_due(); due.time <= timer && due.time < Time::max(); due = find_due()) {
      now_ = std::max(now_, due.time);
      if (due.thread) {
        on_deadline(*due.thread);
      } else if (due.alarm) {
        syscalls_.fire_alarm(*due.alarm);
      } else if (due.node->is_wake_due()) {
        wake(*due.node);
      }
      wait_until_all_stopped();
      if (due.thread || due.alarm) continue;
      due.node->on_output_checked();
      poll_files(Time(0));
      return;
    }
    now_ = std::max(now_, next_timer());
    timers_.pop_due(timer)();
  }

  Due find_due() {
    Due due;
    for (TracedNode* const node : nodes_) {
      const auto [time, thread] = node->next_event();
      if (time < due.time) due = {time, node, thread};
    }
    for (const auto& [id, alarm] : syscalls_.alarms()) {
      if (alarm.deadline == Time::max()) continue;  // due_time() would overflow
      const Time time = alarm.node->due_time(alarm.deadline);
      if (time < due.time) due = {time, alarm.node, nullptr, &id};
    }
    return due;
  }

  /// Resumes a ready thread, or ends the wait of a parked or blocked one.
  void on_deadline(TracedThread& thread) {
    thread.clear_deadline();
    thread.pacing.on_deadline();
    if (thread.state() == ThreadState::ready) return thread.resume(Until::next_stop);
    syscalls_.time_out(thread);
    if (thread.state() != ThreadState::blocked) return;
    if (!mark_running(thread)) ptrace(PTRACE_INTERRUPT, thread.tid, 0, 0);
  }

  /// Lets the threads that the kernel has woken finish their system calls.
  void wake(TracedNode& node) {
    node.before_wake_check();
    for (std::size_t i = 0; i < node.threads().size(); ++i) {
      TracedThread& thread = *node.threads()[i];
      if (thread.state() != ThreadState::blocked) continue;
      if (!early_stops_.contains(thread.tid) && thread.is_asleep()) continue;
      mark_running(thread);
      wait_until_all_stopped();
    }
  }

  /// Returns the thread that has been running the longest, or null.
  TracedThread* first_running() const {
    TracedThread* first = nullptr;
    for (const TracedNode* const node : nodes_)
      for (const auto& thread : node->threads())
        if (thread->state() == ThreadState::running &&
            (!first || thread->arrival() < first->arrival()))
          first = thread.get();
    return first;
  }

  /// Handles stops until no thread is running.
  void wait_until_all_stopped() {
    while (TracedThread* const first = first_running()) {
      TracedThread& thread = *first;
      if (thread.stops_after_call())
        yield_to_nodes();
      else
        spin_detector_.schedule_check(thread);
      if (handle_next_stop(thread.stops_after_call() ? WNOHANG : 0)) continue;
      if (is_interrupted() && !is_killing_) throw Interrupted();
      if (thread.is_asleep()) {
        if (!handle_next_stop(WNOHANG)) thread.set_state(ThreadState::blocked);  // unless it exited
      } else if (!thread.stops_after_call() && spin_detector_.charge_cpu(thread)) {
        if (on_busy) on_busy(thread.node.id(), "keeps computing");
        interrupted_.insert(thread.tid);
        ptrace(PTRACE_INTERRUPT, thread.tid, 0, 0);
      }
    }
  }

  /// Returns whether the thread has stopped since it fell asleep.
  bool mark_running(TracedThread& thread) {
    thread.set_state(ThreadState::running);
    const auto stop = early_stops_.extract(thread.tid);
    if (stop) handle_stop(thread, stop.mapped());
    return !stop.empty();
  }

  /// Handles one stop, and returns whether there was one. A thread woken by the kernel may stop at
  /// any moment while another one runs. Its stop is deferred to wake(), to keep runs deterministic.
  bool handle_next_stop(int options) {
    int status = 0;
    const pid_t tid = waitpid(-1, &status, __WALL | options);
    if (tid < 0 && options != WNOHANG && errno != EINTR) throw_errno("waitpid");
    if (tid <= 0) return false;
    if (status >> 16 == PTRACE_EVENT_EXEC) follow_exec(tid);
    TracedThread* const thread = threads_.contains(tid) ? threads_[tid] : nullptr;
    if (thread && (thread->state() != ThreadState::blocked || !WIFSTOPPED(status)))
      handle_stop(*thread, status);
    else if (WIFSTOPPED(status))
      early_stops_[tid] = status;
    return true;
  }

  void handle_stop(TracedThread& thread, int status) {
    const int event = status >> 16;
    // If the thread entered a call first, the interrupt is still pending and would cut it short.
    if (interrupted_.erase(thread.tid) && event == PTRACE_EVENT_SECCOMP)
      return thread.reenter_syscall();
    if (event == PTRACE_EVENT_STOP && !new_threads_.contains(thread.tid)) {
      if (const auto stop = spin_detector_.on_interrupt(thread)) return handle_stop(thread, *stop);
      if (thread.state() != ThreadState::ready) thread.keep_running();  // unless it was preempted
      return;
    }
    if (!thread.stops_after_call()) thread.pacing.count_clock_reads();
    spin_detector_.on_stop(thread, event == PTRACE_EVENT_SECCOMP);
    if (WIFEXITED(status) || WIFSIGNALED(status)) return handle_exit(thread, status);

    switch (event) {
      case PTRACE_EVENT_SECCOMP:
        thread.enter_syscall();
        return thread.call() == SYS_exit_group ? run_to_exit(thread) : syscalls_.begin_call(thread);
      case PTRACE_EVENT_EXEC:
        thread.node.on_exec(thread.tid);
        return thread.make_ready();
      case PTRACE_EVENT_CLONE:
      case PTRACE_EVENT_FORK:
      case PTRACE_EVENT_VFORK:
        return handle_clone(thread, event == PTRACE_EVENT_VFORK);
      case PTRACE_EVENT_STOP:
        new_threads_.erase(thread.tid);
        return thread.make_ready();
      default:
        if (WSTOPSIG(status) == (SIGTRAP | 0x80)) return syscalls_.end_call(thread);
        return handle_signal(thread, WSTOPSIG(status));
    }
  }

  void handle_clone(TracedThread& thread, bool is_vfork) {
    TracedNode& node = thread.node;
    const pid_t child = tid_of_event(thread.tid);
    new_threads_.insert(child);
    if (!node.has_program()) {  // the namespace's first process has started the node
      ptrace(PTRACE_DETACH, thread.tid, 0, 0);
      remove_thread(thread);
      return add_thread(node, child, child);
    }
    const bool is_thread =
        std::filesystem::exists(fmt::format("/proc/{}/task/{}", thread.pid, child));
    if (node.has_other_input(thread.pid)) node.on_input_replaced(child);
    thread.set_state(ThreadState::ready);
    add_thread(node, child, is_thread ? thread.pid : child);
    wait_until_all_stopped();
    return is_vfork ? thread.resume(Until::end_of_vfork) : thread.make_ready();
  }

  void handle_signal(TracedThread& thread, int signal) {
    const ProcFile status(thread.tid, "status");
    const bool is_caught = status.number("SigCgt", 16) & signal_bit(signal);
    const bool is_effective = effective_signals(status) & signal_bit(signal);
    const bool only_stops = SIGSTOP <= signal && signal <= SIGTTOU;
    if (is_caught) syscalls_.abandon_wait(thread);
    thread.deliver_on_resume(signal);
    if (is_effective && !is_caught && !only_stops) return run_to_exit(thread);
    thread.make_ready();
  }

  void handle_exit(TracedThread& thread, int status) {
    TracedNode& node = thread.node;
    const pid_t tid = thread.tid;
    const bool is_process = tid == thread.pid;
    remove_thread(thread);
    node.on_exit(tid, status);
    node.wake_soon();
    node.mark_killed_threads();
    if (is_process) syscalls_.on_process_exit(node, tid);
  }

  /// The thread that calls execve() takes the place, and the id, of its process's first thread.
  void follow_exec(pid_t tid) {
    const pid_t former = tid_of_event(tid);
    if (former == tid || !threads_.contains(former)) return;
    TracedNode& node = threads_[former]->node;
    remove_thread(*threads_[former]);
    remove_thread(*threads_.at(tid));
    add_thread(node, tid, tid);
  }

  /// Lets the thread terminate its process, and waits for that. Otherwise the other threads would
  /// exit at a virtual time that differs from run to run.
  void run_to_exit(TracedThread& thread) {
    const pid_t pid = thread.pid;
    thread.keep_running(Until::next_stop);
    while (threads_.contains(pid))  // the first thread's exit is reported last
      handle_next_stop(0);
  }

  void add_thread(TracedNode& node, pid_t tid, pid_t pid) {
    threads_[tid] = &node.add_thread(tid, pid);
    mark_running(*threads_[tid]);
  }

  void remove_thread(TracedThread& thread) {
    syscalls_.abandon_wait(thread);
    spin_detector_.remove(thread);
    early_stops_.erase(thread.tid);
    new_threads_.erase(thread.tid);
    interrupted_.erase(thread.tid);
    threads_.erase(thread.tid);
    thread.node.remove_thread(thread);
  }

  const OneProcessor processor_;  ///< so that no node runs while the tracer inspects it
  Random random_;
  bool power_fails_;
  Time now_ = boot_time;
  pid_t last_pid_ = 1;  ///< 1 is the first process of each node's namespace
  std::vector<TracedNode*> nodes_;
  SyscallEmulator syscalls_;
  SpinDetector spin_detector_;
  std::map<pid_t, TracedThread*> threads_;
  std::set<pid_t> new_threads_;  ///< those whose first stop has not been handled
  std::set<pid_t> interrupted_;  ///< those that SpinDetector wants to check, until their next stop
  /// Stops to handle later: those of new threads whose creation has not been reported yet, and
  /// those of threads that the kernel woke while another one ran.
  std::map<pid_t, int> early_stops_;
  bool is_killing_ = false;  ///< kill() is running; ignore interrupts
};

}  // namespace
}  // namespace eddy::traced

std::unique_ptr<eddy::TracedLoop> eddy::make_traced_loop(std::uint64_t seed, Latency lateness,
                                                         bool power_fails) {
  return std::make_unique<traced::Tracer>(seed, lateness, power_fails);
}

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

#include <sched.h>

#include "tests/eddy/cluster/traced/file_calls.hpp"
#include "tests/eddy/cluster/traced/launch.hpp"
#include "tests/eddy/cluster/traced/spin_detector.hpp"
#include "tests/eddy/cluster/traced/syscalls.hpp"
#include "tests/eddy/cluster/traced/traced_loop.hpp"

namespace eddy {
namespace {

/// Returns the new thread of a clone event, or the thread's former id after an exec event.
pid_t tid_of_event(pid_t tid) {
  unsigned long message = 0;
  ptrace(PTRACE_GETEVENTMSG, tid, 0, &message);
  return static_cast<pid_t>(message);
}

/// Runs timers, threads and alarms in the order of their virtual times, and handles the threads'
/// stops: system calls, signals, new threads and programs, and exits.
class Tracer : public TracedLoop {
 public:
  Tracer(std::uint64_t seed, Latency lateness, bool power_fails)
      : random_(seed), power_fails_(power_fails), syscalls_(lateness) {
    // Nodes inherit this single processor, so none of them runs while the tracer inspects it.
    sched_getaffinity(0, sizeof processors_before_, &processors_before_);
    cpu_set_t only;
    CPU_ZERO(&only);
    CPU_SET(static_cast<std::size_t>(sched_getcpu()), &only);
    sched_setaffinity(0, sizeof only, &only);
  }
  ~Tracer() override { sched_setaffinity(0, sizeof processors_before_, &processors_before_); }

  Time now() const override { return machine_.now; }
  std::unique_ptr<NodeHost> make_host(Strings command, const std::string& id,
                                      const NodeLog::Options& log,
                                      NodeHost::OnMessage on_message) override;

  /// Starts and traces the node's process, and returns its id.
  pid_t start(TracedNode& node, const Strings& command, Streams streams) {
    const Pipe attached = make_pipe();
    fork_node(node, command, streams, attached);
    close(attached.read_end);
    constexpr long options = PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK |
                             PTRACE_O_TRACEEXEC | PTRACE_O_TRACESECCOMP | PTRACE_O_TRACESYSGOOD |
                             PTRACE_O_EXITKILL;
    if (ptrace(PTRACE_SEIZE, node.pid, 0, options) != 0) throw_errno("ptrace");
    add_thread(node, node.pid, node.pid);
    if (write(attached.write_end, "", 1) != 1) throw_errno("starting a node");
    wait_until_all_stopped();  // otherwise nodes that start together would race
    close(attached.write_end);
    return node.pid;
  }

  /// Kills the node's processes, and waits until they have exited.
  void kill(TracedNode& node) {
    is_killing_ = true;
    for (const auto& thread : node.threads) ::kill(thread->pid, SIGKILL);
    for (const auto& thread : node.threads) thread->set_state(ThreadState::running);
    while (!node.threads.empty())
      if (!handle_next_stop(0) && errno != EINTR) throw_errno("waitpid");
    is_killing_ = false;
  }

  /// Call when the node has new input.
  void offer_input(TracedNode& node) {
    node.wake_soon();
    node.end_short_sleeps();
    for (const auto& thread : node.threads) {  // some may poll or busy-wait for input
      spin_detector_.reset_backoff(*thread);
      if (thread->state() != ThreadState::ready) continue;
      if (thread->spin_count == 0 && !thread->was_preempted) continue;
      thread->spin_count = 0;
      thread->make_ready();
    }
    for (const auto& thread : node.threads)
      if (thread->state() == ThreadState::parked && thread->syscall == SYS_read)
        return thread->make_ready();
  }

 private:
  /// The next event: `thread` resumes, or `alarm` fires. If neither is set, the tracer checks the
  /// node for woken threads and reads its output.
  struct Due {
    Time time = Time::max();
    TracedNode* node = nullptr;
    TracedThread* thread = nullptr;
    const Alarms::Id* alarm = nullptr;
  };

  /// Lets threads run until a node may have written something or has ended, or a timer is due.
  void run_once() override {
    const Time timer = timers_.next_due().value_or(Time::max());
    for (Due due = find_due(); due.time <= timer && due.time < Time::max(); due = find_due()) {
      machine_.now = std::max(machine_.now, due.time);
      if (due.thread) {
        on_deadline(*due.thread);
      } else if (due.alarm) {
        due.node->wake_soon();
        const Alarms::Id id = *due.alarm;  // firing may remove the alarm
        syscalls_.alarms().fire(id);
        if (id.second < 0) syscalls_.interrupt_parked(*due.node);  // by SIGALRM
      } else if (due.node->next_wake <= machine_.now) {
        wake(*due.node);
      }
      wait_until_all_stopped();
      if (due.thread || due.alarm) continue;
      due.node->next_read = Time::max();
      poll_files(Time(0));
      return;
    }
    machine_.now = std::max(machine_.now, next_timer());
    timers_.pop_due(timer)();
  }

  Due find_due() {
    Due due;
    for (TracedNode* const node : machine_.nodes) {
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
    for (const auto& [id, alarm] : syscalls_.alarms().pending())
      if (const Time time = alarm.node->clock.to_global(alarm.deadline);
          time < due.time && !alarm.node->paused)
        due = {time, alarm.node, nullptr, &id};
    return due;
  }

  /// Resumes a ready thread, or ends the wait of a parked or blocked one.
  void on_deadline(TracedThread& thread) {
    thread.clear_deadline();
    if (thread.state() == ThreadState::ready) return thread.resume(Until::next_stop);
    syscalls_.time_out(thread);
    if (thread.state() != ThreadState::blocked) return;
    if (!mark_running(thread)) ptrace(PTRACE_INTERRUPT, thread.tid, 0, 0);
  }

  /// Lets the threads that the kernel has woken finish their system calls.
  void wake(TracedNode& node) {
    node.next_wake = Time::max();
    const auto is_busy = [](const auto& thread) {
      return thread->state() == ThreadState::ready ||
             (thread->state() == ThreadState::blocked && thread->is_printing());
    };
    if (std::ranges::none_of(node.threads, is_busy)) node.prints = 0;
    for (std::size_t i = 0; i < node.threads.size(); ++i) {
      TracedThread& thread = *node.threads[i];
      if (thread.state() != ThreadState::blocked) continue;
      if (!early_stops_.contains(thread.tid) && thread.is_asleep()) continue;
      mark_running(thread);
      wait_until_all_stopped();
    }
  }

  /// Handles stops until no thread is running.
  void wait_until_all_stopped() {
    while (!machine_.running.empty()) {
      TracedThread& thread = *machine_.running.front();
      if (thread.stops_after_call())
        sched_yield();
      else
        spin_detector_.schedule_check(thread);
      if (handle_next_stop(thread.stops_after_call() ? WNOHANG : 0)) continue;
      if (!thread.stops_after_call() && errno != EINTR) throw_errno("waitpid");
      if (is_interrupted() && !is_killing_) throw Interrupted();
      if (thread.is_asleep()) {
        if (!handle_next_stop(WNOHANG)) thread.set_state(ThreadState::blocked);  // unless it exited
      } else if (!thread.stops_after_call() && spin_detector_.charge_cpu(thread)) {
        if (on_computing) on_computing(thread.node.host.id());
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
    if (event == PTRACE_EVENT_STOP && !new_threads_.contains(thread.tid)) {
      const auto [pause, stop] = spin_detector_.on_interrupt(thread);
      if (stop) return handle_stop(thread, *stop);
      return pause > Time(0) ? thread.make_ready(pause) : thread.keep_running();
    }
    if (!thread.stops_after_call()) thread.spin_count = thread.node.page->spin_count;
    spin_detector_.on_stop(thread, event == PTRACE_EVENT_SECCOMP);
    if (WIFEXITED(status) || WIFSIGNALED(status)) return handle_exit(thread, status);

    switch (event) {
      case PTRACE_EVENT_SECCOMP:
        syscalls_.begin_call(thread);
        if (thread.syscall == SYS_exit_group) run_to_exit(thread);
        return;
      case PTRACE_EVENT_EXEC:
        prepare_program(thread);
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
    if (!node.has_program) {  // the namespace's first process has started the node (fork_node)
      node.pid = child;
      ptrace(PTRACE_DETACH, thread.tid, 0, 0);
      remove_thread(thread);
      return add_thread(node, child, child);
    }
    const bool is_thread =
        std::filesystem::exists(fmt::format("/proc/{}/task/{}", thread.pid, child));
    if (node.other_inputs.contains(thread.pid)) node.other_inputs.insert(child);
    thread.in_vfork = is_vfork;
    thread.set_state(ThreadState::ready);
    add_thread(node, child, is_thread ? thread.pid : child);
    wait_until_all_stopped();
    return thread.in_vfork ? thread.resume(Until::end_of_syscall) : thread.make_ready();
  }

  void handle_signal(TracedThread& thread, int signal) {
    const ProcFile status(thread.tid, "status");
    const bool is_caught = status.number("SigCgt", 16) & signal_bit(signal);
    const bool is_effective = effective_signals(status) & signal_bit(signal);
    const bool only_stops = SIGSTOP <= signal && signal <= SIGTTOU;
    if (is_caught) syscalls_.abandon_wait(thread);
    thread.signal = signal;
    if (is_effective && !is_caught && !only_stops) return run_to_exit(thread);
    thread.make_ready();
  }

  void handle_exit(TracedThread& thread, int status) {
    TracedNode& node = thread.node;
    const pid_t tid = thread.tid;
    const bool is_process = tid == thread.pid;
    if (tid == node.pid) node.status = status;
    remove_thread(thread);
    node.wake_soon();
    node.mark_killed_threads();
    if (!is_process) return;
    syscalls_.alarms().cancel_all(tid);
    syscalls_.interrupt_parked(node);  // by SIGCHLD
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
      if (!handle_next_stop(0) && errno != EINTR) throw_errno("waitpid");
  }

  void add_thread(TracedNode& node, pid_t tid, pid_t pid) {
    node.threads.push_back(std::make_unique<TracedThread>(node, tid, pid));
    threads_[tid] = node.threads.back().get();
    mark_running(*node.threads.back());
  }

  void remove_thread(TracedThread& thread) {
    syscalls_.abandon_wait(thread);
    spin_detector_.remove(thread);
    early_stops_.erase(thread.tid);
    new_threads_.erase(thread.tid);
    threads_.erase(thread.tid);
    std::erase_if(thread.node.threads, [&](const auto& each) { return each.get() == &thread; });
  }

  cpu_set_t processors_before_;
  Random random_;
  bool power_fails_;
  Machine machine_;
  SyscallEmulator syscalls_;
  SpinDetector spin_detector_;
  std::map<pid_t, TracedThread*> threads_;
  std::set<pid_t> new_threads_;  ///< those whose first stop has not been handled
  /// Stops to handle later: those of new threads whose creation has not been reported yet, and
  /// those of threads that the kernel woke while another one ran.
  std::map<pid_t, int> early_stops_;
  bool is_killing_ = false;  ///< kill() is running; ignore interrupts
};

/// The host of a node whose processes the tracer runs.
class TracedHost : public ProcessHost {
 public:
  TracedHost(Tracer& tracer, Machine& machine, Random random, const Strings& command,
             const std::string& id, const NodeLog::Options& log, OnMessage on_message,
             bool power_fails)
      : ProcessHost(tracer, command, id, log, std::move(on_message)),
        tracer_(tracer),
        node_(*this, machine, random, directory()) {
    if (power_fails) node_.disk = std::make_unique<Disk>(directory());
  }
  ~TracedHost() override {
    tracer_.kill(node_);  // even if it was interrupted while starting
    kill();
  }

  void kill() override {
    ProcessHost::kill();
    node_.paused = false;
  }
  void pause() override { node_.paused = true; }
  void resume() override { node_.paused = false; }
  void set_clock_rate(double rate) override { node_.clock.set_rate(rate, node_.machine.now); }
  void reseed(Random random) override { node_.random = random; }
  Strings lose_unsynced() override {
    Strings changed;
    use_disk(node_, [&](Disk& disk) { changed = disk.lose_unsynced(node_.random); });
    return changed;
  }
  void deliver(const Message& message) override {
    ProcessHost::deliver(message);
    write_input();
  }
  std::string note() const override {
    if (!node_.outside_file.empty())
      return "wrote to " + node_.outside_file + ", outside its directory: " +
             (node_.disk ? "power failures do not affect that file, and " : "") +
             "other nodes and seeds see the same file, so a seed may not repeat";
    if (!node_.nondeterminism.empty()) return node_.nondeterminism + ", so a seed may not repeat";
    if (node_.was_slowed_down)
      return "printed continuously, so eddy slowed it down; leave out --simulate for full speed";
    if (std::error_code error; node_.disk && !node_.syncs_names && !is_empty(directory(), error))
      return "never synced a directory: POSIX lets a power failure remove even its synced files, "
             "but eddy keeps them, as ext4 does";
    return ProcessHost::note();
  }

 private:
  pid_t start_process(const Strings& command, Streams streams) override {
    return tracer_.start(node_, command, streams);
  }
  int end_process(bool /*is_exiting*/) override {
    tracer_.kill(node_);
    return node_.status;
  }

  // Each of these may unblock a thread that waits for the pipe.
  void write_input() override {
    ProcessHost::write_input();
    tracer_.offer_input(node_);
  }
  void read_output() override {
    node_.wake_soon();
    ProcessHost::read_output();
  }
  void read_log() override {
    node_.wake_soon();
    ProcessHost::read_log();
  }

  Tracer& tracer_;
  TracedNode node_;
};

std::unique_ptr<NodeHost> Tracer::make_host(Strings command, const std::string& id,
                                            const NodeLog::Options& log,
                                            NodeHost::OnMessage on_message) {
  return std::make_unique<TracedHost>(*this, machine_, random_.split(), command, id, log,
                                      std::move(on_message), power_fails_);
}

}  // namespace

std::unique_ptr<TracedLoop> make_traced_loop(std::uint64_t seed, Latency lateness,
                                             bool power_fails) {
  return std::make_unique<Tracer>(seed, lateness, power_fails);
}

}  // namespace eddy

#pragma once

// The threads of a traced node, and the virtual times at which they run.

#include <set>

#include "tests/eddy/cluster/process_host.hpp"
#include "tests/eddy/cluster/traced/disk.hpp"
#include "tests/eddy/cluster/traced/inspect.hpp"
#include "tests/eddy/cluster/traced/launcher.hpp"

namespace eddy::traced {

class TracedNode;
class TracedThread;

/// The virtual time that a thread takes between two stops, and to wake up.
constexpr Time max_step_delay = 2us;
constexpr Time max_wake_delay = 10us;

/// In order of priority. A node keeps the latest note of each kind.
enum class NoteKind { outside_file, nondeterminism, slowed_down };

/// Where a thread stops: at the next call that the tracer handles, or when its current one returns.
enum class Until { next_stop, end_of_syscall, end_of_vfork };

/// Lets the threads that share the tracer's processor run for a moment.
void yield_to_nodes();

/// The part of the tracer (tracer.cpp) that a node uses.
class NodeTracer {
 public:
  virtual ~NodeTracer() = default;
  /// Returns a process id that no node of this trial has had, not even before a restart.
  virtual pid_t new_pid() = 0;
  /// Handles the stops of the node's new process until it waits.
  virtual void follow(TracedNode& node, pid_t pid) = 0;
  /// Kills the node's processes, and waits until they have exited.
  virtual void kill(TracedNode& node) = 0;
  virtual void remove(TracedNode& node) = 0;
};

/// A node's processes, with the clock, random numbers and files that they share. The tracer decides
/// when they run.
class TracedNode final : public ProcessHost {
 public:
  TracedNode(PollLoop& loop, NodeTracer& tracer, const NodeProgram& program, const std::string& id,
             const NodeLog::Options& log, OnMessage on_message, Random seed, bool power_fails);
  ~TracedNode() override;

  void pause() override { is_paused_ = true; }
  void resume() override { is_paused_ = false; }
  void set_clock_rate(double rate) override { clock_.set_rate(rate, now()); }
  void reseed(Random seed) override { random_ = seed; }
  Strings lose_unsynced() override;
  void deliver(const Message& message) override {
    ProcessHost::deliver(message);
    write_input();
  }
  std::string note() const override;
  void add_note(NoteKind kind, const std::string& text) { notes_[kind] = text; }
  Random& random() { return random_; }
  std::uint64_t make_pipe_file(const std::string& name) { return launcher_.make_pipe_file(name); }
  void fill_random_pipe() { launcher_.fill_random_pipe(); }

  /// False while the node's process still runs eddy's code.
  bool has_program() const { return has_program_; }
  void on_exec(pid_t tid) {
    has_program_ = true;
    launcher_.patch_program(tid);
  }
  void on_exit(pid_t tid, int status) { exit_status_ = tid == pid_ ? status : exit_status_; }
  /// Call when the standard input of a process may no longer be eddy's pipe.
  void on_input_replaced(pid_t process) {
    if (has_program_) other_inputs_.insert(process);
  }
  bool has_other_input(pid_t process) const { return other_inputs_.contains(process); }

  /// In the order of their creation.
  const std::vector<std::unique_ptr<TracedThread>>& threads() const { return threads_; }
  TracedThread& add_thread(pid_t tid, pid_t pid);
  void remove_thread(const TracedThread& thread);
  /// Marks stopped threads that were killed with their process as running, to collect their exits.
  void mark_killed_threads();

  /// Advances the node's monotonic clock to the loop's time, and returns it.
  Time advance_clock();
  /// Returns how far the clock `id` is ahead of the monotonic clock.
  Time clock_offset(std::uint64_t id) const {
    const bool is_wall = id == CLOCK_REALTIME || id == CLOCK_REALTIME_COARSE || id == CLOCK_TAI;
    return Time(is_wall ? launcher_.clock_page().wall_offset_ns : 0);
  }
  /// Converts a deadline on the node's clock to the loop's time. It is never due during a pause.
  Time due_time(Time local) const { return is_paused_ ? Time::max() : clock_.to_global(local); }

  /// Returns the next thread to resume, and when. Null means a check for woken threads and output.
  std::pair<Time, TracedThread*> next_event() const;
  /// Updates the clock, and plans the checks for what the thread may do once it runs.
  void prepare_to_resume(const TracedThread& resuming, Until until);
  /// Call when threads that are blocked in the kernel may have been woken.
  void wake_soon();
  bool is_wake_due() const { return next_wake_ <= now(); }
  /// Call just before performing that check.
  void before_wake_check();
  void on_output_checked() { next_read_ = Time::max(); }

  bool has_disk() const { return disk_ != nullptr; }
  /// Calls `use` if the node has a disk, and turns its errors into a NodeFailure.
  void use_disk(const std::function<void(Disk&)>& use);
  void on_directory_synced() { has_synced_directory_ = true; }

  const std::string working_directory = directory() / "";  ///< with a trailing slash

 private:
  pid_t start_process(const NodeProgram& program, StandardStreams streams) override;
  int end_process(bool is_exiting) override;

  void finish_woken_calls() const;

  // Each of these may unblock a thread that waits for the pipe.
  void write_input() override;
  void read_output() override {
    finish_woken_calls();
    ProcessHost::read_output();
    wake_soon();
  }
  void read_log() override {
    finish_woken_calls();
    ProcessHost::read_log();
    wake_soon();
  }

  NodeTracer& tracer_;
  Random random_;
  Launcher launcher_;
  SkewedClock clock_;
  std::unique_ptr<Disk> disk_;  ///< null unless its power may fail
  bool has_synced_directory_ = false;
  std::map<NoteKind, std::string> notes_;

  pid_t pid_ = -1;  ///< the process that runs the program, or will
  int exit_status_ = 0;
  bool has_program_ = false;
  std::set<pid_t> other_inputs_;
  std::vector<std::unique_ptr<TracedThread>> threads_;

  bool is_paused_ = false;
  Time next_wake_ = Time::max();  ///< when to check for threads woken by the kernel
  Time next_read_ = Time::max();  ///< when to read the node's output
  int prints_ = 0;                ///< see Pacing
};

enum class ThreadState {
  running,  ///< it has resumed, or is new or killed; the tracer waits for its next stop
  ready,    ///< stopped; it resumes at its deadline
  parked,   ///< stopped at an emulated wait, until its deadline, a wake-up, a signal or input
  blocked   ///< asleep in the kernel, until the kernel wakes it or its deadline comes
};

/// A thread under ptrace(2). Its times are on the node's monotonic clock.
class TracedThread {
 public:
  TracedThread(TracedNode& its_node, pid_t its_tid, pid_t its_pid, Pacing its_pacing);
  ~TracedThread();

  ThreadState state() const { return state_; }
  void set_state(ThreadState state) {
    state_ = state;
    arrival_ = ++last_arrival;
  }
  /// Orders the threads by when they entered their current states.
  std::uint64_t arrival() const { return arrival_; }
  bool stops_after_call() const { return until_ != Until::next_stop; }
  bool is_executing() const;
  /// Whether it sleeps in the kernel, or has exited and waits for the rest of its process.
  bool is_asleep() const;
  bool is_stopped() const { return state_letter() == 't'; }

  /// Returns the latest time at which it resumes.
  Time deadline() const { return deadline_; }
  void clear_deadline() { deadline_ = Time::max(); }
  /// Restores the deadline of a sleep that Pacing has stretched.
  void end_short_sleep() {
    const Time original = pacing.end_stretch();
    if (original != Time::max()) deadline_ = std::max(original, node.advance_clock());
  }
  /// Schedules a stopped thread to resume after `delay` and the random duration of a step.
  void make_ready(Time delay = Time(0));
  void park(Time deadline) {
    deadline_ = deadline;
    set_state(ThreadState::parked);
  }
  /// Lets a stopped thread run, at the loop's current time.
  void resume(Until until);
  /// Continues after a stop that takes no virtual time.
  void keep_running() { keep_running(until_); }
  void keep_running(Until until) {
    until_ = until;
    ptrace(stops_after_call() ? PTRACE_SYSCALL : PTRACE_CONT, tid, 0, signal_);
    signal_ = 0;
  }
  void deliver_on_resume(int signal) { signal_ = signal; }

  /// Cancels the system call that the thread has just entered, and lets it make the call again.
  void reenter_syscall() {
    Registers registers = get_registers(tid);
    registers.begin_call(registers.call_instruction(), registers.call());
    registers.replace_call(tid, -1);
    set_registers(tid, registers);
    keep_running();
  }
  /// Call when it has stopped on entry to a system call.
  void enter_syscall() {
    pacing.on_call(/*follows_sleep=*/call_ == SYS_nanosleep);
    registers_ = get_registers(tid);
    call_ = registers_.call();
  }
  /// Its most recent system call, and the arguments of that call.
  std::uint64_t call() const { return call_; }
  std::uint64_t arg(int index) const { return Registers(registers_)[index]; }
  bool is_writing() const { return call_ == SYS_write || call_ == SYS_writev; }
  /// Makes the kernel see `infinite` in this argument. The thread times out at `deadline` instead.
  void replace_timeout(int index, std::uint64_t infinite, Time deadline) {
    deadline_ = deadline;
    Registers changed = registers_;
    changed[index] = infinite;
    set_registers(tid, changed);
  }
  /// Makes the kernel open a file instead of running the call. `path` is an address in the thread.
  void open_instead(std::uint64_t path, std::uint64_t flags) {
    Registers changed = registers_;
    changed.replace_call(tid, SYS_openat);
    changed[1] = path;  // it is absolute, so the first argument is ignored
    changed[2] = flags;
    set_registers(tid, changed);
  }
  /// Sets the call's result, and restores its arguments.
  void set_result(std::int64_t result) {
    registers_.result() = static_cast<std::uint64_t>(result);
    set_registers(tid, registers_);
  }
  /// Completes the call with this result, bypassing the kernel, and makes the thread ready.
  void complete_call(std::int64_t result, Time delay = Time(0)) {
    registers_.replace_call(tid, -1);
    set_result(result);
    make_ready(delay);
  }

  TracedNode& node;
  const pid_t tid;
  const pid_t pid;
  Pacing pacing;

 private:
  char state_letter() const;

  static inline std::uint64_t last_arrival = 0;
  int stat_fd_;     ///< /proc/TID/stat
  int syscall_fd_;  ///< /proc/TID/syscall
  ThreadState state_ = ThreadState::ready;
  Time deadline_ = Time::max();
  std::uint64_t arrival_ = 0;
  Until until_ = Until::next_stop;
  int signal_ = 0;
  std::uint64_t call_ = 0;
  Registers registers_ = {};  ///< on entry to that call
};

}  // namespace eddy::traced

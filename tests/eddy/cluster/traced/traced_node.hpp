#pragma once

// The threads of a traced node, and the virtual times at which they run.

#include <set>

#include "tests/eddy/cluster/process_host.hpp"
#include "tests/eddy/cluster/traced/disk.hpp"
#include "tests/eddy/cluster/traced/inspect.hpp"

namespace eddy {

class TracedThread;

/// The virtual time at which a trial begins. Some programs treat time 0 as unset.
constexpr Time boot_time = 1000s;
/// Linux ends waits up to this much late (prctl(2), PR_SET_TIMERSLACK).
constexpr Time timer_slack = 50us;

/// Memory shared with the tracer, from which a node reads its clock without a system call.
struct ClockPage {
  std::int64_t monotonic_ns = 0;
  std::int64_t wall_offset_ns = 0;  ///< wall clock minus monotonic clock
  std::int64_t spin_count = 0;      ///< of the running thread; see TracedThread::count_as_spin()

  /// After this many clock reads in a row, the clock's code calls the tracer (launch.cpp).
  static constexpr std::int64_t reads_per_call = 100;
  /// The first clock read takes this long, the second twice as long, and so on. A thread that
  /// spins therefore makes progress, and one that times its own work never measures 0.
  static constexpr std::int64_t clock_read_ns = 40;
};

/// A named pipe that replaces a node's /dev/random and /dev/urandom.
struct RandomPipe {
  RandomPipe();
  ~RandomPipe() { close(fd); }

  /// Call before a process reads random numbers.
  void fill(Random& random) const;

  TemporaryDirectory directory;
  std::filesystem::path path = directory.path() / "random";
  int fd;
};

/// TracedNode::note() returns the last note of the first of these kinds that has any.
enum class NoteKind { outside_file, nondeterminism, slowed_down };

/// A node's processes, with the clock, random numbers and files that they share. The tracer
/// (tracer.cpp) decides when they run.
class TracedNode : public ProcessHost {
 public:
  TracedNode(PollLoop& loop, const Strings& command, const std::string& id,
             const NodeLog::Options& log, OnMessage on_message, Random seed, bool power_fails);
  ~TracedNode() override;

  void kill() override {
    ProcessHost::kill();
    is_paused_ = false;
  }
  void pause() override { is_paused_ = true; }
  void resume() override { is_paused_ = false; }
  void set_clock_rate(double rate) override { clock_.set_rate(rate, event_loop_.now()); }
  void reseed(Random seed) override { random = seed; }
  Strings lose_unsynced() override;
  void deliver(const Message& message) override {
    ProcessHost::deliver(message);
    write_input();
  }
  std::string note() const override;
  void add_note(NoteKind kind, const std::string& text) { notes_[kind] = text; }

  /// Forks the process of the node with this index, and returns its id. Once the caller traces the
  /// child, it must write a byte to `attached`. The child then runs `command`; see launch.cpp.
  pid_t fork_process(int index, const Strings& command, Streams streams, Pipe attached);
  /// Call when a thread has stopped in execve(), before the new program runs.
  void on_exec(pid_t tid);
  /// Call when a thread has exited and has been removed.
  void on_exit(pid_t tid, int status);
  /// False while the node's process still runs eddy's code.
  bool has_program() const { return has_program_; }
  pid_t pid() const { return pid_; }
  int exit_status() const { return exit_status_; }
  /// Call when the standard input of a process may no longer be eddy's pipe.
  void on_input_replaced(pid_t process);
  bool has_other_input(pid_t process) const { return other_inputs_.contains(process); }

  /// In the order of their creation.
  const std::vector<std::unique_ptr<TracedThread>>& threads() const { return threads_; }
  void add_thread(std::unique_ptr<TracedThread> thread);
  void remove_thread(const TracedThread& thread);
  /// Marks stopped threads that were killed with their process as running, to collect their exits.
  void mark_killed_threads();

  /// Advances the node's monotonic clock to the loop's time, and returns it.
  Time advance_clock();
  /// Returns how far the clock `id` is ahead of the monotonic clock.
  Time clock_offset(std::uint64_t id) const;
  /// Converts a deadline on the node's clock to the loop's time. It is never due during a pause.
  Time due_time(Time local) const { return is_paused_ ? Time::max() : clock_.to_global(local); }

  /// Returns the next thread to resume, and when. Null means a check for woken threads and output.
  std::pair<Time, TracedThread*> next_event() const;
  /// Call when threads that are blocked in the kernel may have been woken.
  void wake_soon();
  bool is_wake_due() const { return next_wake_ <= event_loop_.now(); }
  /// Call just before performing that check.
  void before_wake_check();
  void on_output_checked() { next_read_ = Time::max(); }
  void record_print() { ++prints_; }

  bool has_disk() const { return disk_ != nullptr; }
  /// Calls `use` if the node has a disk, and turns its errors into a NodeFailure.
  void use_disk(const std::function<void(Disk&)>& use);
  void on_directory_synced() { has_synced_directory_ = true; }

  Random random;
  const RandomPipe random_pipe;
  const std::string working_directory;  ///< with a trailing slash

 private:
  friend TracedThread;  // a thread that resumes updates the clock page and plans the next checks

  // Each of these may unblock a thread that waits for the pipe.
  void write_input() override;
  void read_output() override {
    wake_soon();
    ProcessHost::read_output();
  }
  void read_log() override {
    wake_soon();
    ProcessHost::read_log();
  }

  const EventLoop& event_loop_;
  SkewedClock clock_;
  int page_id_;  ///< shared memory id of `page_`
  ClockPage* page_;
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
  int prints_ = 0;                ///< since the node was last idle
};

enum class ThreadState {
  running,  ///< it has resumed, or is new or killed; the tracer waits for its next stop
  ready,    ///< stopped; it resumes at its deadline
  parked,   ///< stopped at an emulated wait, until its deadline, a wake-up, a signal or input
  blocked   ///< asleep in the kernel, until the kernel wakes it or its deadline comes
};

/// Where a thread stops: at the next call that the tracer handles, or when its current one returns.
enum class Until { next_stop, end_of_syscall, end_of_vfork };

/// A thread under ptrace(2). Its times are on the node's monotonic clock.
class TracedThread {
 public:
  /// The thread is in `running` exactly while its state is `running`.
  TracedThread(TracedNode& its_node, pid_t its_tid, pid_t its_pid,
               std::vector<TracedThread*>& running);
  ~TracedThread();

  ThreadState state() const { return state_; }
  void set_state(ThreadState state);
  bool stops_after_call() const { return until_ != Until::next_stop; }
  bool is_executing() const;
  /// Whether it sleeps in the kernel, or has exited and waits for the rest of its process.
  bool is_asleep() const;
  bool is_stopped() const { return state_letter() == 't'; }

  /// Returns the latest time at which it resumes.
  Time deadline() const { return deadline_; }
  void clear_deadline() { deadline_ = short_sleep_ = Time::max(); }
  /// Schedules a stopped thread to resume after `delay` and the random duration of a step.
  void make_ready(Time delay = Time(0));
  void park(Time deadline);
  /// Lets a stopped thread run, at the loop's current time.
  void resume(Until until);
  /// Continues after a stop that takes no virtual time.
  void keep_running() { keep_running(until_); }
  void keep_running(Until until);
  void deliver_on_resume(int signal) { signal_ = signal; }

  /// Call when it has stopped on entry to a system call.
  void enter_syscall();
  /// Its most recent system call, and the arguments of that call.
  std::uint64_t call() const { return call_; }
  std::uint64_t arg(int index) const { return Registers(registers_)[index]; }
  bool is_printing() const { return call_ == SYS_write || call_ == SYS_writev; }
  /// Makes the kernel see `infinite` in this argument. The thread times out at `deadline` instead.
  void replace_timeout(int index, std::uint64_t infinite, Time deadline);
  /// Sets the call's result, and restores its arguments.
  void set_result(std::int64_t result);
  /// Completes the call with this result, bypassing the kernel, and makes the thread ready.
  void complete_call(std::int64_t result);
  /// Lets the call run without taking virtual time or a random number.
  void run_free_call();

  /// Call when it has been parked for a sleep. A sleep under 1 ms is stretched for as long as the
  /// node is idle, because polling threads such as Go's sysmon would otherwise dominate the run.
  void stretch_short_sleep(Time now, Time end);
  void end_short_sleep();

  /// Marks the call as one that only reads the clock or the process id, polls files, or yields.
  /// Each such call in a row takes longer than the last, for up to `limit` calls.
  void count_as_spin(std::int64_t limit = INT64_MAX);
  /// Counts its clock reads since the last stop as spins. Returns whether there were any.
  bool count_clock_reads();
  /// Pauses a thread that was interrupted outside a system call. The pauses grow up to `max_pause`,
  /// until it makes a call or its node receives input.
  void preempt(Time max_pause);
  bool was_preempted() const { return was_preempted_; }
  /// Call when it has reached another stop, or has left its loop.
  void on_progress(bool enters_syscall);
  /// Cuts its pause short if it spins or busy-waits, as it may be waiting for this input.
  void on_input();

  TracedNode& node;
  const pid_t tid;
  const pid_t pid;

 private:
  char state_letter() const;

  std::vector<TracedThread*>& running_;
  int stat_fd_;     ///< /proc/TID/stat
  int syscall_fd_;  ///< /proc/TID/syscall
  ThreadState state_ = ThreadState::ready;
  Until until_ = Until::next_stop;
  int signal_ = 0;
  std::uint64_t call_ = 0;
  Registers registers_ = {};  ///< on entry to that call
  Time deadline_ = Time::max();
  Time short_sleep_ = Time::max();  ///< the original deadline of a stretched sleep
  Time idle_sleep_{0};              ///< the stretched length of that sleep
  int free_calls_ = 0;              ///< since it was last ready
  std::int64_t spin_count_ = 0;
  std::int64_t spins_before_call_ = 0;
  bool was_preempted_ = false;
  Time backoff_{0};  ///< how long its last preemption lasted
};

}  // namespace eddy

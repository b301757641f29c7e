#pragma once

// The threads of a traced node, and the virtual times at which they run.

#include <set>

#include "tests/eddy/cluster/process_host.hpp"
#include "tests/eddy/cluster/traced/disk.hpp"
#include "tests/eddy/cluster/traced/inspect.hpp"

namespace eddy {

struct TracedNode;
class TracedThread;

/// The simulated machine on which all nodes run.
struct Machine {
  static constexpr Time boot_time = 1000s;  ///< some programs treat time 0 as unset

  Time now = boot_time;
  std::vector<TracedNode*> nodes;
  std::vector<TracedThread*> running;  ///< in the order in which they resumed
};

/// Memory shared with the tracer, from which a node reads its clock without a system call.
struct ClockPage {
  std::int64_t monotonic_ns = 0;
  std::int64_t wall_offset_ns = 0;  ///< wall clock minus monotonic clock
  std::int64_t spin_count = 0;      ///< of the running thread; see TracedThread::spin_count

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

/// A node's processes, with the clock, random numbers and files that they share.
struct TracedNode {
  TracedNode(ProcessHost& its_host, Machine& its_machine, Random seed,
             const std::filesystem::path& its_directory);
  ~TracedNode();

  /// Advances the node's monotonic clock to the machine's time, and returns it.
  Time advance_clock();
  /// Returns how far the clock `id` is ahead of the monotonic clock.
  Time clock_offset(std::uint64_t id) const;
  /// Call when threads that are blocked in the kernel may have been woken.
  void wake_soon();
  /// Restores the requested length of all sleeps; see TracedThread::stretch_short_sleep().
  void end_short_sleeps();
  /// Marks stopped threads that were killed with their process as running, to collect their exits.
  void mark_killed_threads();

  ProcessHost& host;
  Machine& machine;
  Random random;
  RandomPipe random_pipe;
  SkewedClock clock;
  int page_id;  ///< shared memory id of `page`
  ClockPage* page;
  std::string directory;       ///< working directory, with a trailing slash
  std::unique_ptr<Disk> disk;  ///< null unless its power may fail

  pid_t pid = -1;                ///< the program's process
  int status = 0;                ///< wait status of `pid`, once it has exited
  bool has_program = false;      ///< false while `pid` still runs eddy's code
  std::set<pid_t> other_inputs;  ///< processes whose standard input may not be eddy's pipe
  std::vector<std::unique_ptr<TracedThread>> threads;  ///< in the order of their creation

  bool paused = false;
  Time next_wake = Time::max();  ///< when to check for threads woken by the kernel
  Time next_read = Time::max();  ///< when to read the node's output
  Time time_slice{0};            ///< the CPU time after which SpinDetector preempts a thread
  int prints = 0;                ///< number of prints since the node was last idle

  // For NodeHost::note().
  std::string outside_file;      ///< the last file it wrote outside `directory`
  std::string nondeterminism;    ///< why a seed may not repeat, such as "reads FILE"; may be empty
  bool was_slowed_down = false;  ///< because it printed too much
  bool syncs_names = false;      ///< it has synced a directory
};

enum class ThreadState {
  running,  ///< it has resumed, or is new or killed; the tracer waits for its next stop
  ready,    ///< stopped; it resumes at its deadline
  parked,   ///< stopped at an emulated wait, until its deadline, a wake-up, a signal or input
  blocked   ///< asleep in the kernel, until the kernel wakes it or its deadline comes
};

/// Where a thread stops: at the next call that the tracer handles, or when its current one returns.
enum class Until { next_stop, end_of_syscall };

/// A thread under ptrace(2). Its times are on the node's monotonic clock.
class TracedThread {
 public:
  TracedThread(TracedNode& its_node, pid_t its_tid, pid_t its_pid);
  ~TracedThread();

  ThreadState state() const { return state_; }
  void set_state(ThreadState state);
  bool stops_after_call() const { return until_ == Until::end_of_syscall; }
  bool is_printing() const { return syscall == SYS_write || syscall == SYS_writev; }
  /// Whether it sleeps in the kernel, or has exited and waits for the rest of its process.
  bool is_asleep() const;

  /// Schedules a stopped thread to resume after `delay` and the random duration of a step.
  void make_ready(Time delay = Time(0));
  /// Completes its system call with this result, bypassing the kernel, and makes it ready.
  void complete_call(std::int64_t result);
  /// Lets a stopped thread run, at the machine's current time.
  void resume(Until until);
  /// Continues after a stop that takes no virtual time.
  void keep_running() { keep_running(until_); }
  void keep_running(Until until);

  /// Call when it has stopped on entry to a system call. Sets `syscall` and `registers`.
  void enter_syscall();
  /// Call when it has been parked for a sleep. A sleep under 1 ms is stretched for as long as the
  /// node is idle, because polling threads such as Go's sysmon would otherwise dominate the run.
  void stretch_short_sleep(Time now, Time end);
  void clear_deadline() { deadline = short_sleep_ = Time::max(); }

  TracedNode& node;
  const pid_t tid;
  const pid_t pid;
  Time deadline = Time::max();  ///< when it resumes at the latest
  std::uint64_t syscall = 0;    ///< its most recent system call
  Registers registers = {};     ///< on entry to that call
  bool changes_file = false;    ///< that call changes the node's Disk
  int file_calls = 0;           ///< consecutive ones that took no virtual time
  /// Counts consecutive calls that only read the clock or the process id, poll files, or yield.
  std::int64_t spin_count = 0;
  int signal = 0;  ///< to deliver when it resumes
  bool in_vfork = false;
  bool was_preempted = false;  ///< by SpinDetector, and has not reached a stop since

 private:
  friend TracedNode;

  bool is_executing() const;
  char state_letter() const;

  ThreadState state_ = ThreadState::ready;
  Until until_ = Until::next_stop;
  int stat_fd_;                     ///< /proc/TID/stat
  int syscall_fd_;                  ///< /proc/TID/syscall
  Time short_sleep_ = Time::max();  ///< the original deadline of a stretched sleep
  Time idle_sleep_{0};              ///< the stretched length of that sleep
};

/// Linux ends waits up to this much late (prctl(2), PR_SET_TIMERSLACK).
constexpr Time timer_slack = 50us;

}  // namespace eddy

#pragma once

#include <sched.h>

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tests/eddy/cluster/os.hpp"
#include "tests/eddy/cluster/process_host.hpp"
#include "tests/eddy/cluster/traced/disk.hpp"
#include "tests/eddy/cluster/traced/processor.hpp"
#include "tests/eddy/cluster/traced/traced_loop.hpp"

namespace eddy {

/// The clock as a node reads it, without a system call: memory that it shares with the tracer.
struct ClockPage {
  std::int64_t monotonic_ns = 0;
  std::int64_t wall_offset_ns = 0;  ///< wall clock minus monotonic clock
  std::int64_t polls = 0;           ///< of the running thread; see TracedThread::polls

  /// After this many clock reads in a row, the clock's code calls the tracer (launch.cpp).
  static constexpr std::int64_t reads_per_call = 100;
  /// The first clock read takes this long, the second twice as long, and so on. So a thread that
  /// spins makes progress, and one that times its own work finds that it takes some time.
  static constexpr std::int64_t clock_read_ns = 40;
};

/// A named pipe that takes the place of a node's /dev/random and /dev/urandom.
struct RandomPipe {
  RandomPipe();
  ~RandomPipe() { close(fd); }

  /// To be called before a process reads random numbers.
  void fill(Random& random) const;

  TemporaryDirectory directory;
  std::filesystem::path path = directory.path() / "random";
  int fd;
};

struct TracedThread;

/// A node's processes and their threads.
struct TracedNode {
  TracedNode(ProcessHost& its_host, Random seed);
  ~TracedNode();

  /// Calls `use` if the node has a disk, and turns its errors into a NodeFailure.
  void use_disk(const std::function<void(Disk&)>& use) const;

  ProcessHost& host;
  Random random;
  SkewedClock clock;
  int page_id;  ///< of the shared memory
  ClockPage* page;
  bool paused = false;
  std::unique_ptr<Disk> disk = {};  ///< only if its power may fail
  bool syncs_names = false;         ///< it has synced a directory
  RandomPipe random_pipe = {};
  std::string directory = {};     ///< in which it runs, with a final slash
  std::string outside_file = {};  ///< the last file elsewhere that it wrote to

  pid_t pid = -1;   ///< of its program's process
  pid_t init = -1;  ///< the first process of its PID namespace, until it has started `pid`
  std::optional<int> status;  ///< of that process, as waitpid() returns it, once it has ended
  /// Processes whose standard input may not be the pipe from eddy.
  std::set<pid_t> other_inputs = {};
  bool has_program = false;  ///< false while `pid` still runs eddy's code
  std::vector<std::unique_ptr<TracedThread>> threads = {};  ///< in the order of their creation
  Time next_wake = Time::max();  ///< when threads that may have woken up in the kernel go on
  Time next_read = Time::max();  ///< when eddy reads what they have printed

  /// The CPU time after which a thread is preempted. It shrinks whenever one has used it up: such a
  /// program probably looks for work in a loop, and would take a second for each time slice.
  Time time_slice{0};
  /// Why the run may not repeat, printed after the node's name; may be empty.
  std::string nondeterminism = {};

  int prints = 0;                ///< since all of its threads waited
  bool was_slowed_down = false;  ///< because it printed too much
};

enum class ThreadState {
  running,
  asleep,  ///< in a system call, until something wakes it
  parked,  ///< held at the start of a wait that the tracer emulates
  ready    ///< held until its deadline, when it goes on
};

struct TracedThread {
  TracedNode& node;
  pid_t tid;
  pid_t pid;
  ThreadState state = ThreadState::ready;
  bool stops_after_call = false;  ///< it runs only until its system call ends
  int signal = 0;                 ///< to be delivered when it goes on
  std::uint64_t syscall = 0;      ///< the last one
  Registers registers = {};       ///< when that began, for the cases below and if it is parked
  bool changes_file = false;      ///< on the node's Disk
  bool rewritten = false;         ///< to wait without end
  bool timed_out = false;         ///< the end of that wait
  bool in_vfork = false;
  int stat_fd = -1;     ///< /proc/TID/stat
  int syscall_fd = -1;  ///< /proc/TID/syscall

  // By the node's monotonic clock.
  Time deadline = Time::max();              ///< when it goes on, whatever else happens
  Time interrupted_deadline = Time::max();  ///< of a wait that the kernel repeats after a signal
  Time short_sleep = Time::max();           ///< see Tracer::end_short_sleeps()
  Time idle_sleep{0};                       ///< how long that sleep may last

  std::uint64_t futex = 0;  ///< the address that it waits for, if it is parked for one
  std::uint32_t futex_bits = 0;
  /// How many times in a row it has only read the clock or its id, checked its files, or yielded.
  std::int64_t polls = 0;

  bool has_started = false;
  bool busy_waits = false;  ///< it had to be preempted the last time that it ran for long
  Time backoff{0};          ///< how long it was held then
  int file_calls = 0;       ///< in a row, that took no time; see Tracer::begin_file_call()
  // Since its last stop:
  bool was_preempted = false;
  Time computed{0};                 ///< CPU time
  std::set<std::string> seen = {};  ///< its registers at each check
};

/// Runs processes in virtual time, with ptrace(2). Every system call that reads a clock, waits, or
/// can wake another thread stops its thread. Each thread goes on at a time of its own, as on a
/// machine with a processor for each, but in reality only one thread of all nodes runs at a time.
///
/// All processes run on this thread's processor: while it looks at them, none of them runs.
class Tracer : public TracedLoop {
 public:
  Tracer(std::uint64_t seed, Latency lateness, bool power_fails);
  ~Tracer() override;

  Time now() const override { return now_; }
  std::unique_ptr<NodeHost> make_host(std::vector<std::string> command, const std::string& id,
                                      const NodeLog::Options& log,
                                      NodeHost::OnMessage on_message) override;

  void add(TracedNode& node) { nodes_.push_back(&node); }
  void remove(TracedNode& node) { std::erase(nodes_, &node); }

  /// Like fork(). The child runs in the directory, has the environment for the program, and is
  /// traced.
  pid_t fork_process(TracedNode& node, const std::string& program);
  /// To be called when the node has new input.
  void offer_input(TracedNode& node);
  /// To be called when something may have woken threads of the node that sleep in the kernel.
  void wake_soon(TracedNode& node);
  /// Kills the node's processes.
  void kill(TracedNode& node);

 private:
  /// A timerfd, or the SIGALRM of a process.
  struct Alarm {
    TracedNode* node = nullptr;
    Time deadline{0};  ///< by the node's monotonic clock
    Time interval{0};
  };
  using AlarmId = std::pair<pid_t, int>;  ///< the process and its descriptor, or -1

  /// What happens next: a thread goes on, an alarm goes off, or else threads of the node wake up,
  /// or eddy reads their output.
  struct Due {
    Time time = Time::max();
    TracedNode* node = nullptr;
    TracedThread* thread = nullptr;
    AlarmId alarm = {};
  };

  void turn() override;
  Due find_due() const;
  void run_thread(TracedThread& thread);
  void wake(TracedNode& node);
  bool end_sleep(TracedThread& thread);
  void settle();
  bool take_stop(int options);
  void check_running(TracedThread& thread);
  void interrupt(TracedThread& thread);
  void step_through_loop(TracedThread& thread);
  void preempt(TracedThread& thread, Time max_pause);
  void follow_exec(pid_t tid);
  void handle_stop(TracedThread& thread, int status);
  void handle_signal(TracedThread& thread, int signal);
  void run_to_exit(TracedThread& thread);
  void handle_end(TracedThread& thread, int status);
  void find_killed(TracedNode& node);

  enum class Until { next_stop, end_of_syscall };
  void resume(TracedThread& thread, Until until);
  void let_run(TracedThread& thread);
  void hold(TracedThread& thread, Time delay = Time(0));
  void end_short_sleeps(TracedNode& node);
  void set_state(TracedThread& thread, ThreadState state);
  /// What the node's monotonic clock shows.
  Time clock_of(const TracedNode& node) const;
  TracedThread* find_thread(pid_t tid) const;
  void add_thread(TracedNode& node, pid_t tid, pid_t pid);
  void forget(TracedThread& thread);

  // launch.cpp
  void prepare_program(TracedThread& thread);

  // syscalls.cpp
  void begin_syscall(TracedThread& thread);
  void end_syscall(TracedThread& thread);
  void pass_to_kernel(TracedThread& thread, Registers& registers, Time now, std::int64_t next_poll);
  void emulate_sleep(TracedThread& thread, Registers& registers, Time now);
  void complete_call(TracedThread& thread, Registers& registers, std::int64_t result);
  void emulate_futex(TracedThread& thread, Registers& registers, Time end);
  void set_alarm(TracedThread& thread, Registers& registers);
  void fire_alarm(AlarmId id);
  void park(TracedThread& thread, const Registers& registers, Time end);
  void unpark(TracedThread& thread, std::int64_t result);
  void interrupt_parked(TracedNode& node);
  Time late(TracedNode& node, Time end);

  // file_calls.cpp
  bool begin_file_call(TracedThread& thread, Registers& registers);  ///< true if it was one
  void update_disk(TracedThread& thread);  ///< at the end of a system call

  cpu_set_t processors_before_;
  Time now_ = 1000s;  ///< some programs take 0 for no time
  Random random_;
  Latency lateness_;
  bool power_fails_;
  std::vector<TracedNode*> nodes_;
  std::map<pid_t, TracedThread*> threads_;
  std::vector<TracedThread*> running_;
  /// Of new threads whose creation has not been reported yet, and of those that woke up in the
  /// kernel while another one ran.
  std::map<pid_t, int> early_stops_;
  std::map<AlarmId, Alarm> alarms_;
  /// SO_RCVTIMEO and SO_SNDTIMEO of sockets, which are named as in /proc/PID/fd.
  std::map<std::pair<std::string, std::uint64_t>, Time> socket_timeouts_;
  std::vector<TracedThread*> futex_waiters_;  ///< in the order in which they came

  bool kills_ = false;  ///< and must not be interrupted
  std::uint64_t stops_ = 0;
  std::uint64_t stops_at_last_check_ = 0;
  Time cpu_at_last_check_{0};
};

inline std::string fd_path(const TracedThread& thread, std::uint64_t fd) {
  return "/proc/" + std::to_string(thread.tid) + "/fd/" + std::to_string(fd);
}

/// Names the file behind a descriptor: "socket:[123]".
inline std::string file_of(const TracedThread& thread, std::uint64_t fd) {
  std::error_code closed;
  return std::filesystem::read_symlink(fd_path(thread, fd), closed);
}

using Syscalls = std::vector<std::uint64_t>;
/// With write(), writev() and shared mappings, these are all the ways to change an open file.
const Syscalls file_changing_calls = {SYS_pwrite64,  SYS_pwritev,        SYS_pwritev2,
                                      SYS_ftruncate, SYS_fallocate,      SYS_sendfile,
                                      SYS_splice,    SYS_copy_file_range};
const Syscalls truncating_calls = {SYS_truncate, SYS_creat, SYS_openat2};
/// What a program has written is on the disk when these end.
const Syscalls syncing_calls = {SYS_fsync, SYS_fdatasync, SYS_msync, SYS_sync, SYS_syncfs};

/// Sets of signals, as in /proc/PID/status: bit 0 is signal 1.
struct SignalSets {
  std::uint64_t pending = 0;  ///< for this thread
  std::uint64_t shared = 0;   ///< for any thread of its process
  std::uint64_t blocked = 0;
  std::uint64_t ignored = 0;
  std::uint64_t caught = 0;

  explicit SignalSets(pid_t tid);
  /// The signals that would end the process or run a handler.
  std::uint64_t effective() const;
};

}  // namespace eddy

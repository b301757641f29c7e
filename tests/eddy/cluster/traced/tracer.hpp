#pragma once

#include <sched.h>
#include <sys/shm.h>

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

/// Memory shared with the tracer, from which a node reads its clock without a system call.
struct ClockPage {
  std::int64_t monotonic_ns = 0;
  std::int64_t wall_offset_ns = 0;  ///< wall clock minus monotonic clock
  std::int64_t spin_count = 0;      ///< of the running thread; see TracedThread::spin_count

  /// After this many clock reads in a row, the clock's code calls the tracer (launch.cpp).
  static constexpr std::int64_t reads_per_call = 100;
  /// The first clock read takes this long, the second twice as long, and so on. So a thread that
  /// spins makes progress, and one that times its own work finds that it takes some time.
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

struct TracedThread;

/// A node's processes and their threads.
struct TracedNode {
  TracedNode(ProcessHost& its_host, Random seed);
  ~TracedNode() { shmdt(page); }

  /// Calls `use` if the node has a disk, and turns its errors into a NodeFailure.
  void use_disk(const std::function<void(Disk&)>& use) const;

  ProcessHost& host;
  Random random;
  SkewedClock clock;
  int page_id;  ///< shared memory id of `page`
  ClockPage* page;
  bool paused = false;
  std::unique_ptr<Disk> disk = {};  ///< null unless its power may fail
  bool syncs_names = false;         ///< it has synced a directory
  RandomPipe random_pipe = {};
  std::string directory = {};     ///< working directory, with a trailing slash
  std::string outside_file = {};  ///< the last file it wrote outside `directory`

  pid_t pid = -1;             ///< the program's process
  std::optional<int> status;  ///< wait status of `pid`, once it has exited
  /// Processes whose standard input may not be the pipe from eddy.
  std::set<pid_t> other_inputs = {};
  bool has_program = false;  ///< false while `pid` still runs eddy's code
  std::vector<std::unique_ptr<TracedThread>> threads = {};  ///< in the order of their creation
  Time next_wake = Time::max();  ///< when to check for threads woken by the kernel
  Time next_read = Time::max();  ///< when to read the node's output

  /// The CPU time after which a thread is preempted. It shrinks whenever a thread exhausts it,
  /// because such a program probably spins, and each slice would cost a second of real time.
  Time time_slice{0};
  /// Why the run may not repeat, printed after the node's name; may be empty.
  std::string nondeterminism = {};

  int prints = 0;                ///< number of prints since the node was last idle
  bool was_slowed_down = false;  ///< because it printed too much
};

/// A thread is `running` when it starts and when it is killed. The other transitions are:
/// - running -> ready: it stops, and resumes at its deadline (make_ready);
/// - running -> parked: it stops at a wait that the tracer emulates (begin_syscall);
/// - running -> blocked: it sleeps in the kernel (wait_until_all_stopped);
/// - ready -> running: its deadline has come (on_deadline);
/// - parked -> ready: a deadline, wake-up, signal or input ends the wait (unpark, offer_input);
/// - parked -> running: a signal interrupts its read of standard input (interrupt_parked);
/// - blocked -> running: the kernel has woken it, or its deadline has come (mark_running).
enum class ThreadState { running, ready, parked, blocked };

struct TracedThread {
  TracedNode& node;
  pid_t tid;
  pid_t pid;
  ThreadState state = ThreadState::ready;
  bool stops_after_call = false;  ///< it stops again when its system call returns
  int signal = 0;                 ///< to deliver when it resumes
  std::uint64_t syscall = 0;      ///< its most recent system call
  Registers registers = {};       ///< on entry to a parked, rewritten or file call
  bool changes_file = false;      ///< the call changes the node's Disk
  bool rewritten = false;         ///< the call's timeout was removed
  bool timed_out = false;         ///< that call has reached its deadline
  bool in_vfork = false;
  bool has_started = false;
  int file_calls = 0;   ///< consecutive ones that took no virtual time
  int stat_fd = -1;     ///< /proc/TID/stat
  int syscall_fd = -1;  ///< /proc/TID/syscall

  // By the node's monotonic clock.
  Time deadline = Time::max();              ///< when it resumes at the latest
  Time interrupted_deadline = Time::max();  ///< of a wait that restarts after a signal
  Time short_sleep = Time::max();           ///< see Tracer::end_short_sleeps()
  Time idle_sleep{0};                       ///< how long that sleep may last

  std::uint64_t futex = 0;  ///< address of the futex that it last waited on
  std::uint32_t futex_bits = 0;
  /// Counts consecutive calls that only read the clock or the process id, poll files, or yield.
  std::int64_t spin_count = 0;

  // For SpinDetector. The last three fields are reset at each stop.
  bool busy_waits = false;  ///< its last long run ended in preemption
  Time backoff{0};          ///< how long that preemption lasted
  bool was_preempted = false;
  Time cpu_used{0};
  std::set<std::string> sampled_registers = {};  ///< its registers at each check
};

/// Emulates timerfd_settime, setitimer and alarm. The kernel's timer is off until the alarm fires.
class Alarms {
 public:
  using Id = std::pair<pid_t, int>;  ///< the process and its timerfd, or -1 for SIGALRM
  struct Alarm {
    TracedNode* node = nullptr;
    Time deadline{0};  ///< by the node's monotonic clock
    Time interval{0};
  };

  /// Returns the result of the thread's system call.
  std::int64_t set(TracedThread& thread, Registers& registers, Time now);
  void fire(Id id);
  void cancel(Id id) { alarms_.erase(id); }
  void cancel_all(pid_t pid) {
    std::erase_if(alarms_, [&](const auto& entry) { return entry.first.first == pid; });
  }
  const std::map<Id, Alarm>& pending() const { return alarms_; }

 private:
  std::map<Id, Alarm> alarms_;
};

/// Emulates futexes within one process, as the kernel would not report which threads it woke.
class Futexes {
 public:
  /// Returns the call's result, or nullopt if the thread must wait. `wake` must remove() a waiter.
  std::optional<std::int64_t> emulate(TracedThread& thread, Registers& registers, bool has_expired,
                                      const std::function<void(TracedThread&)>& wake);
  void remove(TracedThread& thread) { std::erase(waiters_, &thread); }

 private:
  std::vector<TracedThread*> waiters_;  ///< in order of arrival
};

/// How often the tracer checks a thread that does not stop. The first checks of a thread that has
/// busy-waited before come sooner, as it probably does so again.
constexpr Time check_interval = 4ms;
constexpr Time min_check_interval = 100us;

/// Decides when to preempt a thread that runs without making system calls.
class SpinDetector {
 public:
  struct Outcome {
    Time pause{0};                 ///< how long to preempt the thread; 0 lets it continue
    std::optional<int> stop = {};  ///< its wait status, if it has reached another stop
  };

  /// Call at each check of a running thread. If it returns true, interrupt the thread.
  bool charge_cpu(TracedThread& thread);
  Outcome on_interrupt(TracedThread& thread);
  void on_stop(TracedThread& thread, bool enters_syscall);

 private:
  Outcome step_through_loop(TracedThread& thread);
  Outcome preempt(TracedThread& thread, Time max_pause);

  Time cpu_at_last_check_{0};
  bool was_stopped_ = false;  ///< a thread has stopped since the last check
};

/// Runs processes in virtual time, using ptrace(2). A thread stops at every system call that reads
/// a clock, waits, or can wake another thread. Each thread resumes at its own virtual time, as if
/// it had its own processor, but only one thread of all nodes really runs at a time.
///
/// All processes are pinned to the tracer's processor, so none of them runs while the tracer
/// inspects it.
class Tracer : public TracedLoop {
 public:
  Tracer(std::uint64_t seed, Latency lateness, bool power_fails);
  ~Tracer() override;

  Time now() const override { return now_; }
  std::unique_ptr<NodeHost> make_host(Strings command, const std::string& id,
                                      const NodeLog::Options& log,
                                      NodeHost::OnMessage on_message) override;

  void add(TracedNode& node) { nodes_.push_back(&node); }
  void remove(TracedNode& node) { std::erase(nodes_, &node); }

  /// Like fork(), but the child is traced, in the node's directory and with a clean environment.
  pid_t fork_process(TracedNode& node, const std::string& program);
  /// Call when the node has new input.
  void offer_input(TracedNode& node);
  /// Call when threads of the node that are blocked in the kernel may have been woken.
  void wake_soon(TracedNode& node);
  /// Kills the node's processes.
  void kill(TracedNode& node);

 private:
  /// The next event: `thread` resumes, or `alarm` fires. If neither is set, the tracer checks the
  /// node for woken threads and reads its output.
  struct Due {
    Time time = Time::max();
    TracedNode* node = nullptr;
    TracedThread* thread = nullptr;
    std::optional<Alarms::Id> alarm = {};
  };

  void run_once() override;
  Due find_due() const;
  void on_deadline(TracedThread& thread);
  void wake(TracedNode& node);
  bool mark_running(TracedThread& thread);
  void wait_until_all_stopped();
  bool handle_next_stop(int options);
  void follow_exec(pid_t tid);
  void prepare_program(TracedThread& thread);
  void handle_stop(TracedThread& thread, int status);
  void handle_signal(TracedThread& thread, int signal);
  void run_to_exit(TracedThread& thread);
  void handle_end(TracedThread& thread, int status);
  void mark_killed_threads(TracedNode& node);

  enum class Until { next_stop, end_of_syscall };
  void start_step(TracedThread& thread, Until until);
  void make_ready(TracedThread& thread, Time delay = Time(0));
  void end_short_sleeps(TracedNode& node);
  void set_state(TracedThread& thread, ThreadState state);
  /// Advances the node's monotonic clock to now(), and returns it.
  Time advance_clock(const TracedNode& node) const;
  TracedThread* find_thread(pid_t tid) const;
  void add_thread(TracedNode& node, pid_t tid, pid_t pid);
  void remove_thread(TracedThread& thread);

  // System calls.
  void begin_syscall(TracedThread& thread);
  void end_syscall(TracedThread& thread);
  void pass_to_kernel(TracedThread& thread, Registers& registers, Time now, std::int64_t next_poll);
  void emulate_sleep(TracedThread& thread, Registers& registers, Time now);
  void complete_call(TracedThread& thread, Registers& registers, std::int64_t result);
  void park(TracedThread& thread, const Registers& registers, Time end);
  void unpark(TracedThread& thread, std::int64_t result);
  void interrupt_parked(TracedNode& node);
  Time add_jitter(TracedNode& node, Time end);
  bool begin_file_call(TracedThread& thread, Registers& registers);  ///< true if handled
  void update_disk(TracedThread& thread);                            ///< when a system call returns

  cpu_set_t processors_before_;
  Time now_ = 1000s;  ///< some programs treat time 0 as unset
  Random random_;
  Latency lateness_;
  bool power_fails_;
  std::vector<TracedNode*> nodes_;
  std::map<pid_t, TracedThread*> threads_;
  std::vector<TracedThread*> running_;
  /// Stops to handle later: those of new threads whose creation has not been reported yet, and
  /// those of threads that the kernel woke while another one ran.
  std::map<pid_t, int> early_stops_;
  /// SO_RCVTIMEO and SO_SNDTIMEO of sockets, which are named as in /proc/PID/fd.
  std::map<std::pair<std::string, std::uint64_t>, Time> socket_timeouts_;
  Alarms alarms_;
  Futexes futexes_;
  SpinDetector spin_detector_;
  bool is_killing_ = false;  ///< kill() is running; ignore interrupts
};

inline void ptrace_continue(TracedThread& thread) {
  const auto request = thread.stops_after_call ? PTRACE_SYSCALL : PTRACE_CONT;
  ptrace(request, thread.tid, 0, std::exchange(thread.signal, 0));
}

inline std::string fd_path(const TracedThread& thread, std::uint64_t fd) {
  return "/proc/" + std::to_string(thread.tid) + "/fd/" + std::to_string(fd);
}

/// Returns the name of the file behind a descriptor, such as "socket:[123]".
inline std::string file_of(const TracedThread& thread, std::uint64_t fd) {
  std::error_code closed;
  return std::filesystem::read_symlink(fd_path(thread, fd), closed);
}

using Syscalls = std::vector<std::uint64_t>;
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
/// With write(), writev() and shared mappings, these are all the ways to change an open file.
const Syscalls file_changing_calls = {SYS_pwrite64,  SYS_pwritev,        SYS_pwritev2,
                                      SYS_ftruncate, SYS_fallocate,      SYS_sendfile,
                                      SYS_splice,    SYS_copy_file_range};
const Syscalls truncating_calls = {SYS_truncate, SYS_creat, SYS_openat2};
/// Written data is durable when these calls return.
const Syscalls syncing_calls = {SYS_fsync, SYS_fdatasync, SYS_msync, SYS_sync, SYS_syncfs};

/// Sets of signals, as in /proc/PID/status: bit 0 is signal 1.
struct SignalSets {
  std::uint64_t pending = 0;  ///< for this thread
  std::uint64_t shared = 0;   ///< for any thread of its process
  std::uint64_t blocked = 0;
  std::uint64_t ignored = 0;
  std::uint64_t caught = 0;

  explicit SignalSets(pid_t tid);
  /// Returns the pending signals that would kill the process or run a handler.
  std::uint64_t effective() const;
};

}  // namespace eddy

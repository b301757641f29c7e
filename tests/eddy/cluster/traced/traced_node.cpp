#include "tests/eddy/cluster/traced/traced_node.hpp"

#include <limits.h>
#include <sched.h>
#include <sys/shm.h>
#include <sys/stat.h>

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

/// The bounds of a stretched sleep.
constexpr Time min_idle_sleep = 1ms;
constexpr Time max_idle_sleep = 10ms;

std::string read_proc_file(int fd) {
  char text[512] = {};
  const ssize_t size = pread(fd, text, sizeof text, 0);
  return {text, size > 0 ? static_cast<std::size_t>(size) : 0};
}

}  // namespace

RandomPipe::RandomPipe() {
  mkfifo(path.c_str(), 0666);
  fd = open(path.c_str(), O_RDWR | O_NONBLOCK | O_CLOEXEC);
  if (fd < 0) throw_errno("cannot create the pipe " + path.string());
}

void RandomPipe::fill(Random& random) const {
  while (bytes_in(fd) < PIPE_BUF) {
    std::uint64_t numbers[PIPE_BUF / 8];
    for (std::uint64_t& number : numbers) number = random.next();
    if (write(fd, numbers, sizeof numbers) < 0) return;
  }
}

TracedNode::TracedNode(ProcessHost& its_host, Machine& its_machine, Random seed,
                       const std::filesystem::path& its_directory)
    : host(its_host),
      machine(its_machine),
      random(seed),
      page_id(shmget(IPC_PRIVATE, sizeof(ClockPage), IPC_CREAT | 0700)),
      directory(its_directory / "") {
  void* const memory = shmat(page_id, nullptr, 0);
  if (memory == reinterpret_cast<void*>(-1)) throw_errno("shmat");
  shmctl(page_id, IPC_RMID, nullptr);  // it is freed after the last detach
  page = static_cast<ClockPage*>(memory);
  machine.nodes.push_back(this);
}

TracedNode::~TracedNode() {
  std::erase(machine.nodes, this);
  shmdt(page);
}

Time TracedNode::advance_clock() {
  const Time now = std::max(Time(page->monotonic_ns), clock.to_local(machine.now));
  page->monotonic_ns = now.count();
  return now;
}

Time TracedNode::clock_offset(std::uint64_t id) const {
  const bool is_wall = id == CLOCK_REALTIME || id == CLOCK_REALTIME_COARSE || id == CLOCK_TAI;
  return Time(is_wall ? page->wall_offset_ns : 0);
}

void TracedNode::wake_soon() {
  // A read that has been woken must return now, or it might also return the next write.
  for (const auto& thread : threads)
    if (thread->state() == ThreadState::blocked && thread->stops_after_call())
      while (thread->is_executing()) sched_yield();
  next_wake = std::min(next_wake, machine.now + random.between(Time(0), max_wake_delay));
}

void TracedNode::end_short_sleeps() {
  for (const auto& thread : threads) {
    if (thread->short_sleep_ == Time::max()) continue;
    thread->deadline = std::max(thread->short_sleep_, advance_clock());
    thread->short_sleep_ = Time::max();
    thread->idle_sleep_ = Time(0);
  }
}

void TracedNode::mark_killed_threads() {
  for (const auto& thread : threads)
    if ((thread->state() == ThreadState::parked || thread->state() == ThreadState::ready) &&
        thread->state_letter() != 't')
      thread->set_state(ThreadState::running);
}

TracedThread::TracedThread(TracedNode& its_node, pid_t its_tid, pid_t its_pid)
    : node(its_node), tid(its_tid), pid(its_pid) {
  // Open these right away: descriptor numbers decide which node's output is read first.
  const std::string directory = proc_path(pid, "task/" + std::to_string(tid));
  stat_fd_ = open((directory + "/stat").c_str(), O_RDONLY | O_CLOEXEC);
  syscall_fd_ = open((directory + "/syscall").c_str(), O_RDONLY | O_CLOEXEC);
}

TracedThread::~TracedThread() {
  std::erase(node.machine.running, this);
  close(stat_fd_);
  close(syscall_fd_);
}

void TracedThread::set_state(ThreadState state) {
  std::erase(node.machine.running, this);
  if (state == ThreadState::running) node.machine.running.push_back(this);
  state_ = state;
}

bool TracedThread::is_executing() const {
  return read_proc_file(syscall_fd_).starts_with("running");
}

/// Returns the state in /proc/TID/stat: S if the thread sleeps, t if the tracer has stopped it.
char TracedThread::state_letter() const {
  const std::string stat = read_proc_file(stat_fd_);
  const std::size_t name_end = stat.rfind(')');
  return name_end + 2 < stat.size() ? stat[name_end + 2] : 'R';
}

bool TracedThread::is_asleep() const {
  if (is_executing())
    return false;  // it has state S while the kernel decides whether it must sleep
  const char letter = state_letter();
  return letter == 'S' || letter == 'Z' || (letter == 'D' && in_vfork);
}

void TracedThread::make_ready(Time delay) {
  set_state(ThreadState::ready);
  file_calls = 0;
  deadline = node.advance_clock() + delay + node.random.between(Time(0), max_step_delay) +
             spin_count * Time(ClockPage::clock_read_ns);
  if (syscall == SYS_write && node.random.below(writes_per_preemption) == 0)
    deadline += node.random.between(Time(0), max_preemption);
  if (node.prints <= max_fast_prints || !is_printing()) return;
  deadline += (node.prints - max_fast_prints) * print_backoff;
  node.was_slowed_down = true;
}

void TracedThread::complete_call(std::int64_t result) {
  registers.skip_call(tid);
  registers.result() = static_cast<std::uint64_t>(result);
  set_registers(tid, registers);
  make_ready();
}

void TracedThread::resume(Until until) {
  const Time now = node.machine.now;
  if (until == Until::end_of_syscall) {
    node.wake_soon();
  } else if (!was_preempted) {  // otherwise it is not in a call
    if (syscall == SYS_write)
      node.next_read = std::min(node.next_read, now + node.random.between(Time(0), max_wake_delay));
    node.next_wake = std::min(node.next_wake, now + max_unnoticed_wake);
  }
  node.end_short_sleeps();
  node.advance_clock();
  node.page->spin_count = spin_count;
  set_state(ThreadState::running);
  keep_running(until);
}

void TracedThread::keep_running(Until until) {
  until_ = until;
  ptrace(stops_after_call() ? PTRACE_SYSCALL : PTRACE_CONT, tid, 0, signal);
  signal = 0;
}

void TracedThread::enter_syscall() {
  if (syscall != SYS_nanosleep) idle_sleep_ = Time(0);
  registers = get_registers(tid);
  syscall = registers.call();
}

void TracedThread::stretch_short_sleep(Time now, Time end) {
  if (end >= now + min_idle_sleep) return;
  if (end >= now + timer_slack) idle_sleep_ = Time(0);
  idle_sleep_ = std::clamp(4 * idle_sleep_, min_idle_sleep, max_idle_sleep);
  short_sleep_ = deadline;
  deadline = now + idle_sleep_;
}

}  // namespace eddy

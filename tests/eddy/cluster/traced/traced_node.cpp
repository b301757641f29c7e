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

/// After this many calls that took no time, a thread may be polling a file, and others may run.
constexpr int max_free_calls = 10'000;

/// The first pause of a thread that busy-waits.
constexpr Time min_backoff = 100us;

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

TracedNode::TracedNode(PollLoop& loop, const Strings& command, const std::string& id,
                       const NodeLog::Options& log, OnMessage on_message, Random seed,
                       bool power_fails)
    : ProcessHost(loop, command, id, log, std::move(on_message)),
      random(seed),
      working_directory(directory() / ""),
      event_loop_(loop),
      page_id_(shmget(IPC_PRIVATE, sizeof(ClockPage), IPC_CREAT | 0700)) {
  void* const memory = shmat(page_id_, nullptr, 0);
  if (memory == reinterpret_cast<void*>(-1)) throw_errno("shmat");
  shmctl(page_id_, IPC_RMID, nullptr);  // it is freed after the last detach
  page_ = static_cast<ClockPage*>(memory);
  if (power_fails) disk_ = std::make_unique<Disk>(directory());
}

TracedNode::~TracedNode() {
  shmdt(page_);
}

Strings TracedNode::lose_unsynced() {
  Strings changed;
  use_disk([&](Disk& disk) { changed = disk.lose_unsynced(random); });
  return changed;
}

std::string TracedNode::note() const {
  if (!notes_.empty()) {
    const auto& [kind, text] = *notes_.begin();
    if (kind == NoteKind::slowed_down) return text;
    return text + ", so this run may not be reproducible from its seed";
  }
  if (std::error_code error; disk_ && !has_synced_directory_ && !is_empty(directory(), error))
    return "never synced a directory: POSIX lets a power failure remove even its synced files, "
           "but eddy keeps them, as ext4 does";
  return ProcessHost::note();
}

void TracedNode::on_exit(pid_t tid, int status) {
  if (tid == pid_) exit_status_ = status;
  wake_soon();
  mark_killed_threads();
}

void TracedNode::on_input_replaced(pid_t process) {
  if (has_program_) other_inputs_.insert(process);
}

void TracedNode::add_thread(std::unique_ptr<TracedThread> thread) {
  if (!has_program_) pid_ = thread->pid;
  threads_.push_back(std::move(thread));
}

void TracedNode::remove_thread(const TracedThread& thread) {
  std::erase_if(threads_, [&](const auto& each) { return each.get() == &thread; });
}

void TracedNode::mark_killed_threads() {
  for (const auto& thread : threads_)
    if ((thread->state() == ThreadState::parked || thread->state() == ThreadState::ready) &&
        !thread->is_stopped())
      thread->set_state(ThreadState::running);
}

Time TracedNode::advance_clock() {
  const Time now = std::max(Time(page_->monotonic_ns), clock_.to_local(event_loop_.now()));
  page_->monotonic_ns = now.count();
  return now;
}

Time TracedNode::clock_offset(std::uint64_t id) const {
  const bool is_wall = id == CLOCK_REALTIME || id == CLOCK_REALTIME_COARSE || id == CLOCK_TAI;
  return Time(is_wall ? page_->wall_offset_ns : 0);
}

std::pair<Time, TracedThread*> TracedNode::next_event() const {
  TracedThread* first = nullptr;
  for (const auto& thread : threads_)
    if (thread->deadline() < (first ? first->deadline() : Time::max())) first = thread.get();
  const Time resumes = first ? due_time(first->deadline()) : Time::max();
  const Time check = std::min(next_wake_, next_read_);
  return {std::min(resumes, check), resumes < check ? first : nullptr};
}

void TracedNode::wake_soon() {
  // A read that has been woken must return now, or it might also return the next write.
  for (const auto& thread : threads_)
    if (thread->state() == ThreadState::blocked && thread->stops_after_call())
      while (thread->is_executing()) sched_yield();
  next_wake_ = std::min(next_wake_, event_loop_.now() + random.between(Time(0), max_wake_delay));
}

void TracedNode::before_wake_check() {
  next_wake_ = Time::max();
  const auto is_busy = [](const auto& thread) {
    return thread->state() == ThreadState::ready ||
           (thread->state() == ThreadState::blocked && thread->is_printing());
  };
  if (std::ranges::none_of(threads_, is_busy)) prints_ = 0;
}

void TracedNode::use_disk(const std::function<void(Disk&)>& use) {
  try {
    if (disk_) use(*disk_);
  } catch (const std::filesystem::filesystem_error& error) {
    const std::string name = abbreviate(error.path1().lexically_relative(working_directory));
    fail(FailureKind::unreadable_file,
         fmt::format("has a file or directory that power-failure cannot copy: {}: {}", name,
                     error.code().message()));
  }
}

void TracedNode::write_input() {
  ProcessHost::write_input();
  wake_soon();
  for (const auto& thread : threads_) thread->end_short_sleep();
  for (const auto& thread : threads_) thread->on_input();
  for (const auto& thread : threads_)
    if (thread->state() == ThreadState::parked && thread->call() == SYS_read)
      return thread->make_ready();
}

TracedThread::TracedThread(TracedNode& its_node, pid_t its_tid, pid_t its_pid,
                           std::vector<TracedThread*>& running)
    : node(its_node), tid(its_tid), pid(its_pid), running_(running) {
  // Open these right away: descriptor numbers decide which node's output is read first.
  const std::string directory = proc_path(pid, "task/" + std::to_string(tid));
  stat_fd_ = open((directory + "/stat").c_str(), O_RDONLY | O_CLOEXEC);
  syscall_fd_ = open((directory + "/syscall").c_str(), O_RDONLY | O_CLOEXEC);
}

TracedThread::~TracedThread() {
  std::erase(running_, this);
  close(stat_fd_);
  close(syscall_fd_);
}

void TracedThread::set_state(ThreadState state) {
  std::erase(running_, this);
  if (state == ThreadState::running) running_.push_back(this);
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
  return letter == 'S' || letter == 'Z' || (letter == 'D' && until_ == Until::end_of_vfork);
}

void TracedThread::make_ready(Time delay) {
  set_state(ThreadState::ready);
  free_calls_ = 0;
  deadline_ = node.advance_clock() + delay + node.random.between(Time(0), max_step_delay) +
              spin_count_ * Time(ClockPage::clock_read_ns);
  if (call_ == SYS_write && node.random.below(writes_per_preemption) == 0)
    deadline_ += node.random.between(Time(0), max_preemption);
  if (node.prints_ <= max_fast_prints || !is_printing()) return;
  deadline_ += (node.prints_ - max_fast_prints) * print_backoff;
  node.add_note(
      NoteKind::slowed_down,
      "printed continuously, so eddy slowed it down; leave out --simulate for full speed");
}

void TracedThread::park(Time deadline) {
  deadline_ = deadline;
  set_state(ThreadState::parked);
}

void TracedThread::resume(Until until) {
  const Time now = node.event_loop_.now();
  if (until != Until::next_stop) {
    node.wake_soon();
  } else if (!was_preempted_) {  // otherwise it is not in a call
    if (call_ == SYS_write)
      node.next_read_ =
          std::min(node.next_read_, now + node.random.between(Time(0), max_wake_delay));
    node.next_wake_ = std::min(node.next_wake_, now + max_unnoticed_wake);
  }
  for (const auto& thread : node.threads()) thread->end_short_sleep();
  node.advance_clock();
  node.page_->spin_count = spin_count_;
  set_state(ThreadState::running);
  keep_running(until);
}

void TracedThread::keep_running(Until until) {
  until_ = until;
  ptrace(stops_after_call() ? PTRACE_SYSCALL : PTRACE_CONT, tid, 0, signal_);
  signal_ = 0;
}

void TracedThread::enter_syscall() {
  if (call_ != SYS_nanosleep) idle_sleep_ = Time(0);
  registers_ = get_registers(tid);
  call_ = registers_.call();
  spins_before_call_ = std::exchange(spin_count_, 0);
}

void TracedThread::replace_timeout(int index, std::uint64_t infinite, Time deadline) {
  deadline_ = deadline;
  Registers changed = registers_;
  changed[index] = infinite;
  set_registers(tid, changed);
}

void TracedThread::set_result(std::int64_t result) {
  registers_.result() = static_cast<std::uint64_t>(result);
  set_registers(tid, registers_);
}

void TracedThread::complete_call(std::int64_t result) {
  registers_.skip_call(tid);
  set_result(result);
  make_ready();
}

void TracedThread::run_free_call() {
  node.page_->spin_count = 0;
  ++free_calls_;
  return free_calls_ < max_free_calls ? keep_running() : make_ready(max_free_calls * 1us);
}

void TracedThread::stretch_short_sleep(Time now, Time end) {
  if (end >= now + min_idle_sleep) return;
  if (end >= now + timer_slack) idle_sleep_ = Time(0);
  idle_sleep_ = std::clamp(4 * idle_sleep_, min_idle_sleep, max_idle_sleep);
  short_sleep_ = deadline_;
  deadline_ = now + idle_sleep_;
}

void TracedThread::end_short_sleep() {
  if (short_sleep_ == Time::max()) return;
  deadline_ = std::max(short_sleep_, node.advance_clock());
  short_sleep_ = Time::max();
  idle_sleep_ = Time(0);
}

void TracedThread::count_as_spin(std::int64_t limit) {
  spin_count_ = std::min(spins_before_call_ + 1, limit);
}

bool TracedThread::count_clock_reads() {
  const std::int64_t before = std::exchange(spin_count_, node.page_->spin_count);
  return spin_count_ != before;
}

void TracedThread::preempt(Time max_pause) {
  node.add_note(NoteKind::nondeterminism,
                "busy-waited, or computed for long, until eddy preempted it");
  was_preempted_ = true;
  backoff_ = std::min(std::max(4 * backoff_, min_backoff), max_pause);
  make_ready(backoff_);
}

void TracedThread::on_progress(bool enters_syscall) {
  if (was_preempted_ && enters_syscall) backoff_ = Time(0);
  was_preempted_ = false;
}

void TracedThread::on_input() {
  backoff_ = Time(0);
  if (state_ != ThreadState::ready || (spin_count_ == 0 && !was_preempted_)) return;
  spin_count_ = 0;
  make_ready();
}

}  // namespace eddy

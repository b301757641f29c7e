#include "tests/eddy/cluster/traced/traced_node.hpp"

#include <thread>

namespace eddy::traced {
namespace {

/// Some system calls wake another thread without stopping the caller. The tracer notices such a
/// wake-up within this time.
constexpr Time max_unnoticed_wake = 1ms;

/// A thread that writes is occasionally preempted, as on a real machine. Otherwise races whose
/// window takes no virtual time (read a value, log it, write it back) would never occur.
constexpr std::uint64_t writes_per_preemption = 500;
constexpr Time max_preemption = 20ms;

std::string read_proc_file(int fd) {
  char text[512] = {};
  const ssize_t size = pread(fd, text, sizeof text, 0);
  return {text, size > 0 ? static_cast<std::size_t>(size) : 0};
}

}  // namespace

// Yielding is fastest, but gives any other busy process on this processor a whole time slice. After
// that has happened, the tracer takes the shortest possible sleeps for a while instead.
void yield_to_nodes() {
  using Clock = std::chrono::steady_clock;
  constexpr Time min_time_slice = 500us;
  constexpr Time max_time_slice = 10ms;
  static Clock::time_point yields_from;
  const Clock::time_point began = Clock::now();
  if (began < yields_from) return std::this_thread::sleep_for(1us);
  std::this_thread::yield();
  const Time lost = Clock::now() - began;
  if (lost > min_time_slice) yields_from = began + 20 * std::min(lost, max_time_slice);
}

TracedNode::TracedNode(PollLoop& loop, NodeTracer& tracer, const NodeProgram& program,
                       const std::string& id, const NodeLog::Options& log, OnMessage on_message,
                       Random seed, bool power_fails)
    : ProcessHost(loop, program, id, log, std::move(on_message)),
      tracer_(tracer),
      random_(seed),
      launcher_(working_directory, power_fails, random_) {
  if (power_fails) disk_ = std::make_unique<Disk>(directory());
}

TracedNode::~TracedNode() {
  tracer_.kill(*this);  // even if it was interrupted while starting
  kill();
  tracer_.remove(*this);
}

pid_t TracedNode::start_process(const NodeProgram& program, StandardStreams streams) {
  exit_status_ = 0;
  has_program_ = false;
  if (has_in_first_bytes(program.command[0], 1 << 20,
                         "_ZNSt13random_device"))  // an imported symbol
    add_note(NoteKind::nondeterminism,
             "uses std::random_device, which reads the hardware generator unless given "
             "\"/dev/urandom\"");
  launcher_.launch(program, streams, tracer_.new_pid(),
                   [this](pid_t pid) { tracer_.follow(*this, pid); });
  return pid_;
}

int TracedNode::end_process(bool /*is_exiting*/) {
  tracer_.kill(*this);
  is_paused_ = false;
  return exit_status_;
}

Strings TracedNode::lose_unsynced() {
  Strings changed;
  use_disk([&](Disk& disk) { changed = disk.lose_unsynced(random_); });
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

TracedThread& TracedNode::add_thread(pid_t tid, pid_t pid) {
  if (!has_program_) pid_ = pid;
  const Pacing pacing(launcher_.clock_page(), prints_);
  return *threads_.emplace_back(std::make_unique<TracedThread>(*this, tid, pid, pacing));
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
  ClockPage& page = launcher_.clock_page();
  page.monotonic_ns = std::max(Time(page.monotonic_ns), clock_.to_local(now())).count();
  return Time(page.monotonic_ns);
}

std::pair<Time, TracedThread*> TracedNode::next_event() const {
  TracedThread* first = nullptr;
  for (const auto& thread : threads_)
    if (thread->deadline() < (first ? first->deadline() : Time::max())) first = thread.get();
  const Time resumes = first ? due_time(first->deadline()) : Time::max();
  const Time check = std::min(next_wake_, next_read_);
  return {std::min(resumes, check), resumes < check ? first : nullptr};
}

void TracedNode::prepare_to_resume(const TracedThread& resuming, Until until) {
  if (until != Until::next_stop) {
    wake_soon();
  } else if (!resuming.pacing.was_preempted()) {  // otherwise it is not in a call
    if (resuming.call() == SYS_write)
      next_read_ = std::min(next_read_, now() + random_.between(Time(0), max_wake_delay));
    next_wake_ = std::min(next_wake_, now() + max_unnoticed_wake);
  }
  for (const auto& thread : threads_) thread->end_short_sleep();
  advance_clock();
}

/// A woken read, write or poll must proceed now, or it would race with the next use of its files.
void TracedNode::finish_woken_calls() const {
  for (const auto& thread : threads_)
    if (thread->state() == ThreadState::blocked && thread->stops_after_call())
      while (thread->is_executing()) yield_to_nodes();
}

void TracedNode::wake_soon() {
  finish_woken_calls();
  next_wake_ = std::min(next_wake_, now() + random_.between(Time(0), max_wake_delay));
}

void TracedNode::before_wake_check() {
  next_wake_ = Time::max();
  const auto is_busy = [](const auto& thread) {
    return thread->state() == ThreadState::ready ||
           (thread->state() == ThreadState::blocked && thread->is_writing());
  };
  if (std::ranges::none_of(threads_, is_busy)) prints_ = 0;
}

void TracedNode::use_disk(const std::function<void(Disk&)>& use) {
  try {
    if (disk_) use(*disk_);
  } catch (const std::filesystem::filesystem_error& error) {
    const std::string name = abbreviate(error.path1().lexically_relative(working_directory));
    fail(fmt::format("has a file or directory that power-failure cannot copy: {}: {}", name,
                     error.code().message()));
  }
}

void TracedNode::write_input() {
  finish_woken_calls();
  ProcessHost::write_input();
  wake_soon();
  for (const auto& thread : threads_) thread->end_short_sleep();
  for (const auto& thread : threads_)
    if (thread->pacing.on_input(thread->state() == ThreadState::ready)) thread->make_ready();
  for (const auto& thread : threads_)
    if (thread->state() == ThreadState::parked && thread->call() == SYS_read)
      return thread->make_ready();
}

TracedThread::TracedThread(TracedNode& its_node, pid_t its_tid, pid_t its_pid, Pacing its_pacing)
    : node(its_node), tid(its_tid), pid(its_pid), pacing(its_pacing) {
  // Open these right away: descriptor numbers decide which node's output is read first.
  const std::string directory = proc_path(pid, "task/" + std::to_string(tid));
  stat_fd_ = open((directory + "/stat").c_str(), O_RDONLY | O_CLOEXEC);
  syscall_fd_ = open((directory + "/syscall").c_str(), O_RDONLY | O_CLOEXEC);
}

TracedThread::~TracedThread() {
  close(stat_fd_);
  close(syscall_fd_);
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
  if (is_executing()) return false;  // it has state S while the kernel decides whether it sleeps
  const char letter = state_letter();
  return letter == 'S' || letter == 'Z' || (letter == 'D' && until_ == Until::end_of_vfork);
}

void TracedThread::make_ready(Time delay) {
  set_state(ThreadState::ready);
  deadline_ = node.advance_clock() + delay + node.random().between(Time(0), max_step_delay) +
              pacing.on_ready();
  if (call_ == SYS_write && node.random().below(writes_per_preemption) == 0)
    deadline_ += node.random().between(Time(0), max_preemption);
  if (!is_writing() || pacing.print_delay() == Time(0)) return;
  deadline_ += pacing.print_delay();
  node.add_note(
      NoteKind::slowed_down,
      "printed continuously, so eddy slowed it down; run without --simulate for full speed");
}

void TracedThread::resume(Until until) {
  node.prepare_to_resume(*this, until);
  pacing.on_resume();
  set_state(ThreadState::running);
  keep_running(until);
}

}  // namespace eddy::traced

#include "tests/eddy/cluster/traced/traced_node.hpp"

#include <limits.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/stat.h>

#include <sstream>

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

std::string read_proc_file(int fd) {
  char text[512] = {};
  const ssize_t size = pread(fd, text, sizeof text, 0);
  return {text, size > 0 ? static_cast<std::size_t>(size) : 0};
}

/// Called when a call returns that may have changed a file in the node's directory.
void record_change(const TracedThread& thread, Disk& disk) {
  const std::uint64_t call = thread.call();
  const std::uint64_t fd = thread.changed_fd().value_or(0);
  const std::string file = fd_path(thread.tid, fd);
  if (call == SYS_ftruncate) return disk.record_truncation();
  if (call == SYS_mmap) return disk.record_write(file);

  const ProcFile info(thread.tid, "fdinfo/" + std::to_string(fd));
  auto end = static_cast<off_t>(info.number("pos", 10));
  std::uint64_t flags = info.number("flags", 8);
  if (call == SYS_pwritev2 && thread.arg(5) & (RWF_DSYNC | RWF_SYNC)) flags |= O_DSYNC;
  if (call == SYS_pwritev2 && thread.arg(5) & RWF_APPEND) flags |= O_APPEND;
  const bool has_offset = call == SYS_pwrite64 || call == SYS_pwritev || call == SYS_pwritev2;
  const auto count = static_cast<off_t>(get_registers(thread.tid).result());
  if (const auto offset = static_cast<off_t>(thread.arg(3)); has_offset && offset >= 0)
    end = offset + count;
  if (flags & O_APPEND) end = static_cast<off_t>(std::filesystem::file_size(file));
  std::optional<Disk::Range> range;
  if (has_offset || call == SYS_write || call == SYS_writev) range = {end - count, end};
  if (count < 0) return;
  disk.record_write(file, range);
  if (flags & O_DSYNC) disk.sync(file, range);
}

/// msync() with MS_SYNC: syncs the parts of files that have shared mappings at these addresses.
void sync_mappings(const TracedThread& thread, Disk& disk, off_t address, off_t size) {
  const off_t page_bytes = getpagesize();
  const off_t address_end = address + (size + page_bytes - 1) / page_bytes * page_bytes;
  std::ifstream maps(proc_path(thread.tid, "maps"));
  for (std::string line; std::getline(maps, line);) {
    off_t begin = 0, end = 0, offset = 0;
    char dash = 0;
    std::string permissions;
    std::istringstream(line) >> std::hex >> begin >> dash >> end >> permissions >> offset;
    if (!permissions.ends_with('s') || end <= address || begin >= address_end) continue;
    const std::string file = line.substr(std::min(line.find('/'), line.size()));
    if (!file.ends_with(" (deleted)"))
      disk.sync(file, Disk::Range{offset + std::max(address, begin) - begin,
                                  offset + std::min(address_end, end) - begin});
    else if (file.starts_with(thread.node.working_directory))  // it may have another name
      disk.sync_all();
  }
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
      working_directory(directory() / "") {
  if (power_fails) disk_ = std::make_unique<Disk>(directory());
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

TracedThread& TracedNode::add_thread(pid_t tid, pid_t pid, std::vector<TracedThread*>& running) {
  launcher.on_new_thread(pid);
  const Pacing pacing(launcher.clock_page(), prints_);
  return *threads_.emplace_back(std::make_unique<TracedThread>(*this, tid, pid, pacing, running));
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
  ClockPage& page = launcher.clock_page();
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
      next_read_ = std::min(next_read_, now() + random.between(Time(0), max_wake_delay));
    next_wake_ = std::min(next_wake_, now() + max_unnoticed_wake);
  }
  for (const auto& thread : threads_) thread->end_short_sleep();
  advance_clock();
}

void TracedNode::wake_soon() {
  // A read that has been woken must return now, or it might also return the next write.
  for (const auto& thread : threads_)
    if (thread->state() == ThreadState::blocked && thread->stops_after_call())
      while (thread->is_executing()) sched_yield();
  next_wake_ = std::min(next_wake_, now() + random.between(Time(0), max_wake_delay));
}

void TracedNode::before_wake_check() {
  next_wake_ = Time::max();
  const auto is_busy = [](const auto& thread) {
    return thread->state() == ThreadState::ready ||
           (thread->state() == ThreadState::blocked && thread->is_writing());
  };
  if (std::ranges::none_of(threads_, is_busy)) prints_ = 0;
}

void TracedNode::update_disk(const TracedThread& thread, bool changes_file) {
  const std::uint64_t call = thread.call();
  const std::uint64_t target = thread.arg(0);  // a descriptor or an address
  use_disk([&](Disk& disk) {
    if (changes_file) record_change(thread, disk);
    if (call == SYS_fsync || call == SYS_fdatasync) {
      disk.sync(fd_path(thread.tid, target));
      if (std::filesystem::is_directory(fd_path(thread.tid, target))) has_synced_directory_ = true;
    } else if (call == SYS_sync || call == SYS_syncfs) {
      disk.sync_all();
      has_synced_directory_ = true;
    }
    if (call == SYS_msync && thread.arg(2) & MS_SYNC &&
        target % getpagesize() == 0)  // otherwise EINVAL
      sync_mappings(thread, disk, static_cast<off_t>(target), static_cast<off_t>(thread.arg(1)));
    if (call == SYS_open || call == SYS_openat || contains(truncating_calls, call))
      disk.record_truncation();
  });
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
  ProcessHost::write_input();
  wake_soon();
  for (const auto& thread : threads_) thread->end_short_sleep();
  for (const auto& thread : threads_)
    if (thread->pacing.on_input(thread->state() == ThreadState::ready)) thread->make_ready();
  for (const auto& thread : threads_)
    if (thread->state() == ThreadState::parked && thread->call() == SYS_read)
      return thread->make_ready();
}

TracedThread::TracedThread(TracedNode& its_node, pid_t its_tid, pid_t its_pid, Pacing its_pacing,
                           std::vector<TracedThread*>& running)
    : node(its_node), tid(its_tid), pid(its_pid), pacing(its_pacing), running_(running) {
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
  deadline_ = node.advance_clock() + delay + node.random.between(Time(0), max_step_delay) +
              pacing.on_ready();
  if (call_ == SYS_write && node.random.below(writes_per_preemption) == 0)
    deadline_ += node.random.between(Time(0), max_preemption);
  if (!is_writing() || pacing.print_delay() == Time(0)) return;
  deadline_ += pacing.print_delay();
  node.add_note(
      NoteKind::slowed_down,
      "printed continuously, so eddy slowed it down; leave out --simulate for full speed");
}

void TracedThread::resume(Until until) {
  node.prepare_to_resume(*this, until);
  pacing.on_resume();
  set_state(ThreadState::running);
  keep_running(until);
}

void TracedThread::keep_running(Until until) {
  until_ = until;
  ptrace(stops_after_call() ? PTRACE_SYSCALL : PTRACE_CONT, tid, 0, signal_);
  signal_ = 0;
}

void TracedThread::enter_syscall() {
  pacing.on_call(/*follows_sleep=*/call_ == SYS_nanosleep);
  registers_ = get_registers(tid);
  call_ = registers_.call();
}

std::optional<std::uint64_t> TracedThread::changed_fd() const {
  if (call_ == SYS_mmap) return arg(4);
  if (call_ == SYS_splice || call_ == SYS_copy_file_range) return arg(2);
  if (is_writing() || contains(file_changing_calls, call_)) return arg(0);
  return std::nullopt;
}

void TracedThread::replace_timeout(int index, std::uint64_t infinite, Time deadline) {
  deadline_ = deadline;
  Registers changed = registers_;
  changed[index] = infinite;
  set_registers(tid, changed);
}

void TracedThread::complete_call(std::int64_t result) {
  registers_.skip_call(tid);
  set_result(result);
  make_ready();
}

void TracedThread::end_short_sleep() {
  const Time original = pacing.end_stretch();
  if (original != Time::max()) deadline_ = std::max(original, node.advance_clock());
}

}  // namespace eddy

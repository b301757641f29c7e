#include "tests/eddy/cluster/os.hpp"

#include <poll.h>
#include <sys/ioctl.h>
#include <sys/resource.h>
#ifdef __APPLE__
#include <crt_externs.h>
#include <libproc.h>
#include <mach-o/dyld.h>
#include <mach/mach_time.h>
#include <sys/event.h>
#include <sys/syslimits.h>
#else
#include <malloc.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#endif

#include <atomic>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <fstream>
#include <iostream>
#include <utility>

namespace eddy {
namespace {

/// Kills this process when its parent exits. On macOS a process exits when its pipes close instead.
void end_with_parent() {
#ifndef __APPLE__
  prctl(PR_SET_PDEATHSIG, SIGKILL);
#endif
}

/// Has Linux kill the group that this process leads, including its children, once the pipe has no
/// writer. eddy is the only writer, so this works even if eddy gets SIGKILL.
void kill_group_on_hangup([[maybe_unused]] int read_end) {
#ifndef __APPLE__
  fcntl(read_end, F_SETOWN, -getpid());
  fcntl(read_end, F_SETSIG, SIGKILL);
  fcntl(read_end, F_SETFL, O_ASYNC);
  fcntl(read_end, F_SETFD, 0);  // it stays open in the program
#endif
}

Strings assignments(const Environment& environment) {
  Strings all;
  for (const auto& [name, value] : environment) all.push_back(name + '=' + value);
  return all;
}

std::vector<char*> c_strings(Strings& strings) {
  std::vector<char*> pointers;
  for (std::string& each : strings) pointers.push_back(each.data());
  pointers.push_back(nullptr);
  return pointers;
}

[[noreturn]] void exec_with(char** words, char** variables, StandardStreams streams) {
  end_with_parent();
  setpgid(0, 0);
  signal(SIGPIPE, SIG_DFL);
  dup2(streams.input, STDIN_FILENO);
  dup2(streams.output, STDOUT_FILENO);
  dup2(streams.errors, STDERR_FILENO);
  execve(words[0], words, variables);
  dprintf(STDERR_FILENO, "cannot run %s: %s%s\n", words[0], std::strerror(errno),
          errno == ENOENT ? " (is its #! line wrong?)" : "");
  _exit(127);
}

/// Starts a program, and returns what fork() returns. A search starts thousands of nodes, so this
/// avoids copying eddy where it can. posix_spawn() could not make the program end with eddy.
pid_t spawn(char** words, char** variables, StandardStreams streams, const char* directory,
            int lifeline) {
#ifdef __APPLE__
  const pid_t pid = fork();
#else
  const pid_t pid = vfork();  // NOLINT(*.vfork,bugprone-unsafe-functions)
#endif
  if (pid != 0) return pid;
  kill_group_on_hangup(lifeline);
  if (chdir(directory) == 0) exec_with(words, variables, streams);
  dprintf(streams.errors, "cannot enter %s: %s\n", directory, std::strerror(errno));
  _exit(127);
}

/// Returns the fields that follow the name in a `stat` file of proc(5): " STATE PARENT ...".
std::string read_stat(const fs::path& process) {
  std::string stat;
  std::getline(std::ifstream(process / "stat"), stat);
  return stat.substr(stat.rfind(')') + 1);
}

/// Returns nothing on macOS.
std::set<pid_t> child_processes() {
  std::set<pid_t> children;
  siginfo_t info = {};
  if (waitid(P_ALL, 0, &info, WEXITED | WNOHANG | WNOWAIT) != 0) return children;  // there are none
  std::error_code ignored;  // processes may exit meanwhile
  for (fs::directory_iterator it("/proc", ignored), end; it != end; it.increment(ignored)) {
    const pid_t pid = std::atoi(it->path().filename().c_str());
    const Strings fields = split(pid > 0 ? read_stat(it->path()) : "", ' ');
    if (fields.size() > 2 && fields[2] == std::to_string(getpid())) children.insert(pid);
  }
  return children;
}

void adopt_orphans([[maybe_unused]] bool adopts) {
#ifndef __APPLE__
  prctl(PR_SET_CHILD_SUBREAPER, adopts);
#endif
}

void read_pending(int fd, std::string& text) {
  const std::size_t size = text.size() + static_cast<std::size_t>(bytes_in(fd));
  while (text.size() < size && read_available(fd, text)) continue;
}

/// Recursively gives the owner full access to directories. Does not follow symbolic links.
void unlock_directories(const fs::path& path) {
  std::error_code ignored;
  if (!fs::is_directory(fs::symlink_status(path, ignored))) return;
  fs::permissions(path, fs::perms::owner_all, ignored);
  for (fs::directory_iterator it(path, ignored), end; it != end; it.increment(ignored))
    unlock_directories(it->path());
}

std::atomic<std::time_t> interrupted_at = 0;  ///< the interrupt flag; 0 if it is clear

void on_interrupt(int signal_number) {
  const std::time_t now = time(nullptr);
  if (interrupted_at == 0) interrupted_at = now;
  if (now > interrupted_at + 1) {  // timeout(1) sends each signal twice at once
    signal(signal_number, SIG_DFL);
    raise(signal_number);
  }
}

}  // namespace

void throw_errno(const std::string& what) {
  throw std::system_error(errno, std::generic_category(), what);
}

const char* invocation_name() {
#ifdef __APPLE__
  return (*_NSGetArgv())[0];
#else
  return program_invocation_name;
#endif
}

fs::path executable_path() {
#ifdef __APPLE__
  char path[PATH_MAX];
  std::uint32_t size = sizeof path;
  return fs::canonical(_NSGetExecutablePath(path, &size) == 0 ? path : invocation_name());
#else
  std::error_code error;
  const fs::path path = fs::read_symlink("/proc/self/exe", error);
  return error ? invocation_name() : path;  // a chroot may have no /proc
#endif
}

void raise_open_file_limit() {
  rlimit files = {};
  getrlimit(RLIMIT_NOFILE, &files);
  files.rlim_cur = files.rlim_max;
#ifdef __APPLE__
  files.rlim_cur = std::min<rlim_t>(files.rlim_max, OPEN_MAX);  // macOS rejects more
#endif
  setrlimit(RLIMIT_NOFILE, &files);
}

void release_free_memory() {
#ifdef __GLIBC__
  malloc_trim(0);
#endif
}

#ifdef __APPLE__
OneProcessor::OneProcessor() = default;
OneProcessor::~OneProcessor() = default;
#else
OneProcessor::OneProcessor() {
  sched_getaffinity(0, sizeof before_, &before_);
  cpu_set_t only;
  CPU_ZERO(&only);
  CPU_SET(static_cast<std::size_t>(sched_getcpu()), &only);
  sched_setaffinity(0, sizeof only, &only);
}

OneProcessor::~OneProcessor() {
  sched_setaffinity(0, sizeof before_, &before_);
}
#endif

void catch_interrupts() {
  for (const int signal_number : {SIGINT, SIGTERM, SIGHUP})
    if (signal(signal_number, on_interrupt) == SIG_IGN)
      signal(signal_number, SIG_IGN);  // as nohup(1) requires
}

bool is_interrupted() {
  return interrupted_at != 0;
}

bool clear_interrupt() {
  return interrupted_at.exchange(0) != 0;
}

Environment current_environment() {
#ifdef __APPLE__
  char** const environ = *_NSGetEnviron();
#endif
  Strings variables;
  for (char** each = environ; *each; ++each) variables.push_back(*each);
  return with_variables({}, variables);
}

Environment fixed_environment(const fs::path& directory) {
  // The JVM and .NET would create files in /tmp that are named after the process id, which traced
  // nodes in parallel tests share.
  Environment environment = {{"LANG", "C.UTF-8"},
                             {"TZ", "UTC"},
                             {"TMPDIR", directory / ""},
                             {"DOTNET_EnableDiagnostics", "0"},
                             {"JAVA_TOOL_OPTIONS", "-XX:+PerfDisableSharedMem"}};
  for (const auto& [name, value] : current_environment())
    for (const char* ending : {"PATH", "HOME", "ROOT", "LIB", "LIBS", "USER"})
      if (name.ends_with(ending)) environment[name] = value;
  return environment;
}

Environment with_variables(Environment environment, const Strings& variables) {
  for (const std::string& text : variables)
    environment[text.substr(0, text.find('='))] = text.substr(text.find('=') + 1);
  return environment;
}

void exec_program(Strings command, StandardStreams streams, const Environment& environment) {
  Strings variables = assignments(environment);
  exec_with(c_strings(command).data(), c_strings(variables).data(), streams);
}

ChildProcess::ChildProcess(const std::function<int()>& main) {
  signal(SIGCHLD, SIG_DFL);  // if eddy's parent ignores it, the system discards exit statuses
  std::cout.flush();         // otherwise both processes print the buffer
  pid_ = fork();
  if (pid_ < 0) throw_errno("fork");
  if (pid_ > 0) return;
  end_with_parent();
  try {
    _exit(main());
  } catch (...) {
    std::terminate();  // an exception must not unwind the stack that was copied from the parent
  }
}

ChildProcess::ChildProcess(Strings command, StandardStreams streams, const fs::path& directory,
                           const Environment& environment) {
  signal(SIGCHLD, SIG_DFL);
  Strings variables = assignments(environment);
  const Pipe lifeline = make_pipe();
  pid_ = spawn(c_strings(command).data(), c_strings(variables).data(), streams, directory.c_str(),
               lifeline.read_end);
  if (pid_ < 0) throw_errno("fork");
  setpgid(pid_, pid_);  // also in the parent, since the child may not have run yet
  close(lifeline.read_end);
  lifeline_fd_ = lifeline.write_end;
}

bool ChildProcess::has_exited() const {
  // WNOWAIT keeps the process id reserved, so that signals cannot reach another process.
  siginfo_t exited = {};
  return status_ ||
         waitid(P_PID, static_cast<id_t>(pid_), &exited, WEXITED | WNOHANG | WNOWAIT) != 0 ||
         exited.si_pid != 0;
}

ChildProcess::Activity ChildProcess::activity() const {
#ifdef __APPLE__
  proc_taskinfo task = {};
  proc_pidinfo(pid_, PROC_PIDTASKINFO, 0, &task, sizeof task);
  mach_timebase_info_data_t unit = {};
  mach_timebase_info(&unit);
  const std::uint64_t ticks = task.pti_total_user + task.pti_total_system;
  return {task.pti_numrunning > 0, Time(ticks * unit.numer / unit.denom)};
#else
  Activity activity = {.cpu_time = cpu_time(pid_)};
  std::error_code ignored;  // threads may exit meanwhile
  for (fs::directory_iterator it("/proc/" + std::to_string(pid_) + "/task", ignored), end;
       it != end; it.increment(ignored)) {
    const std::string state = read_stat(it->path()).substr(0, 2);
    activity.is_runnable |= state == " R" || state == " D" || state == " t";
  }
  return activity;
#endif
}

void ChildProcess::send_signal(int signal_number) const {
  if (status_) return;
  if (getpgid(pid_) != pid_) kill(pid_, signal_number);
  kill(-pid_, signal_number);
}

int ChildProcess::terminate(Time grace_period) {
  if (status_) return *status_;
  const auto deadline = std::chrono::steady_clock::now() + grace_period;
  for (useconds_t pause_us = 20; std::chrono::steady_clock::now() < deadline && !has_exited();
       pause_us = std::min(2 * pause_us, 10'000U))
    usleep(pause_us);
  kill(pid_, SIGKILL);
  kill(-pid_, SIGKILL);
  if (lifeline_fd_ >= 0) close(std::exchange(lifeline_fd_, -1));
  return status_.emplace(wait_for_child(pid_));
}

OrphanKiller::OrphanKiller() : spared_(child_processes()) {
  adopt_orphans(true);
}

OrphanKiller::~OrphanKiller() {
  for (bool has_killed = true; std::exchange(has_killed, false);)  // their children are next
    for (const pid_t pid : child_processes())
      if (!spared_.contains(pid) && kill(pid, SIGKILL) == 0) {
        wait_for_child(pid);
        has_killed = true;
      }
  adopt_orphans(false);
}

std::string describe_exit(int status) {
  if (WIFEXITED(status)) return "exited with status " + std::to_string(WEXITSTATUS(status));
  const int number = WTERMSIG(status);
  return "was killed by signal " + std::to_string(number) + " (" + strsignal(number) + ')';
}

#ifndef __APPLE__
Time cpu_time(pid_t pid) {
  clockid_t clock = {};
  timespec used = {};
  if (clock_getcpuclockid(pid, &clock) == 0) clock_gettime(clock, &used);
  return std::chrono::seconds(used.tv_sec) + std::chrono::nanoseconds(used.tv_nsec);
}
#endif

int wait_for_child(pid_t pid, int options) {
  int status = 0;
  while (waitpid(pid, &status, options) < 0 && errno == EINTR) continue;
  return status;
}

int open_process(pid_t pid) {
#ifdef __APPLE__
  const int events = kqueue();
  struct kevent exit = {};
  EV_SET(&exit, static_cast<uintptr_t>(pid), EVFILT_PROC, EV_ADD, NOTE_EXIT, 0, nullptr);
  kevent(events, &exit, 1, nullptr, 0, nullptr);
  return events;
#else
  return static_cast<int>(syscall(SYS_pidfd_open, pid, 0));
#endif
}

Pipe make_pipe() {
  int ends[2];
  if (pipe(ends) != 0) throw_errno("pipe");
  for (const int end : ends) fcntl(end, F_SETFD, FD_CLOEXEC);
  return {ends[0], ends[1]};
}

bool read_available(int fd, std::string& text) {
  char buffer[1 << 16];
  const ssize_t count = read(fd, buffer, sizeof buffer);
  if (count > 0) text.append(buffer, static_cast<std::size_t>(count));
  return count > 0 || (count < 0 && (errno == EINTR || errno == EAGAIN));
}

int bytes_in(int fd) {
  int count = 0;
  if (fd >= 0) ioctl(fd, FIONREAD, &count);
  return count;
}

Strings take_lines(std::string& text) {
  const std::size_t end = text.rfind('\n') + 1;  // 0 if there is none
  Strings lines = split(text.substr(0, end), '\n');
  text.erase(0, end);
  return lines;
}

ChildPipes::ChildPipes(const std::function<void(StandardStreams)>& start) {
  signal(SIGPIPE, SIG_IGN);  // write() reports EPIPE instead
  const Pipe in = make_pipe(), out = make_pipe(), errors = make_pipe();
  start({in.read_end, out.write_end, errors.write_end});
  for (const int fd : {in.read_end, out.write_end, errors.write_end}) close(fd);
  ends_ = {in.write_end, out.read_end, errors.read_end};
  for (const int fd : {ends_.input, ends_.output, ends_.errors}) fcntl(fd, F_SETFL, O_NONBLOCK);
}

ChildPipes::~ChildPipes() {
  close_input();
  close(ends_.output);
  close(ends_.errors);
}

void ChildPipes::write_input() {
  if (queued_bytes() == 0) return;
  const ssize_t count = write(ends_.input, input_.data() + written_, queued_bytes());
  if (count > 0) written_ += static_cast<std::size_t>(count);
  if (count < 0 && errno == EPIPE) written_ = input_.size();
  if (written_ >= queued_bytes()) input_.erase(0, std::exchange(written_, 0));
}

void ChildPipes::close_input() {
  if (ends_.input >= 0) close(std::exchange(ends_.input, -1));
}

void ChildPipes::drain() {
  read_pending(ends_.output, output);
  read_pending(ends_.errors, log);
}

bool ChildPipes::transfer(Time timeout) {
  write_input();
  pollfd files[] = {{is_output_open_ ? ends_.output : -1, POLLIN, 0},
                    {is_log_open_ ? ends_.errors : -1, POLLIN, 0},
                    {queued_bytes() > 0 ? ends_.input : -1, POLLOUT, 0}};
  poll(files, 3, static_cast<int>(timeout / 1ms));
  if (files[0].revents != 0) read_output();
  if (files[1].revents != 0) read_log();
  return is_output_open_;
}

TemporaryDirectory::TemporaryDirectory() {
  std::string path = fs::canonical(fs::temp_directory_path()) / "eddy-XXXXXX";
  if (!mkdtemp(path.data())) throw_errno("cannot create the directory " + path);
  path_ = path;
}

TemporaryDirectory::~TemporaryDirectory() {
  unlock_directories(path_);
  std::error_code ignored;
  fs::remove_all(path_, ignored);
}

}  // namespace eddy

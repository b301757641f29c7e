#pragma once

// Signals, child processes, pipes and temporary directories, on Linux and macOS.

#include <fcntl.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <stdexcept>
#include <string>
#include <system_error>
#include <vector>

#ifdef __APPLE__
#include <crt_externs.h>
#include <mach-o/dyld.h>
#include <sys/event.h>
#include <sys/syslimits.h>
#else
#include <sys/syscall.h>
#endif

#include "tests/eddy/check/text.hpp"
#include "tests/eddy/cluster/event_loop.hpp"

namespace eddy {

/// Throws std::system_error for the system call that has just failed.
[[noreturn]] inline void throw_errno(const std::string& what) {
  throw std::system_error(errno, std::generic_category(), what);
}

/// Thrown by EventLoop::run() after a signal (catch_interrupts()).
struct Interrupted : std::runtime_error {
  Interrupted() : std::runtime_error("interrupted") {}
};

/// Installs signal handlers. The first SIGINT, SIGTERM or SIGHUP makes EventLoop::run() throw
/// Interrupted, so that eddy can stop the nodes and write the results. A later one kills the
/// process.
void catch_interrupts();
/// Returns whether one of these signals has arrived.
bool is_interrupted();
/// Returns and clears the interrupt flag, so that EventLoop::run() can continue.
bool clear_interrupt();

/// Like waitpid(), but retries after signals and returns the status.
inline int wait_for_child(pid_t pid, int options = 0) {
  int status = 0;
  while (waitpid(pid, &status, options) < 0 && errno == EINTR) continue;
  return status;
}

struct Pipe {
  int read_end;
  int write_end;
};

/// Creates a pipe whose ends are closed on exec.
inline Pipe make_pipe() {
  int ends[2];
  if (pipe(ends) != 0) throw_errno("pipe");
  for (const int end : ends) fcntl(end, F_SETFD, FD_CLOEXEC);
  return {ends[0], ends[1]};
}

/// Reads from the pipe once and appends to `text`. Returns false at end of file.
inline bool read_available(int fd, std::string& text) {
  char buffer[1 << 16];
  const ssize_t count = read(fd, buffer, sizeof buffer);
  if (count > 0) text.append(buffer, static_cast<std::size_t>(count));
  return count > 0 || (count < 0 && (errno == EINTR || errno == EAGAIN));
}

/// Returns the number of unread bytes in a pipe, or 0 if `fd` is negative.
int bytes_in(int fd);

/// Appends the bytes that are in the pipe now. Returns even if another process keeps the pipe open
/// or keeps writing to it.
void read_pending(int fd, std::string& text);

/// Removes the complete lines from the text, and returns them.
inline Strings take_lines(std::string& text) {
  const std::size_t end = text.rfind('\n') + 1;  // 0 if there is none
  Strings lines = split(text.substr(0, end), '\n');
  text.erase(0, end);
  return lines;
}

/// The descriptors that become a program's standard input, output and error.
struct Streams {
  int input;
  int output;
  int errors;
};

/// Replaces a newly forked process with a program, which leads its own process group. The first
/// word of `command` is the program's path. If it cannot run, writes the reason to `streams.errors`
/// and exits with status 127.
[[noreturn]] void execute(Strings command, Streams streams);

/// A child process. It outlives neither this object nor eddy.
class ChildProcess {
 public:
  /// Calls `main` in a copy of this process, which exits with the result and runs no destructors.
  /// The copy stays in eddy's process group, so Ctrl-C and Ctrl-Z reach it.
  explicit ChildProcess(const std::function<int()>& main);
  /// Runs a program in `directory`; see execute().
  ChildProcess(const Strings& command, Streams streams,
               const std::filesystem::path& directory = ".");
  ~ChildProcess() { terminate(); }
  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;

  pid_t pid() const { return pid_; }
  bool has_exited() const;
  /// Sends a signal to the process and to the group that it started, even if it has left the group.
  void send_signal(int signal_number) const;

  /// Gives the process up to `grace_period` to exit, then kills it and its group. Returns its
  /// status, as waitpid() does. Later calls return the same.
  int terminate(Time grace_period = Time(0));

 private:
  pid_t pid_;
  std::optional<int> status_;
};

/// How long a forked eddy may take to clean up after SIGTERM.
constexpr Time cleanup_period = 10s;

/// A new, empty directory under $TMPDIR. The destructor removes it, whatever the permissions of its
/// subdirectories are.
class TemporaryDirectory {
 public:
  TemporaryDirectory();
  ~TemporaryDirectory();
  TemporaryDirectory(const TemporaryDirectory&) = delete;
  TemporaryDirectory& operator=(const TemporaryDirectory&) = delete;

  /// Absolute, and without symbolic links.
  const std::filesystem::path& path() const { return path_; }

 private:
  std::filesystem::path path_;
};

/// Returns argv[0].
inline const char* invocation_name() {
#ifdef __APPLE__
  return (*_NSGetArgv())[0];
#else
  return program_invocation_name;
#endif
}

/// Returns the path of the running executable.
inline std::filesystem::path executable_path() {
#ifdef __APPLE__
  std::uint32_t size = 0;
  _NSGetExecutablePath(nullptr, &size);
  std::string path(size, '\0');
  _NSGetExecutablePath(path.data(), &size);
  return std::filesystem::canonical(path.c_str());
#else
  std::error_code error;
  const std::filesystem::path path = std::filesystem::read_symlink("/proc/self/exe", error);
  return error ? invocation_name() : path;  // a chroot may have no /proc
#endif
}

/// Returns a descriptor that becomes readable when the child exits, or -1 on Linux before 5.3.
inline int open_process(pid_t pid) {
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

/// Returns the highest limit on open files that setrlimit() accepts. macOS reports infinity, but
/// rejects more than OPEN_MAX.
inline rlim_t max_open_files(const rlimit& bounds) {
#ifdef __APPLE__
  return std::min<rlim_t>(bounds.rlim_max, OPEN_MAX);
#else
  return bounds.rlim_max;
#endif
}

}  // namespace eddy

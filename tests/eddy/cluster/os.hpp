#pragma once

// Helpers for processes and pipes, and what Linux and macOS do differently.

#include <fcntl.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <filesystem>
#include <string>
#include <system_error>
#include <vector>

#ifdef __APPLE__
#include <crt_externs.h>
#include <mach-o/dyld.h>
#include <sys/event.h>
#include <sys/syslimits.h>
#else
#include <sys/prctl.h>
#include <sys/syscall.h>
#endif

#include "tests/eddy/check/text.hpp"

namespace eddy {

/// Throws std::system_error for the system call that has just failed.
[[noreturn]] inline void throw_errno(const std::string& what) {
  throw std::system_error(errno, std::generic_category(), what);
}

/// Returns the child's status, as waitpid() does. Signals do not end the wait.
inline int wait_for(pid_t pid, int options = 0) {
  int status = 0;
  while (waitpid(pid, &status, options) < 0 && errno == EINTR) continue;
  return status;
}

struct Pipe {
  int read_end;
  int write_end;
};

/// A pipe that started programs inherit only through dup2().
inline Pipe make_pipe() {
  int ends[2];
  if (pipe(ends) != 0) throw_errno("pipe");
  for (const int end : ends) fcntl(end, F_SETFD, FD_CLOEXEC);
  return {ends[0], ends[1]};
}

/// Appends what can be read from the pipe. Returns false at its end.
inline bool read_available(int fd, std::string& text) {
  char buffer[1 << 16];
  const ssize_t count = read(fd, buffer, sizeof buffer);
  if (count > 0) text.append(buffer, static_cast<std::size_t>(count));
  return count > 0 || (count < 0 && (errno == EINTR || errno == EAGAIN));
}

/// Removes the complete lines from the text, and returns them.
inline std::vector<std::string> take_lines(std::string& text) {
  const std::size_t end = text.rfind('\n') + 1;  // 0 if there is none
  std::vector<std::string> lines = split(text.substr(0, end), '\n');
  text.erase(0, end);
  return lines;
}

/// The name by which this program was called.
inline const char* invocation_name() {
#ifdef __APPLE__
  return (*_NSGetArgv())[0];
#else
  return program_invocation_name;
#endif
}

/// The path of this program's file.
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

/// From now on this process is killed when its parent ends. macOS has no such feature; there, a
/// process ends when its pipes close.
inline void end_with_parent() {
#ifndef __APPLE__
  prctl(PR_SET_PDEATHSIG, SIGKILL);
#endif
}

/// A descriptor for which poll() reports POLLIN once this child has exited. -1 if the system has
/// none: Linux before 5.3.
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

/// How many files a process may open if it raises its limit. macOS reports an infinite number, but
/// refuses more than OPEN_MAX.
inline rlim_t max_open_files(const rlimit& bounds) {
#ifdef __APPLE__
  return std::min<rlim_t>(bounds.rlim_max, OPEN_MAX);
#else
  return bounds.rlim_max;
#endif
}

}  // namespace eddy

#pragma once

#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <string>
#include <system_error>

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

#pragma once

#include <fcntl.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <string>
#include <system_error>
#include <vector>

#include "tests/platform.hpp"
#include "tests/text.hpp"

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

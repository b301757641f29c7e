#pragma once

#include <sys/types.h>
#include <unistd.h>

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "tests/eddy/cluster/event_loop.hpp"

namespace eddy {

/// The descriptors that become a program's standard input, output and error.
struct Streams {
  int input;
  int output;
  int errors;
};

/// Replaces a newly forked process with a program, which leads its own process group. The first
/// word of `command` is the program's path. If it cannot run, writes the reason to `streams.errors`
/// and exits with status 127.
[[noreturn]] void execute(std::vector<std::string> command, Streams streams);

/// A child process. It outlives neither this object nor eddy.
class ChildProcess {
 public:
  /// Calls `main` in a copy of this process, which exits with the result and runs no destructors.
  /// The copy stays in eddy's process group, so Ctrl-C and Ctrl-Z reach it.
  explicit ChildProcess(const std::function<int()>& main);
  /// Runs a program in `directory`; see execute().
  ChildProcess(const std::vector<std::string>& command, Streams streams,
               const std::filesystem::path& directory = ".");
  ~ChildProcess() { end(); }
  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;

  pid_t pid() const { return pid_; }
  bool has_exited() const;
  /// Sends a signal to the process and to the group that it started, even if it has left the group.
  void send_signal(int signal_number) const;

  /// Gives the process up to `grace_period` to exit, then kills it and its group. Returns its
  /// status, as waitpid() does. Later calls return the same.
  int end(Time grace_period = Time(0));

 private:
  pid_t pid_;
  std::optional<int> status_;
};

/// How long a copy of eddy may take to clean up after SIGTERM.
constexpr Time cleanup_period = 10s;

/// The number of unread bytes in a pipe; 0 if `fd` is negative.
int bytes_in(int fd);

/// Appends the bytes that are in the pipe now. Returns even if another process keeps the pipe open
/// or keeps writing to it.
void read_pending(int fd, std::string& text);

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

}  // namespace eddy

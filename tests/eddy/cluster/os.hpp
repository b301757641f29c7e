#pragma once

// eddy's interface to the operating system: its own process, child processes, and the pipes and
// directories that they use. os.cpp contains the differences between Linux and macOS.

#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>

#include "tests/eddy/check/text.hpp"

namespace eddy {

namespace fs = std::filesystem;

/// Throws std::system_error for the system call that has just failed.
[[noreturn]] void throw_errno(const std::string& what);

// This process

/// Returns argv[0].
const char* invocation_name();
fs::path executable_path();

/// Allows as many open files as possible. Each child takes a few, and the usual limit is 1,024.
void raise_open_file_limit();

/// Returns free heap memory to the system. Starting a node forks this process, which takes time in
/// proportion to its size.
void release_free_memory();

/// While this object lives, this process and its new children share one processor. Processes that
/// take turns then never have to wake another processor. Has no effect on macOS.
class OneProcessor {
 public:
  OneProcessor();
  ~OneProcessor();
  OneProcessor(const OneProcessor&) = delete;
  OneProcessor& operator=(const OneProcessor&) = delete;

#ifndef __APPLE__
 private:
  cpu_set_t before_;
#endif
};

/// Thrown by code that stops early because is_interrupted() is true, such as EventLoop::run().
struct Interrupted : std::runtime_error {
  Interrupted() : std::runtime_error("interrupted") {}
};

/// Installs signal handlers. The first SIGINT, SIGTERM or SIGHUP only sets the interrupt flag, so
/// that eddy can stop the nodes and write the results. Another, a second or two later, kills eddy.
void catch_interrupts();
bool is_interrupted();
/// Clears the interrupt flag, and returns its previous value.
bool clear_interrupt();

// Child processes

/// The descriptors that become a program's standard input, output and error.
struct StandardStreams {
  int input;
  int output;
  int errors;
};

using Environment = std::map<std::string, std::string>;

Environment current_environment();

/// Returns the environment of a node in virtual time, whose private directory this is. It keeps
/// only those of eddy's variables that programs need to start, so that a seed gives the same run in
/// any shell.
Environment fixed_environment(const fs::path& directory);

/// Sets variables that are given as NAME=VALUE.
Environment with_variables(Environment environment, const Strings& variables);

/// Replaces a newly forked process with a program, which leads its own process group. The first
/// word of `command` is the program's path. If it cannot run, writes the reason to `streams.errors`
/// and exits with status 127.
[[noreturn]] void exec_program(Strings command, StandardStreams streams,
                               const Environment& environment = current_environment());

/// A child process. It outlives neither this object nor eddy.
class ChildProcess {
 public:
  /// Calls `main` in a copy of this process, which exits with the result and runs no destructors.
  /// The copy stays in eddy's process group, so Ctrl-C and Ctrl-Z reach it.
  explicit ChildProcess(const std::function<int()>& main);
  /// Runs a program in `directory`; see exec_program().
  ChildProcess(Strings command, StandardStreams streams, const fs::path& directory = ".",
               const Environment& environment = current_environment());
  ~ChildProcess() { terminate(); }
  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;

  pid_t pid() const { return pid_; }
  bool has_exited() const;

  struct Activity {
    bool is_runnable = false;  ///< a thread runs, or waits for a processor, a disk or a debugger
    Time cpu_time{0};
  };
  Activity activity() const;

  /// Sends a signal to the process and to the group that it started, even if it has left the group.
  void send_signal(int signal_number) const;

  /// Gives the process up to `grace_period` to exit, then kills it and its group. Returns its
  /// status, as waitpid() does. Later calls return the same.
  int terminate(Time grace_period = Time(0));

 private:
  pid_t pid_;
  std::optional<int> status_;
  int lifeline_fd_ = -1;  ///< see kill_group_on_hangup()
};

/// Describes a status of waitpid(), as in "exited with status 3".
std::string describe_exit(int status);

/// Returns the CPU time that a process has used. Linux only.
Time cpu_time(pid_t pid);

/// On Linux, adopts the processes whose parents end while this object exists, and then kills them.
/// A daemon leaves its process group, so it would otherwise outlive its node.
class OrphanKiller {
 public:
  OrphanKiller();
  ~OrphanKiller();

 private:
  std::set<pid_t> spared_;  ///< the children that this process already had
};

/// How long a forked eddy may take to clean up after SIGTERM.
constexpr Time cleanup_period = std::chrono::seconds(10);

/// Like waitpid(), but retries after signals and returns the status.
int wait_for_child(pid_t pid, int options = 0);

/// Returns a descriptor that becomes readable when the child exits, or -1 on Linux before 5.3.
int open_process(pid_t pid);

// Pipes

struct Pipe {
  int read_end;
  int write_end;
};

/// Creates a pipe whose ends are closed on exec.
Pipe make_pipe();

/// Reads from the pipe once and appends to `text`. Returns false at end of file.
bool read_available(int fd, std::string& text);

/// Returns the number of unread bytes in a pipe, or 0 if `fd` is negative.
int bytes_in(int fd);

/// Removes the complete lines from text that was read from a pipe, and returns them.
Strings take_lines(std::string& text);

/// The pipes to a child's standard streams, and the text that passes through them. Only transfer()
/// blocks.
class ChildPipes {
 public:
  /// Calls `start`, which must start the child with these streams.
  explicit ChildPipes(const std::function<void(StandardStreams)>& start);
  ~ChildPipes();
  ChildPipes(const ChildPipes&) = delete;
  ChildPipes& operator=(const ChildPipes&) = delete;

  /// Returns eddy's ends of the pipes.
  const StandardStreams& ends() const { return ends_; }

  void queue_input(std::string_view text) { input_ += text; }
  std::size_t queued_bytes() const { return input_.size() - written_; }
  /// Writes as much of the queue as fits. Discards it if the child has closed its input.
  void write_input();
  void close_input();

  /// Each reads once, and returns false at end of file.
  bool read_output() { return is_output_open_ = read_available(ends_.output, output); }
  bool read_log() { return is_log_open_ = read_available(ends_.errors, log); }
  /// Reads what is in the pipes now. Returns even if a grandchild keeps writing to them.
  void drain();

  /// Writes and reads what it can, after waiting up to `timeout`. Returns false at the output's
  /// end.
  bool transfer(Time timeout);

  // The text that has been read. The caller removes what it has handled.
  std::string output;
  std::string log;

 private:
  StandardStreams ends_ = {};
  std::string input_;
  std::size_t written_ = 0;  ///< bytes of input_
  bool is_output_open_ = true;
  bool is_log_open_ = true;
};

// Directories

/// A new, empty directory under $TMPDIR. The destructor removes it, even if it is read-only.
class TemporaryDirectory {
 public:
  TemporaryDirectory();
  ~TemporaryDirectory();
  TemporaryDirectory(const TemporaryDirectory&) = delete;
  TemporaryDirectory& operator=(const TemporaryDirectory&) = delete;

  /// Absolute, and without symbolic links.
  const fs::path& path() const { return path_; }

 private:
  fs::path path_;
};

}  // namespace eddy

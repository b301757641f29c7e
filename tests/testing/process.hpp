#pragma once

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdio>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

/// A child process, with pipes to its standard input and output. Its standard error goes to a
/// temporary file, because a pipe that the test does not read would fill up and block the child.
class Process {
 public:
  explicit Process(const std::vector<std::string>& command) {
    signal(SIGPIPE, SIG_IGN);  // a child that exits early must not kill the test
    std::vector<char*> argv;
    for (const auto& word : command) argv.push_back(const_cast<char*>(word.c_str()));
    argv.push_back(nullptr);
    if (!errors_) throw std::runtime_error("cannot create a temporary file");
    const Pipe in = make_pipe(), out = make_pipe();
    const pid_t pid = fork();
    if (pid < 0) throw std::runtime_error("cannot create a process");
    if (pid == 0) {
      dup2(in.read_end, STDIN_FILENO);
      dup2(out.write_end, STDOUT_FILENO);
      dup2(fileno(errors_), STDERR_FILENO);
      signal(SIGPIPE, SIG_DFL);
      execv(argv[0], argv.data());
      _exit(127);
    }
    pid_ = pid;
    close(in.read_end);
    close(out.write_end);
    input_ = in.write_end;
    output_ = out.read_end;
  }

  ~Process() {
    close_input();
    close_output();
    std::fclose(errors_);
    if (!pid_) return;
    send_signal(SIGKILL);
    wait();
  }

  Process(const Process&) = delete;
  Process& operator=(const Process&) = delete;

  void write(const std::string& text) {
    for (std::size_t written = 0; written < text.size();) {
      const ssize_t n = ::write(input_, text.data() + written, text.size() - written);
      if (n < 0) throw std::runtime_error("the child does not read its input");
      written += static_cast<std::size_t>(n);
    }
  }

  void close_input() {
    if (input_ >= 0) close(std::exchange(input_, -1));
  }

  void close_output() {
    if (output_ >= 0) close(std::exchange(output_, -1));
  }

  /// Returns the next line of output without its newline, or "" at the end of the output.
  std::string read_line() {
    std::size_t end;
    while ((end = buffered_output_.find('\n')) == std::string::npos)
      if (!read_some(output_, buffered_output_)) return "";
    const std::string line = buffered_output_.substr(0, end);
    buffered_output_.erase(0, end + 1);
    return line;
  }

  /// Returns whether there is output to read, waiting for it until the timeout.
  bool has_output(int timeout_ms) {
    pollfd output = {output_, POLLIN, 0};
    return !buffered_output_.empty() || poll(&output, 1, timeout_ms) > 0;
  }

  /// Waits until the process exits, and returns everything that it wrote to standard error.
  std::string read_errors() {
    siginfo_t ignored;
    if (pid_) waitid(P_PID, *pid_, &ignored, WEXITED | WNOWAIT);  // leaves the status to wait()
    lseek(fileno(errors_), 0, SEEK_SET);
    std::string text;
    while (read_some(fileno(errors_), text)) continue;
    return text;
  }

  void send_signal(int number) { kill(pid_.value(), number); }
  void wait_until_stopped() { waitpid(pid_.value(), nullptr, WUNTRACED); }

  /// Waits until the process exits. Returns its exit status, or 1000 + the signal that killed it.
  int wait() {
    int status = 0;
    waitpid(pid_.value(), &status, 0);
    pid_.reset();
    return WIFSIGNALED(status) ? 1000 + WTERMSIG(status) : WEXITSTATUS(status);
  }

 private:
  struct Pipe {
    int read_end, write_end;
  };

  static Pipe make_pipe() {
    int ends[2];
    if (pipe(ends) != 0) throw std::runtime_error("cannot create a pipe");
    for (const int end : ends) fcntl(end, F_SETFD, FD_CLOEXEC);
    return {ends[0], ends[1]};
  }

  static bool read_some(int fd, std::string& text) {
    char buffer[1 << 16];
    const ssize_t n = read(fd, buffer, sizeof buffer);
    if (n > 0) text.append(buffer, static_cast<std::size_t>(n));
    return n > 0;
  }

  std::optional<pid_t> pid_;  ///< empty after wait(), rather than -1, which means every process
  int input_ = -1, output_ = -1;
  std::FILE* const errors_ = std::tmpfile();
  std::string buffered_output_;
};

#include "tests/eddy/cluster/process_host.hpp"

#include <fmt/format.h>
#include <poll.h>

#include <algorithm>
#include <fstream>

#include "tests/eddy/check/json.hpp"

namespace eddy {
namespace {

// These limits keep a broken node from exhausting eddy's memory.
constexpr std::size_t max_output_line_bytes = 1 << 25;
constexpr std::size_t max_unread_input_bytes = 1 << 28;

/// As in Maelstrom, a script without a "#!" line is run by the shell.
Strings with_shell_if_needed(Strings command) {
  std::string line;
  std::ifstream file(command[0]);
  const bool is_text = std::getline(file, line) && line.find('\0') == std::string::npos;
  if (is_text && !line.starts_with("#!") && access(command[0].c_str(), X_OK) == 0)
    command.insert(command.begin(), "/bin/sh");
  return command;
}

}  // namespace

ProcessHost::ProcessHost(PollLoop& loop, Strings command, const std::string& id,
                         const NodeLog::Options& log, OnMessage on_message)
    : NodeHost(id, log, std::move(on_message)),
      loop_(loop),
      command_(with_shell_if_needed(std::move(command))) {
  signal(SIGPIPE, SIG_IGN);  // write() reports EPIPE instead
}

void ProcessHost::start() {
  const Pipe input = make_pipe();
  const Pipe output = make_pipe();
  const Pipe log = make_pipe();
  const pid_t pid = start_process(command_, {input.read_end, output.write_end, log.write_end});
  for (const int fd : {input.read_end, output.write_end, log.write_end}) close(fd);
  input_fd_ = input.write_end;
  output_fd_ = output.read_end;
  log_fd_ = log.read_end;
  for (const int fd : {input_fd_, output_fd_, log_fd_}) fcntl(fd, F_SETFL, O_NONBLOCK);
  loop_.watch(output_fd_, POLLIN, [this] { read_output(); });
  loop_.watch(log_fd_, POLLIN, [this] { read_log(); });
  exit_fd_ = open_process(pid);
  // End of file is not enough to detect an exit: a child may keep the standard output open.
  if (exit_fd_ >= 0) loop_.watch(exit_fd_, POLLIN, [this] { handle_exit(); });
}

pid_t ProcessHost::start_process(const Strings& command, StandardStreams streams) {
  return process_.emplace(command, streams, directory()).pid();
}

int ProcessHost::end_process(bool is_exiting) {
  return process_->terminate(is_exiting ? 1s : 0s);
}

void ProcessHost::kill() {
  if (is_running()) shut_down(/*is_exiting=*/false);
}

/// Calls end_process() and returns its result. Keeps the rest of the log, but no other output.
int ProcessHost::shut_down(bool is_exiting) {
  const int status = end_process(is_exiting);
  read_log();
  for (int* const fd : {&input_fd_, &output_fd_, &log_fd_, &exit_fd_}) close_file(*fd);
  to_write_.clear();
  written_ = unwritten_lines_ = 0;
  partial_line_.clear();
  return status;
}

void ProcessHost::pause() {
  if (process_) process_->send_signal(SIGSTOP);
}

void ProcessHost::resume() {
  if (process_) process_->send_signal(SIGCONT);
}

void ProcessHost::deliver(const Message& message) {
  if (input_fd_ < 0) return;
  log_.on_message();
  to_write_ += format_input(message);
  ++unwritten_lines_;
  const std::size_t waiting = to_write_.size() - written_;
  if (waiting > max_unread_input_bytes)
    fail(fmt::format("stopped reading its input: {} bytes are queued", waiting));
  loop_.watch(input_fd_, POLLOUT, [this] { write_input(); });
}

void ProcessHost::write_input() {
  const ssize_t count = write(input_fd_, to_write_.data() + written_, to_write_.size() - written_);
  if (count < 0) {
    if (errno != EINTR && errno != EAGAIN) close_file(input_fd_);  // read_output() finds out why
    return;
  }
  const char* const begin = to_write_.data() + written_;
  unwritten_lines_ -= static_cast<std::size_t>(std::count(begin, begin + count, '\n'));
  written_ += static_cast<std::size_t>(count);
  if (written_ < to_write_.size()) return;
  to_write_.clear();
  written_ = 0;
  loop_.unwatch(input_fd_);
}

void ProcessHost::read_output() {
  const std::size_t searched = partial_line_.size();
  const bool has_ended = !read_available(output_fd_, partial_line_);
  if (partial_line_.find('\n', searched) != std::string::npos)
    for (const std::string& line : take_lines(partial_line_)) on_message_(parse_output(line));
  if (partial_line_.size() > max_output_line_bytes)
    fail(fmt::format("printed more than {} bytes without a newline", max_output_line_bytes),
         partial_line_);
  if (has_ended) handle_exit();
}

void ProcessHost::read_log() {
  std::string text;
  if (!read_available(log_fd_, text)) loop_.unwatch(log_fd_);
  log_.write(text);
}

/// Handles the remaining output of a process that has exited, and then reports the exit.
void ProcessHost::handle_exit() {
  read_pending(output_fd_, partial_line_);
  for (const std::string& line : take_lines(partial_line_)) on_message_(parse_output(line));
  if (!is_running()) return;  // a fault has killed it meanwhile
  const std::string line = partial_line_;
  fail_exit(shut_down(/*is_exiting=*/true), line);  // the output closes just before the exit
}

void ProcessHost::close_file(int& fd) {
  if (fd < 0) return;
  loop_.unwatch(fd);
  close(fd);
  fd = -1;
}

}  // namespace eddy

#include "tests/eddy/cluster/process_host.hpp"

#include <fmt/format.h>
#include <poll.h>

#include <fstream>
#include <utility>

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

ProcessHost::ProcessHost(PollLoop& loop, NodeProgram program, const std::string& id,
                         const NodeLog::Options& log, OnMessage on_message)
    : NodeHost(id, log, std::move(on_message)), loop_(loop), program_(std::move(program)) {
  program_.command = with_shell_if_needed(program_.command);
}

void ProcessHost::start() {
  pid_t pid = -1;
  pipes_.emplace([&](StandardStreams streams) { pid = start_process(program_, streams); });
  loop_.watch(pipes_->ends().output, POLLIN, [this] { read_output(); });
  loop_.watch(pipes_->ends().errors, POLLIN, [this] { read_log(); });
  exit_fd_ = open_process(pid);
  // End of file is not enough to detect an exit: a child may keep the standard output open.
  if (exit_fd_ >= 0) loop_.watch(exit_fd_, POLLIN, [this] { handle_exit(); });
}

pid_t ProcessHost::start_process(const NodeProgram& program, StandardStreams streams) {
  const Environment environment = with_variables(current_environment(), program.variables);
  return process_.emplace(program.command, streams, directory(), environment).pid();
}

int ProcessHost::end_process(bool is_exiting) {
  return process_->terminate(is_exiting ? 1s : 0s);
}

void ProcessHost::kill() {
  if (pipes_) shut_down(/*is_exiting=*/false);
}

/// Calls end_process() and returns its result. Keeps the rest of the log, but no other output.
int ProcessHost::shut_down(bool is_exiting) {
  const int status = end_process(is_exiting);
  read_log();
  const StandardStreams ends = pipes_->ends();
  for (const int fd : {ends.input, ends.output, ends.errors, exit_fd_}) loop_.unwatch(fd);
  if (exit_fd_ >= 0) close(exit_fd_);
  pipes_.reset();
  return status;
}

void ProcessHost::pause() {
  if (process_) process_->send_signal(SIGSTOP);
}

void ProcessHost::resume() {
  if (process_) process_->send_signal(SIGCONT);
}

void ProcessHost::deliver(const Message& message) {
  if (!pipes_) return;
  log_.on_message();
  const std::string line = format_input(message);
  input_sizes_.push_back(line.size());
  pipes_->queue_input(line);
  const std::size_t waiting = pipes_->queued_bytes();
  if (waiting > max_unread_input_bytes)
    fail(fmt::format("stopped reading its input: {} bytes are queued", waiting), "",
         FailureKind::flood);
  loop_.watch(pipes_->ends().input, POLLOUT, [this] { write_input(); });
}

int ProcessHost::count_unread_messages() const {
  std::size_t bytes = pipes_ ? unread_input_bytes() : unread_bytes_at_exit_;
  auto size = input_sizes_.rbegin();
  for (; size != input_sizes_.rend() && *size <= bytes; ++size) bytes -= *size;
  return static_cast<int>(size - input_sizes_.rbegin());
}

void ProcessHost::write_input() {
  if (!pipes_) return;
  pipes_->write_input();
  if (pipes_->queued_bytes() == 0) loop_.unwatch(pipes_->ends().input);
}

void ProcessHost::read_output() {
  std::string& output = pipes_->output;
  const std::size_t searched = output.size();
  if (!pipes_->read_output()) return handle_exit();
  if (output.find('\n', searched) != std::string::npos) {
    for (const std::string& line : take_lines(output)) on_message_(parse_output(line));
  } else if (output.size() > max_output_line_bytes) {
    fail(fmt::format("printed more than {} bytes without a newline", max_output_line_bytes), output,
         FailureKind::flood);
  }
}

void ProcessHost::read_log() {
  if (!pipes_) return;
  if (!pipes_->read_log()) loop_.unwatch(pipes_->ends().errors);
  log_.write(std::exchange(pipes_->log, {}));
}

/// Handles the remaining output of a process that has exited, and then reports the exit.
void ProcessHost::handle_exit() {
  pipes_->drain();
  for (const std::string& line : take_lines(pipes_->output)) on_message_(parse_output(line));
  if (!pipes_) return;  // a fault has killed it meanwhile
  const std::string line = pipes_->output;
  unread_bytes_at_exit_ = unread_input_bytes();
  fail_exit(shut_down(/*is_exiting=*/true), line);  // the output closes just before the exit
}

}  // namespace eddy

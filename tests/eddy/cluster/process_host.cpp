#include "tests/eddy/cluster/process_host.hpp"

#include <fmt/format.h>
#include <poll.h>

#include <algorithm>
#include <cstring>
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
  // Some programs need the id, which Maelstrom adds.
  const auto& [src, dest, body, id] = message;
  to_write_ += dump_json({{"id", id.value_or(0)}, {"src", src}, {"dest", dest}, {"body", body}});
  to_write_ += '\n';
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
    for (const std::string& line : take_lines(partial_line_)) handle_line(line);
  if (partial_line_.size() > max_output_line_bytes)
    fail(fmt::format("printed more than {} bytes without a newline", max_output_line_bytes),
         partial_line_);
  if (has_ended) handle_exit();
}

void ProcessHost::handle_line(const std::string& line) {
  Message message;
  bool has_trailing_text = false;
  try {
    message = parse_output_line(line, has_trailing_text);
  } catch (const std::invalid_argument& error) {
    std::string cause = fmt::format("printed a line that is not a message: {}", error.what());
    if (!line.starts_with('{'))
      cause += "\n  standard output is for messages only: print other text to standard error";
    fail(cause + maelstrom_continues, line);
  }
  if (has_trailing_text && note_.empty())
    note_ =
        "printed more than one value on a line (are two threads printing at once?); as in "
        "Maelstrom, only the first counts: " +
        abbreviate(line);
  on_message_(std::move(message));
}

void ProcessHost::read_log() {
  std::string text;
  if (!read_available(log_fd_, text)) loop_.unwatch(log_fd_);
  log_.write(text);
}

/// Handles the remaining output of a process that has exited, and then reports the exit.
void ProcessHost::handle_exit() {
  read_pending(output_fd_, partial_line_);
  for (const std::string& line : take_lines(partial_line_)) handle_line(line);
  if (!is_running()) return;  // a fault has killed it meanwhile
  const std::string line = partial_line_;
  const int status = shut_down(/*is_exiting=*/true);  // the output closes just before the exit
  const auto die = [&](const std::string& cause) { fail(cause, line, FailureKind::death); };
  if (WIFEXITED(status)) die(fmt::format("exited with status {}", WEXITSTATUS(status)));
  const int signal_number = WTERMSIG(status);
  if (signal_number == SIGKILL)  // by end_process(), or by the kernel
    die("closed its standard output, or was killed (out of memory?)");
  die(fmt::format("was killed by signal {} ({})", signal_number, strsignal(signal_number)));
}

void ProcessHost::close_file(int& fd) {
  if (fd < 0) return;
  loop_.unwatch(fd);
  close(fd);
  fd = -1;
}

Message parse_output_line(std::string_view line, bool& has_trailing_text) {
  const auto reject = [](const std::string& why) { throw std::invalid_argument(why); };
  has_trailing_text = false;
  if (line.find_first_not_of(" \t\r") == std::string_view::npos) return {};
  Json json;
  try {
    json = parse_json(line, max_message_nesting, &has_trailing_text);
  } catch (const JsonError& error) {
    reject(fmt::format("{} at byte {} of {}", error.what(), error.byte + 1, line.size()));
  }
  if (!json.is_object()) reject("a message is an object, got " + std::string(json.type_name()));
  for (const char* const name : {"src", "dest"}) {
    const Json* const value = find_ptr(json, name);
    if (!value) reject(fmt::format("field '{}' is missing", name));
    if (!value->is_string())
      reject(fmt::format("field '{}' must be a string, got {}", name, short_json(*value)));
  }
  for (const auto& [name, value] : json.items()) {
    if (name == "id" && !is_integer(value))
      reject("field 'id' must be an integer, got " + short_json(value));
    if (name != "src" && name != "dest" && name != "body" && name != "id")
      reject(fmt::format("unknown field '{}' (expected src, dest, body or id)", name));
  }
  return {json["src"], json["dest"],
          json.contains("body") ? std::move(json["body"]) : Json::object()};
}

}  // namespace eddy

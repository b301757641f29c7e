#include "tests/eddy/cluster/lockstep_host.hpp"

#include <fmt/format.h>
#include <poll.h>

#include <utility>

#include "glomers/lockstep.hpp"

namespace eddy {
namespace {

namespace lockstep = glomers::lockstep;

/// A step may block for this long, and use this much CPU time. Its client would have given up by
/// then. Time that the node spends waiting for a processor does not count.
constexpr Time max_step_time = 5s;
/// The same for the start of the process, by Maelstrom's timeout for `init`.
constexpr Time max_start_time = 10s;
/// How often eddy checks a step that has not ended.
constexpr Time check_interval = 100ms;

constexpr std::size_t max_step_output_bytes = 1 << 28;

}  // namespace

LockstepHost::LockstepHost(const Options& options, Strings command)
    : SteppedHost(options), command_(std::move(command)) {
  if (!options.log.directory.empty())
    steps_path_ = fmt::format("{}/{}.steps", options.log.directory, id_);
  signal(SIGPIPE, SIG_IGN);  // write() reports EPIPE instead
}

void LockstepHost::start_node(std::uint64_t seed, Time wall_clock_offset) {
  const Pipe input = make_pipe();
  const Pipe output = make_pipe();
  const Pipe log = make_pipe();
  process_.emplace(command_, StandardStreams{input.read_end, output.write_end, log.write_end},
                   directory_.path(), std::string(lockstep::variable) + "=1");
  for (const int fd : {input.read_end, output.write_end, log.write_end}) close(fd);
  input_fd_ = input.write_end;
  output_fd_ = output.read_end;
  log_fd_ = log.read_end;
  for (const int fd : {input_fd_, output_fd_, log_fd_}) fcntl(fd, F_SETFL, O_NONBLOCK);
  if (!steps_path_.empty()) steps_ = std::ofstream(steps_path_);

  std::vector<Message> messages;
  try {
    exchange(fmt::format("{} {}\n", seed, wall_clock_offset.count()), lockstep::ready, messages);
  } catch (const NodeFailure& failure) {
    if (has_been_ready_) throw;
    throw std::invalid_argument(
        fmt::format("the program did not answer in the lockstep protocol: {}\n"
                    "--lockstep is only for programs that call Node::run() of the node library.",
                    failure.what()));
  }
  has_been_ready_ = true;
  for (Message& message : messages) on_message_(std::move(message));
}

void LockstepHost::end_node() {
  process_.reset();
  for (int* const fd : {&input_fd_, &output_fd_, &log_fd_})
    if (*fd >= 0) close(std::exchange(*fd, -1));
  output_.clear();
}

SteppedHost::Step LockstepHost::handle_message(const Message& message, Time now, Time received) {
  return run_step(fmt::format("{} {} {}", now.count(), received.count(), format_input(message)));
}

SteppedHost::Step LockstepHost::run_due_timers(Time now) {
  return run_step(fmt::format("{}\n", now.count()));
}

SteppedHost::Step LockstepHost::run_step(const std::string& input) {
  Step step;
  const std::string due = exchange(input, lockstep::done, step.output);
  if (!due.empty()) step.next_due = Time(std::atoll(due.c_str()));
  return step;
}

/// Sends a line, and collects the node's messages up to its next marked line. Returns what follows
/// the word `expected` on that line.
std::string LockstepHost::exchange(std::string_view input, std::string_view expected,
                                   std::vector<Message>& messages) {
  if (steps_.is_open()) steps_ << input;
  blocked_time_ = Time(0);
  initial_cpu_time_.reset();
  auto next_check = std::chrono::steady_clock::now() + check_interval;
  std::size_t mark = std::string::npos;
  while (mark == std::string::npos || output_.find('\n', mark) == std::string::npos) {
    if (std::chrono::steady_clock::now() >= next_check) {
      check_progress(/*is_starting=*/expected == lockstep::ready);
      next_check = std::chrono::steady_clock::now() + check_interval;
    }
    const std::size_t searched = output_.size();
    transfer(input);
    if (mark == std::string::npos) mark = output_.find(lockstep::mark, searched);
  }

  const std::size_t end = output_.find('\n', mark);
  const std::string marked = output_.substr(mark + 1, end - mark - 1);
  output_.erase(mark, end + 1 - mark);  // an unfinished line before it continues in the next step
  for (const std::string& line : take_lines(output_)) messages.push_back(parse_output(line));
  if (marked.starts_with(lockstep::broken)) fail_invariant(marked.substr(lockstep::broken.size()));
  if (!marked.starts_with(expected)) parse_output(lockstep::mark + marked);  // fails
  return marked.substr(expected.size());
}

/// Writes and reads as much as the pipes allow. Waits at most `check_interval` for them.
void LockstepHost::transfer(std::string_view& input) {
  if (is_interrupted()) throw Interrupted();
  if (!input.empty()) {
    const ssize_t count = write(input_fd_, input.data(), input.size());
    if (count > 0) input.remove_prefix(static_cast<std::size_t>(count));
    if (count < 0 && errno == EPIPE) input = {};  // its output will show why
  }
  pollfd files[] = {
      {output_fd_, POLLIN, 0}, {log_fd_, POLLIN, 0}, {input.empty() ? -1 : input_fd_, POLLOUT, 0}};
  poll(files, 3, check_interval / 1ms);
  if (files[1].revents != 0 && bytes_in(log_fd_) == 0) close(std::exchange(log_fd_, -1));  // EOF
  if (files[1].revents != 0) read_log();
  if (files[0].revents != 0 && !read_available(output_fd_, output_))
    fail_exit(process_->terminate(1s), output_);
  if (output_.size() > max_step_output_bytes)
    fail(fmt::format("printed more than {} bytes in one handler", max_step_output_bytes), output_,
         FailureKind::flood);
}

/// Fails the node if its current step has blocked or computed for too long.
void LockstepHost::check_progress(bool is_starting) {
  const bool has_output = bytes_in(output_fd_) > 0;
  // A child of the node may keep its output open.
  if (process_->has_exited() && !has_output) fail_exit(process_->terminate(), output_);
  const ChildProcess::Activity activity = process_->activity();
  const bool is_blocked = !activity.is_runnable && !has_output && bytes_in(log_fd_) == 0;
  if (is_blocked) blocked_time_ += check_interval;
  if (!initial_cpu_time_) initial_cpu_time_ = activity.cpu_time;
  if (loop_.on_busy) loop_.on_busy(id_, is_blocked ? "is waiting" : "keeps computing");

  const Time limit = is_starting ? max_start_time : max_step_time;
  const char* const place = is_starting ? "at its start" : "in a handler";
  if (blocked_time_ >= limit)
    fail(fmt::format("is blocked {}: it has waited for {} s (for a lock, a future, input or the "
                     "end of a sleep?), and meanwhile receives no messages",
                     place, limit / 1s),
         "", FailureKind::stuck);
  if (activity.cpu_time - *initial_cpu_time_ >= limit)
    fail(fmt::format("appears to be in an infinite loop: it used {} s of CPU time {} (if it needs "
                     "more, run it in real time)",
                     limit / 1s, place),
         "", FailureKind::stuck);
}

void LockstepHost::read_log() {
  std::string text;
  read_pending(log_fd_, text);
  log_.write(text);
}

}  // namespace eddy

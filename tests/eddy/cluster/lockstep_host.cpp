#include "tests/eddy/cluster/lockstep_host.hpp"

#include <fmt/format.h>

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

LockstepHost::LockstepHost(const Options& options, NodeProgram program)
    : SteppedHost(options), program_(std::move(program)) {
  if (!options.log.directory.empty())
    steps_path_ = fmt::format("{}/{}.steps", options.log.directory, id_);
  program_.variables.push_back(std::string(lockstep::variable) + "=1");
}

void LockstepHost::start_node(std::uint64_t seed, Time wall_clock_offset) {
  pipes_.emplace([&](StandardStreams streams) {
    process_.emplace(program_.command, streams, directory_.path(),
                     with_variables(fixed_environment(directory_.path()), program_.variables));
  });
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
  pipes_.reset();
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
  pipes_->queue_input(input);
  std::string& output = pipes_->output;
  blocked_time_ = Time(0);
  initial_cpu_time_.reset();
  auto next_check = std::chrono::steady_clock::now() + check_interval;
  std::size_t mark = std::string::npos;
  while (mark == std::string::npos || output.find('\n', mark) == std::string::npos) {
    if (std::chrono::steady_clock::now() >= next_check) {
      check_progress(/*is_starting=*/expected == lockstep::ready);
      next_check = std::chrono::steady_clock::now() + check_interval;
    }
    const std::size_t searched = output.size();
    transfer();
    if (mark == std::string::npos) mark = output.find(lockstep::mark, searched);
  }

  const std::size_t end = output.find('\n', mark);
  const std::string marked = output.substr(mark + 1, end - mark - 1);
  output.erase(mark, end + 1 - mark);  // an unfinished line before it continues in the next step
  for (const std::string& line : take_lines(output)) messages.push_back(parse_output(line));
  if (marked.starts_with(lockstep::broken)) fail_invariant(marked.substr(lockstep::broken.size()));
  if (!marked.starts_with(expected)) parse_output(lockstep::mark + marked);  // fails
  return marked.substr(expected.size());
}

/// Writes and reads as much as the pipes allow. Waits at most `check_interval` for them.
void LockstepHost::transfer() {
  if (is_interrupted()) throw Interrupted();
  const std::string& output = pipes_->output;
  if (!pipes_->transfer(check_interval)) fail_exit(process_->terminate(1s), output);
  if (!pipes_->log.empty()) log_.write(std::exchange(pipes_->log, {}));
  if (output.size() > max_step_output_bytes)
    fail(fmt::format("printed more than {} bytes in one handler", max_step_output_bytes), output,
         FailureKind::flood);
}

/// Fails the node if its current step has blocked or computed for too long.
void LockstepHost::check_progress(bool is_starting) {
  const bool has_output = bytes_in(pipes_->ends().output) > 0;
  // A child of the node may keep its output open.
  if (process_->has_exited() && !has_output) fail_exit(process_->terminate(), pipes_->output);
  const ChildProcess::Activity activity = process_->activity();
  const bool is_blocked =
      !activity.is_runnable && !has_output && bytes_in(pipes_->ends().errors) == 0;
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
  if (!pipes_) return;
  pipes_->read_log();
  log_.write(std::exchange(pipes_->log, {}));
}

}  // namespace eddy

// The main loop of a node's process: the only code that touches standard input, standard output and
// the clock.

#include <poll.h>
#include <sys/random.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <stdexcept>

#include "glomers/lockstep.hpp"
#include "glomers/node.hpp"

namespace glomers {
namespace {

void log_to_stderr(const std::string& line) {
  std::fprintf(stderr, "%s\n", line.c_str());
}

void handle_line(Node& node, std::string_view line, Time now, Time received) {
  try {
    node.deliver(parse_message(line), now, received);
  } catch (const std::invalid_argument& error) {
    node.log("ignored input: " + std::string(error.what()));
  }
}

void print_output(Node& node) {
  for (const Message& message : node.take_output()) std::puts(to_line(message).c_str());
}

// Real time

/// The process checks its input at least this often, so it knows how old a message can be.
constexpr Time max_sleep = 500ms;

/// Avoids std::chrono's clocks, because eddy traces programs that use them, which is slower.
Time read_clock(clockid_t clock) {
  timespec time = {};
  clock_gettime(clock, &time);
  return time.tv_sec * 1s + time.tv_nsec * 1ns;
}

/// Returns the time since the program created its node.
Time now() {
  static const Time started_at = read_clock(CLOCK_MONOTONIC);
  return read_clock(CLOCK_MONOTONIC) - started_at;
}

Node::Options real_time_options() {
  // Not std::random_device: it may ask the processor, which eddy cannot make repeatable.
  std::uint64_t seed = 0;
  ensure(getentropy(&seed, sizeof seed) == 0, "the system provides random numbers");
  return {seed, read_clock(CLOCK_REALTIME) - now(), log_to_stderr};
}

/// Handles the complete lines, and leaves the rest in `input`.
void handle_lines(Node& node, std::string& input, Time received) {
  std::size_t start = 0;
  for (std::size_t end; (end = input.find('\n', start)) != std::string::npos; start = end + 1)
    handle_line(node, std::string_view(input).substr(start, end - start), now(), received);
  input.erase(0, start);
}

/// Knows how old the input can be. Messages carry no time, and the process may have been stopped
/// while they arrived. All that is known is that they arrived after the last poll of the input.
///
/// If the pipe filled up during a stop, not even that holds: the sender has a *backlog* of old
/// messages, which it writes once there is room.
class ArrivalTimes {
 public:
  /// Returns the earliest time at which the bytes that have just been read may have been sent.
  Time on_input(Time polled_at, std::size_t bytes) {
    const Time previous_poll = std::exchange(last_poll_, polled_at);
    if (backlog_ && now() > backlog_->deadline) backlog_.reset();
    const bool was_stopped = now() > previous_poll + 3 * max_sleep;
    if (was_stopped && bytes >= min_full_pipe_bytes && !backlog_)
      backlog_ = {previous_poll, now() + max_backlog_time};
    last_input_ = now();
    return backlog_ ? backlog_->since : previous_poll;
  }

  void on_silence(Time polled_at) {
    last_poll_ = polled_at;
    if (now() >= last_input_ + max_backlog_gap) backlog_.reset();
  }

  /// The latest time at which a poll must return.
  Time poll_deadline() const {
    return backlog_ ? last_input_ + max_backlog_gap : now() + max_sleep;
  }

 private:
  /// The smallest pipes have two pages, and messages may fill only half of each.
  static constexpr std::size_t min_full_pipe_bytes = 4096;
  /// A backlog has ended when the input is silent for longer than a busy machine delays a sender.
  static constexpr Time max_backlog_gap = 250ms;
  /// Under load the input is never silent. Until this time has passed, new requests look old too.
  static constexpr Time max_backlog_time = 1s;

  struct Backlog {
    Time since;
    Time deadline;
  };

  Time last_poll_{0};
  Time last_input_{0};
  std::optional<Backlog> backlog_;
};

/// Waits for input until the deadline. Returns what poll() returns.
int wait_for_input(Time deadline) {
  const Time timeout = std::max(deadline - now(), Time(0));
  pollfd in = {STDIN_FILENO, POLLIN, 0};
  return poll(&in, 1, static_cast<int>(timeout / 1ms) + 1);
}

void run_in_real_time(Node& node) {
  std::string input;
  std::vector<char> buffer(1 << 20);  // as large as a pipe can be, so that one read empties it
  ArrivalTimes arrivals;
  for (;;) {
    const Time began = now();
    const int ready =
        wait_for_input(std::min(node.next_due().value_or(never), arrivals.poll_deadline()));
    if (ready == 0) arrivals.on_silence(began);
    if (ready > 0) {
      const Time polled_at = now();
      const ssize_t size = read(STDIN_FILENO, buffer.data(), buffer.size());
      if (size <= 0 && input.empty()) return;
      // The last line may lack its newline.
      const auto bytes = size > 0 ? std::string_view(buffer.data(), std::size_t(size)) : "\n";
      input += bytes;
      handle_lines(node, input, arrivals.on_input(polled_at, bytes.size()));
    }
    node.advance(now());
    print_output(node);
    std::fflush(stdout);
  }
}

// Virtual time: see lockstep.hpp

bool is_in_lockstep() {
  return std::getenv(lockstep::variable) != nullptr;
}

/// Returns the next line, which is valid until the next call, or "" at the end of the input.
std::string_view read_line() {
  static char* buffer = nullptr;
  static std::size_t capacity = 0;
  const ssize_t size = getline(&buffer, &capacity, stdin);
  return size > 0 ? std::string_view(buffer, static_cast<std::size_t>(size)) : "";
}

/// Removes a number and the character after it from the text.
template <class Number>
Number take_number(std::string_view& text) {
  Number number = 0;
  const char* const end = std::from_chars(text.data(), text.data() + text.size(), number).ptr;
  text.remove_prefix(std::min(static_cast<std::size_t>(end - text.data()) + 1, text.size()));
  return number;
}

void tell_eddy(std::string_view word, const std::string& text) {
  std::puts((lockstep::mark + std::string(word) + text).c_str());
  std::fflush(stdout);
}

Node::Options lockstep_options() {
  static const std::string first_line(read_line());  // even if the program creates several nodes
  std::string_view text = first_line;
  const auto seed = take_number<std::uint64_t>(text);
  return {seed, Time(take_number<Time::rep>(text)), log_to_stderr};
}

void run_in_lockstep(Node& node, const Declaration& declaration) {
  Json declared = {{"becomes_quiescent", declaration.becomes_quiescent}};
  if (declaration.guarantees) {
    declared["crash_tolerance"] = declaration.guarantees->crash_tolerance;
    declared["consistency_model"] = declaration.guarantees->consistency_model;
  }
  tell_eddy(lockstep::ready, to_text(declared));
  for (std::string_view line = read_line(); !line.empty(); line = read_line()) {
    const Time time(take_number<Time::rep>(line));
    if (line.empty()) {
      node.advance(time);
    } else {
      const Time received(take_number<Time::rep>(line));
      handle_line(node, line, time, received);
    }
    print_output(node);
    const std::optional<Time> due = node.next_due();
    tell_eddy(lockstep::done, due ? std::to_string(due->count()) : "");
  }
}

}  // namespace

Node::Node() : Node(is_in_lockstep() ? lockstep_options() : real_time_options()) {}

int Node::run(const Declaration& declaration) {
  try {
    if (is_in_lockstep())
      run_in_lockstep(*this, declaration);
    else
      run_in_real_time(*this);
    return 0;
  } catch (const InvariantError& error) {
    log(error.what());
    if (is_in_lockstep()) tell_eddy(lockstep::broken, error.invariant);
    return 255;
  }
}

}  // namespace glomers

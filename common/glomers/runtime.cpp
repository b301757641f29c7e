// The main loop of a node's process in real time: the only code that reads the system's clocks.

#include <poll.h>
#include <sys/random.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>

#include "glomers/lockstep.hpp"
#include "glomers/node.hpp"

namespace glomers {
namespace {

/// The process checks its input at least this often, so it knows how old a message can be.
constexpr Time max_sleep = 500ms;

/// Returns the time since the program created its node.
Time now() {
  static const auto started_at = std::chrono::steady_clock::now();
  return std::chrono::steady_clock::now() - started_at;
}

Node::Options real_time_options() {
  // Not std::random_device: it may ask the processor, which no tracer can make repeatable.
  std::uint64_t seed = 0;
  ensure(getentropy(&seed, sizeof seed) == 0, "the system provides random numbers");
  return {seed, std::chrono::system_clock::now().time_since_epoch() - now()};
}

/// Handles the complete lines, and leaves the rest in `input`.
void handle_lines(Node& node, std::string& input, Time received) {
  std::size_t start = 0;
  for (std::size_t end; (end = input.find('\n', start)) != std::string::npos; start = end + 1)
    node.deliver_line(std::string_view(input).substr(start, end - start), now(), received);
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
    for (const Message& message : node.take_output()) std::puts(to_line(message).c_str());
    std::fflush(stdout);
  }
}

}  // namespace

Node::Node() : Node(lockstep::is_enabled() ? lockstep::read_options() : real_time_options()) {
  options_.log_sink = [](const std::string& line) { std::fprintf(stderr, "%s\n", line.c_str()); };
}

int Node::run() {
  if (lockstep::is_enabled()) return lockstep::run(*this);
  try {
    run_in_real_time(*this);
    return 0;
  } catch (const InvariantError& error) {
    log(error.what());
    return 255;
  }
}

}  // namespace glomers

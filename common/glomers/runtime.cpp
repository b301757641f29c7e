#include <poll.h>
#include <sys/random.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <stdexcept>

#include "glomers/node.hpp"

namespace glomers {
namespace {

/// The process checks its input at least this often, so it knows how old a message can be.
constexpr Time max_sleep = 500ms;

inline namespace shared_by_nodes {  // see "Static variables" in README.md
const auto started_at = std::chrono::steady_clock::now();
}

/// The time since the program started.
Time now() {
  return std::chrono::steady_clock::now() - started_at;
}

Node::Options node_options() {
  // Not std::random_device: it may ask the processor, which eddy cannot make repeatable.
  std::uint64_t seed = 0;
  ensure(getentropy(&seed, sizeof seed) == 0, "the system provides random numbers");
  return {.seed = seed,
          .wall_clock_offset = std::chrono::system_clock::now().time_since_epoch() - now(),
          .log_sink = [](const std::string& line) { std::fprintf(stderr, "%s\n", line.c_str()); }};
}

/// Handles the complete lines, and leaves the rest in `input`.
void handle_lines(Node& node, std::string& input, Time received) {
  std::size_t start = 0;
  for (std::size_t end; (end = input.find('\n', start)) != std::string::npos; start = end + 1) {
    try {
      const Message message = parse_message(std::string_view(input).substr(start, end - start));
      node.deliver(message, now(), received);
    } catch (const std::invalid_argument& error) {
      node.log("ignored input: " + std::string(error.what()));
    }
  }
  input.erase(0, start);
}

void write_output(Node& node) {
  for (const Message& message : node.take_output()) std::puts(to_line(message).c_str());
  std::fflush(stdout);
}

/// Waits for input until the next timer is due. Returns what poll() returns.
int wait_for_input(const Node& node) {
  const Time due = std::min(node.next_due().value_or(never), now() + max_sleep);
  const Time timeout = std::max(due - now(), Time(0));
  pollfd in = {STDIN_FILENO, POLLIN, 0};
  return poll(&in, 1, static_cast<int>(timeout / 1ms) + 1);
}

/// Runs the node until its input ends.
void run(Node& node) {
  std::string input;
  std::vector<char> buffer(1 << 20);  // as large as a pipe can be, so that one read empties it
  // The process may have been stopped while messages arrived. All that is known is that they
  // arrived after the last poll of the input.
  Time last_poll{0};
  for (;;) {
    Time poll_time = now();
    const int ready = wait_for_input(node);
    if (ready > 0) {
      poll_time = now();
      const ssize_t size = read(STDIN_FILENO, buffer.data(), buffer.size());
      if (size <= 0 && input.empty()) return;
      // The last line may lack its newline.
      input += size > 0 ? std::string_view(buffer.data(), static_cast<std::size_t>(size)) : "\n";
      handle_lines(node, input, last_poll);
    }
    if (ready >= 0) last_poll = poll_time;
    node.advance(now());
    write_output(node);
  }
}

}  // namespace

int run_program(const Program& program, int argc, char** argv) {
  const std::vector<std::string> arguments(argv + 1, argv + argc);
  if (std::find(arguments.begin(), arguments.end(), "--help") != arguments.end()) {
    std::puts(usage(program).c_str());
    return 0;
  }
  try {
    Node node(node_options());
    parse_arguments(program, arguments)(node);
    run(node);
    return 0;
  } catch (const InvariantError& error) {
    std::fprintf(stderr, "%s\n", error.what());
    return 255;
  } catch (const std::invalid_argument& error) {
    std::fprintf(stderr, "%s\n", error.what());
    return 254;
  }
}

}  // namespace glomers

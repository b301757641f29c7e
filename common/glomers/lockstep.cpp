#include "glomers/lockstep.hpp"

#include <algorithm>
#include <charconv>
#include <cstdio>
#include <cstdlib>

namespace glomers::lockstep {
namespace {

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

void print_marked(std::string_view word, const std::string& text) {
  std::puts((mark + std::string(word) + text).c_str());
  std::fflush(stdout);
}

void take_step(Node& node, std::string_view line) {
  const Time now(take_number<Time::rep>(line));
  if (line.empty()) return node.advance(now);
  const Time received(take_number<Time::rep>(line));
  node.deliver_line(line, now, received);
}

}  // namespace

bool is_enabled() {
  return std::getenv(variable) != nullptr;
}

Node::Options read_options() {
  static const std::string first_line(read_line());
  std::string_view text = first_line;
  const auto seed = take_number<std::uint64_t>(text);
  return {seed, Time(take_number<Time::rep>(text))};
}

int run(Node& node) {
  try {
    print_marked(ready, "");
    for (std::string_view line = read_line(); !line.empty(); line = read_line()) {
      take_step(node, line);
      for (const Message& message : node.take_output()) std::puts(to_line(message).c_str());
      const std::optional<Time> due = node.next_due();
      print_marked(done, due ? std::to_string(due->count()) : "");
    }
    return 0;
  } catch (const InvariantError& error) {
    node.log(error.what());
    print_marked(broken, error.invariant);
    return 255;
  }
}

}  // namespace glomers::lockstep

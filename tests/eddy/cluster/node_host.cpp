#include "tests/eddy/cluster/node_host.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iostream>
#include <utility>

#include "tests/eddy/check/json.hpp"

namespace eddy {
namespace {

constexpr std::size_t max_lines = 20;
constexpr std::size_t max_first_lines = 8;

std::string shortened(const std::string& line) {
  constexpr std::size_t max_shown = 200;
  if (line.size() <= max_shown) return printable(line);
  return fmt::format("{}... ({} bytes)", printable(line.substr(0, max_shown)), line.size());
}

/// Whether Maelstrom's Go library has logged the line for a message.
bool logs_message(const std::string& line) {
  return contains(line, "Received {") || contains(line, "Sent {") ||
         (contains(line, " Node ") && line.ends_with(" initialized"));
}

std::string report(const std::string& node, const std::string& cause, const std::string& line,
                   const std::deque<std::string>& last_log_lines) {
  std::string text = fmt::format("node {} {}", node, cause);
  if (!line.empty()) text += "\n  the line: " + shortened(line);
  if (last_log_lines.empty()) return text + "\n  it wrote nothing to stderr";
  text += line.empty() ? "; it wrote to stderr: " : "\n  it wrote to stderr: ";
  for (const std::string& log_line : last_log_lines) text += shortened(log_line) + "\n    ";
  return text.substr(0, text.size() - 5);
}

}  // namespace

NodeFailure::NodeFailure(std::string what_kind, std::string node_id, const std::string& cause,
                         const std::string& line, const std::deque<std::string>& last_log_lines)
    : std::runtime_error(report(node_id, cause, line, last_log_lines)),
      kind(std::move(what_kind)),
      node(std::move(node_id)) {}

NodeLog::NodeLog(const std::string& node, const Options& options) : node_(node), options_(options) {
  if (!options.directory.empty()) file_.open(fmt::format("{}/{}.log", options.directory, node));
}

void NodeLog::write(std::string_view text) {
  constexpr std::size_t max_line = 1 << 16;
  constexpr std::streamoff max_file_bytes = 1 << 26;
  if (file_.is_open()) {
    file_ << text << std::flush;
    if (file_.tellp() > max_file_bytes) {
      file_ << "\n(eddy keeps no more of this log)\n";
      file_.close();
    }
  }
  for (const char c : text) {
    if (c != '\n') {
      if (unfinished_.size() < max_line) unfinished_ += c;
      continue;
    }
    if (options_.show) std::cerr << fmt::format("{}: {}\n", node_, unfinished_);
    if (logs_message(unfinished_)) {
      unfinished_.clear();
      continue;
    }
    if (options_.on_line) options_.on_line(node_, unfinished_);
    if (since_message_++ < max_first_lines) first_.push_back(unfinished_);
    lines_.push_back(std::exchange(unfinished_, {}));
    if (lines_.size() > max_lines) lines_.pop_front();
  }
}

void NodeLog::on_message() {
  first_.clear();
  since_message_ = 0;
}

std::deque<std::string> NodeLog::last_lines() const {
  std::deque<std::string> lines = lines_;
  if (!unfinished_.empty()) lines.push_back(unfinished_);
  if (since_message_ > max_lines) {
    std::copy(first_.begin(), first_.end(), lines.begin());
    lines[first_.size()] = fmt::format("({} more lines)", since_message_ - max_lines + 1);
  }
  return lines;
}

}  // namespace eddy

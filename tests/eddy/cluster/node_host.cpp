#include "tests/eddy/cluster/node_host.hpp"

#include <fmt/format.h>

#include <iostream>
#include <utility>

#include "tests/eddy/check/text.hpp"

namespace eddy {
namespace {

/// Whether the line is routine logging by Maelstrom's Go library: "2024/01/31 12:00:00 Sent {...".
bool is_go_library_log(const std::string& line) {
  if (line.size() < 8 || line[4] != '/' || line[7] != '/') return false;
  return contains(line, "Received {") || contains(line, "Sent {") ||
         (contains(line, " Node ") && line.ends_with(" initialized"));
}

}  // namespace

NodeLog::NodeLog(const std::string& node, const Options& options) : node_(node), options_(options) {
  if (!options.directory.empty()) file_.open(fmt::format("{}/{}.log", options.directory, node));
}

void NodeLog::write(std::string_view text) {
  constexpr std::size_t max_lines = 20;
  constexpr int first_lines_kept = 8;
  constexpr std::size_t max_log_line_bytes = 1 << 16;
  constexpr std::streamoff max_file_bytes = 1 << 26;
  if (file_.is_open()) {
    file_ << text << std::flush;
    if (file_.tellp() > max_file_bytes) {
      file_ << "\n(log truncated by eddy)\n";
      file_.close();
    }
  }
  for (const char c : text) {
    if (c != '\n') {
      if (unfinished_.size() < max_log_line_bytes) unfinished_ += c;
      continue;
    }
    const std::string line = std::exchange(unfinished_, {});
    if (options_.show) std::cerr << fmt::format("{}: {}\n", node_, line);
    if (is_go_library_log(line)) continue;
    last_lines_.push_back(line);
    ++lines_since_message_;
    if (lines_since_message_ > max_lines) {
      last_lines_.erase(last_lines_.begin() + first_lines_kept);
      last_lines_[first_lines_kept] = "...";
    } else if (last_lines_.size() > max_lines) {
      last_lines_.pop_front();
    }
  }
}

std::deque<std::string> NodeLog::last_lines() const {
  std::deque<std::string> lines = last_lines_;
  if (!unfinished_.empty()) lines.push_back(unfinished_);
  return lines;
}

void NodeHost::fail(const std::string& cause, const std::string& line, FailureKind kind) {
  read_log();
  std::deque<std::string> log_lines = log_.last_lines();
  for (std::string& log_line : log_lines) log_line = escape_controls(abbreviate(log_line));
  std::string text = cause;
  if (!line.empty()) text += "\n  offending output: " + escape_controls(abbreviate(line));
  if (log_lines.empty())
    text += "\n  it wrote no error to stderr";
  else
    text += (line.empty() ? "; it wrote to stderr: " : "\n  it wrote to stderr: ") +
            join(log_lines, "\n    ");
  throw NodeFailure(id_, text, kind);
}

}  // namespace eddy

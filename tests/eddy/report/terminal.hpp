#pragma once

// Formats results and progress for the terminal.

#include <fmt/format.h>
#include <unistd.h>

#include <chrono>
#include <cstdio>
#include <string>

#include "tests/eddy/run/trial.hpp"

namespace eddy {

/// Returns a line with the label in the first column and the text in the second.
std::string labeled_line(const std::string& label, const std::string& text);
template <class First, class... Rest>
std::string labeled_line(const std::string& label,
                         fmt::format_string<const First&, const Rest&...> format,
                         const First& first, const Rest&... rest) {
  return labeled_line(label, fmt::format(format, first, rest...));
}
std::string note_lines(const Notes& notes);
/// Returns a line with the guarantees that the test checks.
std::string checked_line(const Test& test);

/// Returns the verdict, its explanations, the notes and, if the trial passed, its metrics.
std::string format_trial(const Trial& trial);
/// Includes only the metrics that follow from the history, but does so for any verdict.
std::string format_summary(const TrialResult& result);

/// Shows progress on standard error once the work has taken two seconds. On a terminal it rewrites
/// one line every second; otherwise it prints a new line every five seconds.
class ProgressLine {
 public:
  ~ProgressLine() { clear(); }

  /// Must be called before anything else is printed.
  void clear() {
    if (is_open_) std::fputs("\r\033[K", stderr);
    is_open_ = false;
  }

  /// May be called often: it limits its own rate.
  void show(const std::string& text) {
    const bool terminal = isatty(STDERR_FILENO) != 0;
    const auto now = Clock::now();
    if (now - started_ < 2s || now - shown_ < (terminal ? 1s : 5s)) return;
    shown_ = now;
    std::fprintf(stderr, terminal ? "\r\033[K%s" : "%s\n", text.c_str());
    is_open_ = terminal;
  }

  /// Returns a function that calls show().
  auto callback() {
    return [this](const std::string& text) { show(text); };
  }

 private:
  using Clock = std::chrono::steady_clock;

  Clock::time_point started_ = Clock::now();
  Clock::time_point shown_ = started_;
  bool is_open_ = false;
};

}  // namespace eddy

#pragma once

#include <unistd.h>

#include <chrono>
#include <cstdio>
#include <string>

namespace eddy {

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
    using std::chrono::seconds;
    const bool terminal = isatty(STDERR_FILENO) != 0;
    const auto now = Clock::now();
    if (now - started_ < seconds(2) || now - shown_ < seconds(terminal ? 1 : 5)) return;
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

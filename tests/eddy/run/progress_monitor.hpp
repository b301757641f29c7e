#pragma once

// Reports progress by the wall clock, so that a slow simulation does not look like a hang.

#include <fmt/format.h>

#include <chrono>
#include <functional>
#include <map>
#include <string>
#include <utility>

#include "tests/eddy/check/json.hpp"
#include "tests/eddy/cluster/network.hpp"

namespace eddy {

/// Calls back twice per second of real time. Like a sampling profiler, it names the node and the
/// message that were being handled at that moment. It does not influence the trial.
class ProgressMonitor {
 public:
  /// `culprit` is empty unless virtual time passes at less than half the speed of real time.
  using Show = std::function<void(const std::string& culprit)>;

  ProgressMonitor(const EventLoop& loop, Show show) : loop_(loop), show_(std::move(show)) {}

  void poll() { sample(last_receiver_, "is busy"); }

  void on_delivery(const Message& message) {
    poll();
    last_receiver_ = message.dest;
    last_types_[message.dest] = type_of(message.body);
  }

  /// Shows the progress if it is time to. `activity` is what the node is doing right now.
  void sample(const std::string& node, const char* activity) {
    const Clock::time_point now = Clock::now();
    if (now - shown_ < 500ms) return;
    const bool is_slow = 2 * (loop_.now() - virtual_shown_) < now - shown_;
    const std::string type = escape_controls(abbreviate(last_types_[node]));
    const std::string culprit = fmt::format("{} {} after it received `{}`", node, activity, type);
    show_(is_slow && !type.empty() ? culprit : "");
    shown_ = now;
    virtual_shown_ = loop_.now();
  }

 private:
  using Clock = std::chrono::steady_clock;

  const EventLoop& loop_;
  Show show_;
  std::string last_receiver_;
  std::map<std::string, std::string> last_types_;  ///< of the messages to each node
  Clock::time_point shown_ = Clock::now();
  Time virtual_shown_ = loop_.now();
};

}  // namespace eddy

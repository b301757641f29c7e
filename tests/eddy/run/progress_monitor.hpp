#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "tests/eddy/check/json.hpp"
#include "tests/eddy/cluster/event_loop.hpp"

namespace eddy {

/// Calls back twice per second of real time, however slowly virtual time passes, and measures
/// which node and which type of message the time goes to. It does not influence the test.
class ProgressMonitor {
 public:
  /// `culprit` is empty unless virtual time passes at less than half the real speed.
  using Show = std::function<void(const std::string& culprit)>;

  ProgressMonitor(const EventLoop& loop, Show show) : loop_(loop), show_(std::move(show)) {}

  void on_delivery(const glomers::Message& message) {
    poll();
    last_types_[message.dest] = type_of(message.body);
    busy_ = message.dest;
  }

  /// A thread of the node has been computing for a while.
  void on_computing(const std::string& node) {
    busy_ = node;
    computing_.insert(node);
    poll();
  }

  void poll() {
    const Clock::time_point now = Clock::now();
    spent_[{busy_, last_types_[busy_]}] += now - std::exchange(polled_, now);
    if (now - shown_ < 500ms) return;
    const bool is_slow = 2 * (loop_.now() - virtual_shown_) < now - shown_;
    show_(is_slow ? culprit() : "");
    shown_ = now;
    virtual_shown_ = loop_.now();
    spent_.clear();
    computing_.clear();
  }

 private:
  using Clock = std::chrono::steady_clock;

  std::string culprit() const {
    const auto& [node, type] = std::ranges::max_element(spent_, [](const auto& a, const auto& b) {
                                 return a.second < b.second;
                               })->first;
    if (type.empty()) return "";
    return fmt::format("most time goes to {}{} after it receives `{}`", node,
                       computing_.contains(node) ? ", which keeps computing" : "",
                       escape_controls(abbreviate(type)));
  }

  const EventLoop& loop_;
  Show show_;
  std::map<std::string, std::string> last_types_;  ///< by receiver
  std::string busy_;                               ///< the receiver that has been running
  std::set<std::string> computing_;                ///< nodes, since the last callback
  std::map<std::pair<std::string, std::string>, Clock::duration> spent_;  ///< by receiver and type
  Clock::time_point polled_ = Clock::now();
  Clock::time_point shown_ = polled_;
  Time virtual_shown_ = loop_.now();
};

}  // namespace eddy

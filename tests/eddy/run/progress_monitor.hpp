#pragma once

// Reports progress by the wall clock, so that a slow simulation does not look like a hang.

#include <fmt/format.h>

#include <chrono>
#include <functional>
#include <map>
#include <string>
#include <utility>

#include "tests/eddy/check/json.hpp"
#include "tests/eddy/run/message_budget.hpp"

namespace eddy {

/// Calls back twice per second of real time. Like a sampling profiler, it names the node and the
/// message that were being handled at that moment or, if there were many messages, the commonest
/// exchange. It does not influence the trial.
class ProgressMonitor {
 public:
  /// `culprit` is empty unless the traffic is heavy, or virtual time passes at less than half the
  /// speed of real time.
  using Show = std::function<void(const std::string& culprit)>;

  ProgressMonitor(const EventLoop& loop, const MessageBudget& budget, Show show)
      : loop_(loop), budget_(budget), show_(std::move(show)) {}

  void poll() { sample(last_receiver_, "is busy"); }

  void on_delivery(const Message& message) {
    poll();
    ++deliveries_;
    last_receiver_ = message.dest;
    last_types_[message.dest] = quote_type(message.body);
  }

  /// Shows the progress if it is time to. `activity` is what the node is doing right now.
  void sample(const std::string& node, const char* activity) {
    const Clock::time_point now = Clock::now();
    if (now - shown_ < 500ms) return;
    const bool is_slow = 2 * (loop_.now() - virtual_shown_) < now - shown_;
    if ((is_slow || budget_.is_heavy()) && deliveries_ >= many_deliveries)
      show_("many messages, mostly " + budget_.commonest_exchange(quote_type));
    else if (is_slow && last_types_.contains(node))
      show_(fmt::format("{} {} after it received {}", node, activity, last_types_[node]));
    else
      show_("");
    deliveries_ = 0;
    shown_ = now;
    virtual_shown_ = loop_.now();
  }

 private:
  using Clock = std::chrono::steady_clock;

  static constexpr int many_deliveries = 50;

  static std::string quote_type(const Json& body) {
    return '`' + escape_controls(abbreviate(std::string(type_of(body)))) + '`';
  }

  const EventLoop& loop_;
  const MessageBudget& budget_;
  Show show_;
  int deliveries_ = 0;  ///< since the progress was last shown
  std::string last_receiver_;
  std::map<std::string, std::string> last_types_;  ///< of the messages to each node
  Clock::time_point shown_ = Clock::now();
  Time virtual_shown_ = loop_.now();
};

}  // namespace eddy

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "tests/eddy/report/diagnosis.hpp"

namespace eddy {
namespace {

constexpr std::size_t max_excerpt_lines = 25;

/// "c1 of n0: ok read [3]", "start-loss 0.1"
std::string describe(const Op& op) {
  std::string text = op.f;
  if (op.process != nemesis_process)
    text = fmt::format("{}: {} {}", client_of(op), to_string(op.type), op.f);
  if (!op.value.is_null()) text += ' ' + quote(op.value);
  return op.error.is_null() ? text : text + ", " + quote(op.error);
}

}  // namespace

Timeline timeline(const Trial& trial, const MessageLog& messages) {
  struct Event {
    Time time;
    std::string text;
    std::size_t message;  ///< its id; none for an operation
    bool is_named = false;
  };
  constexpr std::size_t none = static_cast<std::size_t>(-1);
  std::vector<Event> events;
  for (std::size_t id = 0; id < messages.messages().size(); ++id) {
    const LoggedMessage& message = messages.messages()[id];
    if (message.traffic != Traffic::Kind::server) continue;
    const std::string text =
        fmt::format("    #{} {} -> {} {}", id, message.src, message.dest, abbreviate(message.body));
    events.push_back({message.sent - trial.began, text, id});
    for (const Time time : message.received) events.push_back({time - trial.began, "arrived", id});
    for (const Time time : message.lost) events.push_back({time - trial.began, "LOST", id});
  }
  for (const Explanation& explanation : trial.results.explanations)
    if (explanation.message)
      for (Event& event : events) event.is_named |= event.message == *explanation.message;
  const History& history = trial.history;
  const std::set<std::int64_t> named = trial.mentioned_ops();
  for (const Op& op : history)
    events.push_back({Time(op.time_ns), describe(op), none, named.contains(op.index)});
  std::ranges::stable_sort(events, [](const Event& a, const Event& b) { return a.time < b.time; });

  Timeline timeline;
  std::vector<std::size_t> others;  // operations that nobody names, and faults
  // What ended a node may have come after the last operation.
  const bool shows_all = history.empty() || !trial.results.error.empty();
  const Time end(shows_all ? INT64_MAX : history.back().time_ns);
  for (std::size_t i = 0; i < events.size() && events[i].time <= end; ++i) {
    const auto& [time, text, message, is_named] = events[i];
    const bool is_fate = text == "arrived" || text == "LOST";
    if (is_fate && i > 0 && events[i - 1].message == message) {  // nothing else has happened
      timeline.lines.back() += ", " + text;
      continue;
    }
    if (message == none || is_named)
      (is_named ? timeline.key_lines : others).push_back(timeline.lines.size());
    const std::string what = is_fate ? fmt::format("    #{} {}", message, text) : text;
    timeline.lines.push_back(fmt::format("{:12.6f} s  {}", glomers::to_ms(time) / 1000, what));
  }
  timeline.key_lines.insert(timeline.key_lines.end(), others.begin(), others.end());
  if (messages.left_out() > 0)
    timeline.lines.push_back(
        fmt::format("({} messages came after these and are not kept)", messages.left_out()));
  return timeline;
}

std::vector<std::string> excerpt(const Timeline& timeline) {
  const std::vector<std::string>& lines = timeline.lines;
  if (lines.size() <= max_excerpt_lines) return lines;
  // Each line may need another one for what is left out before it.
  std::set<std::size_t> chosen;
  for (const std::size_t key : timeline.key_lines)
    for (std::size_t i = key; i < std::min(key + 3, lines.size()); ++i)
      if (2 * chosen.size() < max_excerpt_lines - 1) chosen.insert(i);
  std::vector<std::string> result;
  std::size_t next = 0;
  for (const std::size_t i : chosen) {
    if (i > next) result.push_back("    ...");
    result.push_back(lines[i]);
    next = i + 1;
  }
  if (next < lines.size()) result.push_back("    ...");
  return result;
}

}  // namespace eddy

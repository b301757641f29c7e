// The functions timeline() and excerpt() of diagnosis.hpp.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <numeric>
#include <set>
#include <tuple>

#include "tests/eddy/cluster/services.hpp"
#include "tests/eddy/report/diagnosis.hpp"

namespace eddy {
namespace {

constexpr std::size_t max_excerpt_lines = 40;
constexpr std::size_t max_compared_messages = 50'000;

enum class LineKind {
  named,        ///< by an explanation
  named_final,  ///< the same, of the final phase
  operation,    ///< or a fault
  final,        ///< another operation of the final phase
  message
};

/// "c1 of n0: ok read [3]", "start-loss 0.1"
std::string describe_in_timeline(const Op& op) {
  std::string text = op.f;
  if (op.process != nemesis_process)
    text = fmt::format("{}: {} {}", client_of(op), to_string(op.type), op.f);
  if (!op.value.is_null()) text += ' ' + quote(op.value);
  return op.error.is_null() ? text : text + ", " + quote(op.error);
}

/// The messages between nodes and services that the timeline shows, by their ids, each with the
/// number of later ones that it stands for. A message is left out if it repeats the last one of its
/// type on its link, and has the same fate.
std::map<std::size_t, std::size_t> without_repeats(const Trial& trial, const MessageLog& log) {
  struct Stream {
    std::vector<std::pair<std::size_t, Json>> messages;  ///< ids and bodies
    std::map<std::string, std::size_t> changes;          ///< by field: from one message to the next
  };
  std::map<std::tuple<std::string, std::string, std::string>, Stream> streams;
  std::map<std::size_t, std::size_t> shown;
  for (std::size_t id = 0; id < log.messages().size(); ++id) {
    const LoggedMessage& message = log.messages()[id];
    if (message.traffic != Traffic::Kind::server) continue;
    // What a service is asked and answers matters each time. Long logs are not read line by line.
    if (id > max_compared_messages || contains(service_names, message.src) ||
        contains(service_names, message.dest)) {
      shown[id] = 0;
      continue;
    }
    Json body = parse_exactly(message.body);
    Stream& stream = streams[{message.src, message.dest, std::string(type_of(body))}];
    if (body.is_object() && !stream.messages.empty())
      for (const auto& [name, value] : body.items())
        if (const Json* before = find_ptr(stream.messages.back().second, name);
            before && *before != value)
          ++stream.changes[name];
    stream.messages.emplace_back(id, std::move(body));
  }
  std::set<std::size_t> named;
  for (const Explanation& explanation : trial.results.explanations)
    if (explanation.message) named.insert(*explanation.message);
  for (auto& [link, stream] : streams) {
    // A number that changes more often than operations can explain counts messages or time.
    Words counters = {"msg_id", "in_reply_to"};
    for (const auto& [name, count] : stream.changes)
      if (count > trial.history.size() && 2 * count > stream.messages.size())
        counters.push_back(name);
    const std::pair<std::size_t, Json>* last = nullptr;
    for (auto& message : stream.messages) {
      auto& [id, body] = message;
      for (const std::string& name : counters)
        if (const Json* const value = find_ptr(body, name); value && value->is_primitive())
          body.erase(name);
      if (last && last->second == body && !named.contains(id) &&
          log.messages()[last->first].received.size() == log.messages()[id].received.size()) {
        ++shown[last->first];
      } else {
        shown[id] = 0;
        last = &message;
      }
    }
  }
  return shown;
}

/// Orders the lines by their importance. First come those that explanations name, then the faults
/// and operations of a small test, then what followed the named lines.
std::vector<std::size_t> by_importance(const std::vector<LineKind>& kinds) {
  const bool is_small =
      std::ranges::count(kinds, LineKind::operation) <= std::ptrdiff_t{max_excerpt_lines / 2};
  const bool has_named =
      std::ranges::any_of(kinds, [](LineKind kind) { return kind <= LineKind::named_final; });
  std::vector<std::size_t> costs;
  std::size_t distance = kinds.size(), step = 0;
  for (const LineKind kind : kinds) {
    const bool is_named = kind <= LineKind::named_final;
    const bool is_key = is_named || (kind == LineKind::operation && (is_small || !has_named));
    if (is_key) distance = 0;
    if (is_key) step = kind == LineKind::named ? 1 : 2;
    distance += step;
    costs.push_back(is_named ? 0
                    : is_key ? 1
                             : 1 + distance + (kind == LineKind::final ? kinds.size() : 0));
  }
  std::vector<std::size_t> order(kinds.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::ranges::stable_sort(order, {}, [&](std::size_t line) { return costs[line]; });
  return order;
}

}  // namespace

Timeline timeline(const Trial& trial, const MessageLog& messages) {
  struct Event {
    Time time;
    std::string text;
    std::size_t message;  ///< its id; none for an operation
    LineKind kind = LineKind::message;
  };
  constexpr std::size_t none = static_cast<std::size_t>(-1);
  std::vector<Event> events;
  for (const auto& [id, repeats] : without_repeats(trial, messages)) {
    const LoggedMessage& message = messages.messages()[id];
    std::string text =
        fmt::format("    #{} {} -> {} {}", id, message.src, message.dest, abbreviate(message.body));
    if (repeats > 0) text += fmt::format(" (and {} more like it)", repeats);
    events.push_back({message.sent - trial.began, text, id});
    for (const Time time : message.received) events.push_back({time - trial.began, "arrived", id});
    for (const Time time : message.lost) events.push_back({time - trial.began, "LOST", id});
  }
  for (const Explanation& explanation : trial.results.explanations)
    if (explanation.message)
      for (Event& event : events)
        if (event.message == *explanation.message) event.kind = LineKind::named;
  const History& history = trial.history;
  const std::set<std::int64_t> named = trial.mentioned_ops();
  for (const Op& op : history) {
    const bool is_final = trial.first_final && op.index >= *trial.first_final;
    const LineKind kind = named.contains(op.index)
                              ? (is_final ? LineKind::named_final : LineKind::named)
                              : (is_final ? LineKind::final : LineKind::operation);
    events.push_back({Time(op.time_ns), describe_in_timeline(op), none, kind});
  }
  std::ranges::stable_sort(events, [](const Event& a, const Event& b) { return a.time < b.time; });

  Timeline timeline;
  std::vector<LineKind> kinds;  // by line
  // What ended a node may have come after the last operation, and the last lines matter most.
  const bool shows_all = history.empty() || !trial.results.error.empty();
  const Time end(shows_all ? INT64_MAX : history.back().time_ns);
  for (std::size_t i = 0; i < events.size() && events[i].time <= end; ++i) {
    const auto& [time, text, message, kind] = events[i];
    const bool is_fate = text == "arrived" || text == "LOST";
    if (is_fate && i > 0 && events[i - 1].message == message) {  // nothing else has happened
      timeline.lines.back() += ", " + text;
      continue;
    }
    kinds.push_back(kind);
    const std::string what = is_fate ? fmt::format("    #{} {}", message, text) : text;
    timeline.lines.push_back(fmt::format("{:12.6f} s  {}", glomers::to_ms(time) / 1000, what));
  }
  timeline.key_lines = by_importance(kinds);
  if (!trial.results.error.empty()) std::ranges::sort(timeline.key_lines, std::greater());
  if (messages.left_out() > 0)
    timeline.lines.push_back(
        fmt::format("({} messages came after these and are not kept)", messages.left_out()));
  return timeline;
}

std::vector<std::string> excerpt(const Timeline& timeline) {
  const std::vector<std::string>& lines = timeline.lines;
  if (lines.size() <= max_excerpt_lines) return lines;
  std::set<std::size_t> chosen;
  std::size_t length = 1;  // with a "..." for each gap
  for (const std::size_t key : timeline.key_lines) {
    const std::size_t neighbours = (key == 0 || chosen.contains(key - 1)) +
                                   (key + 1 == lines.size() || chosen.contains(key + 1));
    if (length + 2 - neighbours > max_excerpt_lines) break;
    length += 2 - neighbours;
    chosen.insert(key);
  }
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

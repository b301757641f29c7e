#include "tests/eddy/report/timeline.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "tests/eddy/cluster/services.hpp"

namespace eddy {
namespace {

struct TimelineEvent {
  enum Kind { other, operation, named };  ///< `named`: an explanation refers to it

  Time time;
  std::string text;
  Kind kind;
  const LoggedMessage* message = nullptr;
  bool is_arrival_or_loss = false;  ///< the message arrived or was lost
};

/// Returns "c1 of n0: ok read [3]" or "start-loss 0.1".
std::string describe_in_timeline(const Op& op) {
  std::string text = op.f;
  if (op.process != nemesis_process)
    text = fmt::format("{}: {} {}", client_of(op).text, to_string(op.type), op.f);
  if (!op.value.is_null()) text += ' ' + short_json(op.value);
  return op.error.is_null() ? text : text + ", " + short_json(op.error);
}

/// Removes counters and timestamps from consecutive bodies of one type: fields that change in most
/// bodies, and more often than the history's events can explain.
void erase_counters(std::vector<Json>& bodies, std::size_t history_size) {
  std::map<std::string, std::size_t> changes;  // by field
  for (std::size_t i = 1; i < bodies.size(); ++i)
    for (const auto& [name, value] : bodies[i].items())
      if (const Json* before = find_ptr(bodies[i - 1], name); before && *before != value)
        ++changes[name];
  for (const auto& [name, count] : changes) {
    const bool is_id = name == "msg_id" || name == "in_reply_to";
    if (!is_id && (count <= history_size || 2 * count <= bodies.size())) continue;
    for (Json& body : bodies)
      if (const Json* const value = find_ptr(body, name); value && value->is_primitive())
        body.erase(name);
  }
}

/// Returns the ids of the messages to show, each with the number of repeats that it stands for. A
/// repeat has the same body and outcome as the previous message of its type on its link. Messages
/// to or from services and those in `named` are always shown.
std::map<std::size_t, std::size_t> count_repeats(const Trial& trial, const MessageLog& log,
                                                 const std::set<std::size_t>& named) {
  constexpr std::size_t max_compared_id = 50'000;  // nobody reads a longer timeline
  const std::vector<LoggedMessage>& messages = log.messages();
  std::map<std::tuple<std::string, std::string, std::string>, std::vector<std::size_t>> streams;
  std::map<std::size_t, std::size_t> shown;
  for (std::size_t id = 0; id < messages.size(); ++id) {
    const LoggedMessage& message = messages[id];
    if (message.traffic != Traffic::Kind::server) continue;
    if (id > max_compared_id || contains(service_names, message.src) ||
        contains(service_names, message.dest)) {
      shown[id] = 0;
    } else {
      const std::string type(type_of(parse_json(message.body)));
      streams[{message.src, message.dest, type}].push_back(id);
    }
  }
  for (const auto& [link_and_type, ids] : streams) {
    std::vector<Json> bodies;
    for (const std::size_t id : ids) bodies.push_back(parse_json(messages[id].body));
    erase_counters(bodies, trial.history.size());
    std::size_t last_shown = 0;
    for (std::size_t i = 0; i < ids.size(); ++i) {
      const bool is_repeat =
          i > 0 && bodies[i] == bodies[i - 1] && !named.contains(ids[i]) &&
          messages[ids[i]].received.size() == messages[ids[i - 1]].received.size();
      if (!is_repeat) last_shown = ids[i];
      shown[last_shown] += is_repeat;
    }
  }
  return shown;
}

/// Selects the lines that explanations name, then the faults and operations of a small test, then
/// the lines that follow any of these most closely. If an error ended the test, selects the last
/// lines instead.
Strings select_excerpt(const Strings& lines, const std::vector<TimelineEvent::Kind>& kinds,
                       bool has_error) {
  constexpr std::size_t max_lines = 40;
  if (lines.size() <= max_lines) return lines;
  const bool prefers_operations =
      std::ranges::count(kinds, TimelineEvent::operation) <= std::ptrdiff_t{max_lines / 2} ||
      !contains(kinds, TimelineEvent::named);
  std::set<std::pair<std::size_t, std::size_t>> ranking;  // rank and line number
  std::size_t rank = kinds.size();
  for (std::size_t i = 0; i < kinds.size(); ++i) {
    const bool is_named = kinds[i] == TimelineEvent::named;
    const bool is_key = is_named || (kinds[i] == TimelineEvent::operation && prefers_operations);
    rank = is_key ? 1 : rank + 1;
    const std::size_t distance_to_end = kinds.size() - i;
    ranking.emplace(has_error ? distance_to_end : is_named ? 0 : rank, i);
  }

  std::set<std::size_t> selected;
  Strings excerpt;
  for (const auto& [line_rank, line] : ranking) {
    selected.insert(line);
    Strings longer;
    for (const std::size_t i : selected) {
      if (i > 0 && !selected.contains(i - 1)) longer.push_back("    ...");
      longer.push_back(lines[i]);
    }
    if (!selected.contains(lines.size() - 1)) longer.push_back("    ...");
    if (longer.size() > max_lines) break;
    excerpt = longer;
  }
  return excerpt;
}

}  // namespace

Timeline build_timeline(const Trial& trial, const MessageLog& log) {
  using enum TimelineEvent::Kind;
  std::set<std::size_t> named_messages;
  for (const Explanation& explanation : trial.result.explanations)
    if (explanation.message) named_messages.insert(*explanation.message);
  std::vector<TimelineEvent> events;
  for (const auto& [id, repeats] : count_repeats(trial, log, named_messages)) {
    const LoggedMessage& message = log.messages()[id];
    const TimelineEvent::Kind kind = named_messages.contains(id) ? named : other;
    std::string text =
        fmt::format("{} -> {} {}", message.src, message.dest, abbreviate(message.body));
    if (repeats > 0) text += fmt::format(" (and {} more like it)", repeats);
    events.push_back({message.sent - trial.began, text, kind, &message});
    for (const Time time : message.received)
      events.push_back({time - trial.began, "arrived", kind, &message, true});
    for (const Time time : message.lost)
      events.push_back({time - trial.began, "LOST", kind, &message, true});
  }
  const std::set<std::int64_t> named_ops = trial.mentioned_ops();
  for (const Op& op : trial.history) {
    const TimelineEvent::Kind kind = named_ops.contains(op.index) ? named
                                     : op.phase == Phase::final   ? other
                                                                  : operation;
    events.push_back({Time(op.time_ns), describe_in_timeline(op), kind});
  }
  std::ranges::stable_sort(events, {}, &TimelineEvent::time);

  // The event that killed a node may have come after the last operation.
  const bool has_error = !trial.result.error.empty();
  const Time end(has_error || trial.history.empty() ? INT64_MAX : trial.history.back().time_ns);
  Strings lines;
  std::vector<TimelineEvent::Kind> kinds;  // one per line
  for (std::size_t i = 0; i < events.size() && events[i].time <= end; ++i) {
    const auto& [time, text, kind, message, is_arrival_or_loss] = events[i];
    if (is_arrival_or_loss && i > 0 && events[i - 1].message == message) {
      lines.back() += ", " + text;
      continue;
    }
    const std::string id = message ? fmt::format("    #{} ", message - log.messages().data()) : "";
    lines.push_back(fmt::format("{:12.6f} s  {}{}", glomers::to_ms(time) / 1000, id, text));
    kinds.push_back(kind);
  }
  if (log.unrecorded_count() > 0)
    lines.push_back(fmt::format("({} later messages were not recorded)", log.unrecorded_count()));
  return {lines, select_excerpt(lines, kinds, has_error)};
}

}  // namespace eddy

#include "tests/eddy/report/diagnosis.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <tuple>
#include <utility>

#include "tests/eddy/cluster/services.hpp"

namespace eddy {
namespace {

/// Returns the message's body without the fields that every message has.
Json payload_of(const LoggedMessage& message) {
  Json body = parse_json(message.body);
  if (!body.is_object()) return body;
  for (const char* const name : {"type", "msg_id", "in_reply_to"}) body.erase(name);
  return body;
}

/// Whether `value` occurs anywhere in `json`, even as a key.
bool carries(const Json& json, const Json& value) {
  if (json == value || json.contains(key_name(value))) return true;
  return json.is_structured() && std::any_of(json.begin(), json.end(), [&](const Json& part) {
           return carries(part, value);
         });
}

/// Later messages, such as those of probes, cannot have affected a finding.
Time end_of_history(const Trial& trial) {
  return trial.history.empty() ? Time::max() : Time(trial.history.back().time_ns);
}

const Op& partner_of(const Trial& trial, const Op& op) {
  return *pair_ops(trial.history)[&op - trial.history.data()].partner;
}

/// A fact about one message.
struct Evidence {
  std::string text;
  const LoggedMessage* message = nullptr;  ///< null if there is no evidence
};

/// Finds the last message with the value that was sent to the reader's node before the read ended.
/// Nodes may encode values in any way, so the lack of such a message means nothing.
Evidence find_undelivered_value(const MessageLog& log, const Trial& trial, const Op& read,
                                const Json& value) {
  const std::string text = dump_json(value);
  const Time read_at = trial.began + Time(std::max(read.time_ns, partner_of(trial, read).time_ns));
  const LoggedMessage* last = nullptr;
  bool was_written = false;  // until then, the same number means something else
  for (const LoggedMessage& message : log.messages()) {
    if (message.sent > read_at) break;
    if (!contains(message.body, text) || !carries(payload_of(message), value)) continue;
    was_written |= message.traffic == Traffic::Kind::client;
    if (was_written && message.dest == read.node && message.traffic == Traffic::Kind::server)
      last = &message;
  }
  if (!last) return {};
  return {fmt::format("The last message to {} that contained {} was sent at {}{}.", read.node, text,
                      format_seconds((last->sent - trial.began).count()),
                      last->received.empty() && !last->lost.empty() ? ", and was lost" : ""),
          last};
}

/// Finds a stale reply of seq-kv to the reader's node: one during the read, or else the last one
/// for some key, which the node may have kept.
Evidence find_stale_reply(const MessageLog& log, const Trial& trial, const Op& read) {
  const Time began = trial.began;
  const Time invoked = began + Time(partner_of(trial, read).time_ns);
  std::map<std::pair<std::string, Json>, Json> requests;  // by sender and msg_id
  std::map<Json, Json> newest;                            // by key
  std::map<Json, Evidence> stale;                         // by key
  for (const LoggedMessage& message : log.messages()) {
    if (message.sent - began > Time(read.time_ns)) break;
    if (message.src != "seq-kv" && message.dest != "seq-kv") continue;
    Json body = parse_json(message.body);
    if (!body.is_object()) continue;
    if (message.dest == "seq-kv") {
      requests[{message.src, body["msg_id"]}] = body;
      continue;
    }
    Json request = requests[{message.dest, body["in_reply_to"]}];
    const Json key = request["key"];
    if (type_of(body) == "write_ok") newest[key] = request["value"];
    if (type_of(body) == "cas_ok") newest[key] = request["to"];
    const bool is_missing =
        body["code"] == static_cast<int>(glomers::ErrorCode::key_does_not_exist);
    if (message.dest != read.node || type_of(request) != "read" || message.received.empty() ||
        (type_of(body) != "read_ok" && !is_missing))
      continue;
    if (stale.contains(key) && stale[key].message->sent < invoked) stale.erase(key);
    if (body["value"] == newest[key]) continue;
    stale[key] = {fmt::format("seq-kv gave {} a stale read: {} for key {}, whose value was {}. To "
                              "read the latest state, first write a new value to any key.",
                              read.node, is_missing ? "no value" : short_json(body["value"]),
                              short_json(key), short_json(newest[key])),
                  &message};
  }
  return stale.empty() ? Evidence() : stale.begin()->second;
}

/// If a node died, adds the last message that it read to the error.
void add_last_message(const MessageLog& log, TrialResult& result) {
  if (!result.ended_by(FailureKind::death) && !result.ended_by(FailureKind::stuck)) return;
  Explanation& failure = result.explanations.front();
  std::multimap<Time, const LoggedMessage*> inputs;
  for (const LoggedMessage& message : log.messages())
    if (message.dest == result.node_failure->node)
      for (const Time time : message.received) inputs.emplace(time, &message);
  const int unread = result.node_failure->unread_messages;
  if (unread >= std::ssize(inputs)) return;
  const LoggedMessage* const last = std::next(inputs.rbegin(), unread)->second;
  if (last->src == init_client || log.unrecorded_count() > 0) return;
  result.error.insert(std::min(result.error.find('\n'), result.error.size()),
                      fmt::format(" (its last input had a body of {} bytes)", last->body_bytes));
  result.error += fmt::format("\n  the last message that it read, from {}: {}", last->src,
                              abbreviate(last->body));
  failure.sentence.text = result.error;
  failure.message = last->id;
}

struct TimelineEvent {
  /// `named`: an explanation refers to it. `essential`: the verdict does, or it is a loss or a
  /// notice.
  enum Kind { other, operation, named, essential };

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
  text += describe_other_requests(op);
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

/// Returns all messages or, if there are more than anyone would read, those around the first
/// violation. If an error ended the trial, these are the last ones.
std::span<const LoggedMessage> readable_messages(const Trial& trial, const MessageLog& log) {
  const std::span all(log.messages());
  const std::size_t count = std::min(all.size(), max_timeline_messages);
  if (!trial.result.error.empty()) return all.last(count);
  const std::set<std::int64_t> named = trial.mentioned_ops();
  if (named.empty()) return all.first(count);
  const Time time = trial.began + Time(find_op(trial.history, *named.begin())->time_ns);
  const auto middle = std::ranges::lower_bound(all, time, {}, &LoggedMessage::sent) - all.begin();
  const std::size_t end = static_cast<std::size_t>(middle) + count / 2;
  return all.first(std::clamp(end, count, all.size())).last(count);
}

/// Returns the ids of the messages to show, each with the number of repeats that it stands for. A
/// repeat has the same body and outcome as the previous message of its type on its link. Messages
/// to or from services and those in `named` are always shown.
std::map<std::size_t, std::size_t> count_repeats(const Trial& trial, const MessageLog& log,
                                                 const std::set<std::size_t>& named) {
  const std::vector<LoggedMessage>& messages = log.messages();
  std::map<std::tuple<std::string, std::string, std::string>, std::vector<std::size_t>> streams;
  std::map<std::size_t, std::size_t> shown;
  for (const std::size_t id : named)
    if (messages[id].traffic == Traffic::Kind::server) shown[id] = 0;
  for (const LoggedMessage& message : readable_messages(trial, log)) {
    if (message.traffic != Traffic::Kind::server) continue;
    if (contains(service_names, message.src) || contains(service_names, message.dest)) {
      shown[message.id] = 0;
    } else {
      const std::string type(type_of(parse_json(message.body)));
      streams[{message.src, message.dest, type}].push_back(message.id);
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

/// Returns the ids of the lost messages among those `shown`. If there are many, returns those that
/// were sent closest to the first operation that the verdict names, or else to the last operation.
std::set<std::size_t> main_losses(const Trial& trial, const MessageLog& log,
                                  const std::map<std::size_t, std::size_t>& shown,
                                  const std::set<std::int64_t>& named_ops) {
  constexpr std::size_t max_losses = 10;
  if (trial.history.empty()) return {};
  const Op& op =
      named_ops.empty() ? trial.history.back() : *find_op(trial.history, *named_ops.begin());
  std::multimap<Time, std::size_t> by_distance;
  for (const auto& [id, repeats] : shown)
    if (const LoggedMessage& message = log.messages()[id]; !message.lost.empty())
      by_distance.emplace(std::chrono::abs(message.sent - trial.began - Time(op.time_ns)), id);
  // The types take turns, so that heartbeats do not crowd out the one loss that matters.
  std::map<std::string, int> turns;
  std::multimap<int, std::size_t> by_turn;
  for (const auto& [distance, id] : by_distance)
    by_turn.emplace(turns[std::string(type_of(parse_json(log.messages()[id].body)))]++, id);
  std::set<std::size_t> ids;
  for (const auto& [turn, id] : by_turn)
    if (ids.size() < max_losses) ids.insert(id);
  return ids;
}

/// Selects all essential lines, then those that explanations name, then the faults and operations
/// of a small test, then the lines that follow any of these most closely. If an error ended the
/// test, selects the last lines instead.
Strings select_excerpt(const Strings& lines, const std::vector<TimelineEvent::Kind>& kinds,
                       bool has_error) {
  constexpr std::size_t max_lines = 40;
  if (lines.size() <= 2 * max_lines) return lines;  // in a shrunk test, any line may matter
  const bool prefers_operations =
      std::ranges::count(kinds, TimelineEvent::operation) <= std::ptrdiff_t{max_lines / 2} ||
      std::ranges::max(kinds) < TimelineEvent::named;
  std::set<std::pair<std::size_t, std::size_t>> ranking;  // rank and line number
  std::size_t rank = kinds.size();
  for (std::size_t i = 0; i < kinds.size(); ++i) {
    const bool is_named = kinds[i] >= TimelineEvent::named;
    const bool is_key = is_named || (kinds[i] == TimelineEvent::operation && prefers_operations);
    rank = is_key ? 1 : rank + 1;
    const std::size_t distance_to_end = kinds.size() - i;
    ranking.emplace(kinds[i] == TimelineEvent::essential ? 0
                    : has_error                          ? distance_to_end
                    : is_named                           ? 1
                                                         : 1 + rank,
                    i);
  }

  std::set<std::size_t> selected;
  Strings excerpt;
  std::size_t limit = max_lines;
  for (const auto& [line_rank, line] : ranking) {
    selected.insert(line);
    Strings longer;
    for (const std::size_t i : selected) {
      if (i > 0 && !selected.contains(i - 1)) longer.push_back("    ...");
      longer.push_back(lines[i]);
    }
    if (!selected.contains(lines.size() - 1)) longer.push_back("    ...");
    if (longer.size() > limit && line_rank > 0) break;
    if (line_rank == 0) limit = std::max(limit, longer.size() + max_lines / 2);  // room for context
    excerpt = longer;
  }
  return excerpt;
}

}  // namespace

TrialResult diagnose(const Trial& trial, const MessageLog& log) {
  TrialResult result = trial.result;
  add_last_message(log, result);
  if (!log.is_complete()) return result;
  for (Explanation& each : result.explanations) {
    if (each.symptom != Symptom::low_sum && each.symptom != Symptom::missing_value) continue;
    const Op& read = *find_op(trial.history, each.sentence.op_indices.front());
    const Evidence evidence = each.symptom == Symptom::low_sum
                                  ? find_stale_reply(log, trial, read)
                                  : find_undelivered_value(log, trial, read, each.sentence.value);
    if (!evidence.message) continue;
    each.sentence.text += ' ' + evidence.text;
    each.message = evidence.message->id;
  }
  return result;
}

Timeline build_timeline(const Trial& trial, const MessageLog& log) {
  using enum TimelineEvent::Kind;
  std::set<std::size_t> named_messages;
  for (const Explanation& explanation : trial.result.explanations)
    if (explanation.message) named_messages.insert(*explanation.message);
  const std::vector<Explanation> verdict = trial.result.main_explanations();
  const std::set<std::int64_t> essential_ops = trial.mentioned_ops(verdict);
  const auto repeats_by_id = count_repeats(trial, log, named_messages);
  std::set<std::size_t> essential_messages = main_losses(trial, log, repeats_by_id, essential_ops);
  for (const Explanation& explanation : verdict)
    if (explanation.message) essential_messages.insert(*explanation.message);
  std::vector<TimelineEvent> events;
  for (const auto& [id, repeats] : repeats_by_id) {
    const LoggedMessage& message = log.messages()[id];
    const TimelineEvent::Kind kind = essential_messages.contains(id) ? essential
                                     : named_messages.contains(id)   ? named
                                                                     : other;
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
    const TimelineEvent::Kind kind = essential_ops.contains(op.index) ? essential
                                     : named_ops.contains(op.index)   ? named
                                     : op.phase != Phase::main        ? other
                                                                      : operation;
    events.push_back({Time(op.time_ns), describe_in_timeline(op), kind});
  }
  std::ranges::stable_sort(events, {}, &TimelineEvent::time);

  // The event that killed a node may have come after the last operation.
  const bool has_error = !trial.result.error.empty();
  const Time end = has_error ? Time::max() : end_of_history(trial);
  Strings lines;
  std::vector<TimelineEvent::Kind> kinds;  // one per line
  for (std::size_t i = 0; i < events.size() && events[i].time <= end; ++i) {
    const auto& [time, text, kind, message, is_arrival_or_loss] = events[i];
    if (is_arrival_or_loss && i > 0 && events[i - 1].message == message) {
      lines.back() += ", " + text;
      continue;
    }
    const std::string id = message ? fmt::format("    #{} ", message->id) : "";
    lines.push_back(fmt::format("{:12.6f} s  {}{}", glomers::to_ms(time) / 1000, id, text));
    kinds.push_back(kind);
  }
  if (const auto shown = readable_messages(trial, log); shown.size() < log.messages().size()) {
    lines.push_back(
        fmt::format("(the trace has messages #{} to #{}; see the report for the others)",
                    shown.front().id, shown.back().id));
    kinds.push_back(essential);
  }
  if (log.unrecorded_count() > 0) {
    lines.push_back(fmt::format("({} later messages were not recorded)", log.unrecorded_count()));
    kinds.push_back(essential);
  }
  return {lines, select_excerpt(lines, kinds, has_error)};
}

}  // namespace eddy

#include "tests/eddy/report/diagnosis.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <tuple>
#include <utility>

#include "tests/eddy/check/faults.hpp"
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

/// Whether `value` occurs anywhere in `json`.
bool carries(const Json& json, const Json& value) {
  if (json == value) return true;
  return json.is_structured() && std::any_of(json.begin(), json.end(), [&](const Json& part) {
           return carries(part, value);
         });
}

/// Whether a string or field name in `json` contains the key, other than inside a longer number.
bool mentions_key(const Json& json, const std::string& key) {
  const auto has_key = [&](const std::string& text) {
    const auto is_digit = [&](std::size_t i) {
      return i < text.size() && text[i] >= '0' && text[i] <= '9';
    };
    for (std::size_t at = 0; (at = text.find(key, at)) != std::string::npos; ++at)
      if (!is_digit(at - 1) && !is_digit(at + key.size())) return true;
    return false;
  };
  if (!json.is_structured()) return json.is_string() && has_key(json.get<std::string>());
  for (auto part = json.begin(); part != json.end(); ++part)
    if ((json.is_object() && has_key(part.key())) || mentions_key(*part, key)) return true;
  return false;
}

/// The cause of a finding, as inferred from the messages.
struct Cause {
  std::string text;                        ///< empty if there is no evidence
  const LoggedMessage* message = nullptr;  ///< the message that the text refers to, if any
};

/// Describes how the last attempt to send a value failed, and when its link recovered.
std::string describe_attempts(const std::vector<const LoggedMessage*>& attempts,
                              const std::vector<FaultSpan>& faults, Time began) {
  const LoggedMessage& last = *attempts.back();
  if (last.lost.empty()) return "the message that carried it was still in flight at the end.";
  const std::int64_t lost_ns = (last.lost[0] - began).count();
  std::string text =
      attempts.size() == 1
          ? fmt::format("the message that carried it was lost at {}.", format_seconds(lost_ns))
          : fmt::format("it was sent {} times between {} and {}, and lost each time.",
                        attempts.size(), format_seconds((attempts[0]->sent - began).count()),
                        format_seconds(lost_ns));
  std::int64_t recovered_ns = 0;
  for (const FaultSpan& fault : faults) {
    if (!fault.overlaps(lost_ns, lost_ns) || !fault.has_ended()) continue;
    const Json* const cut = find_ptr(fault.value, "cut");
    const bool is_cut = cut && cut->get<Cut>().contains({last.src, last.dest});
    if (is_cut || (fault.spec->has(FaultSpec::stops) && !fault.effect_on(last.dest).empty()))
      recovered_ns = std::max(recovered_ns, fault.ended_ns);
  }
  if (recovered_ns == 0) return text;
  return fmt::format("{} {} was reachable again at {}, but no node resent the value.", text,
                     last.dest, format_seconds(recovered_ns));
}

/// Explains why one of `nodes` lacks a value that was written.
Cause explain_lost_value(const MessageLog& log, const Trial& trial, const Json& value,
                         const Strings& nodes) {
  const std::string text = dump_json(value);
  std::map<std::string, Time> last_seen;  // when each node last sent or received the value
  std::map<std::string, std::vector<const LoggedMessage*>> sent_to;
  for (const LoggedMessage& message : log.messages()) {
    if (!contains(message.body, text)) continue;  // much faster than parsing
    // If the sender never received the value, the same number means something else.
    const bool is_server = message.traffic == Traffic::Kind::server;
    if (is_server && !last_seen.contains(message.src)) continue;
    if (!carries(payload_of(message), value)) continue;
    last_seen[message.src] = std::max(last_seen[message.src], message.sent);
    for (const Time time : message.received)
      last_seen[message.dest] = std::max(last_seen[message.dest], time);
    if (is_server) sent_to[message.dest].push_back(&message);
  }

  const std::vector<FaultSpan> faults = fault_spans(trial.history);
  Cause fallback;  // used unless a crash or a lost message explains the loss
  for (const std::string& node : nodes) {
    bool is_crash_stopped = false;
    for (const FaultSpan& fault : faults) {
      if (!fault.spec->has(FaultSpec::kills) || fault.effect_on(node).empty()) continue;
      is_crash_stopped |= fault.spec->has(FaultSpec::permanent);
      if (!last_seen.contains(node) || trial.began + Time(fault.began_ns) <= last_seen[node])
        continue;
      const std::string when = format_seconds(fault.began_ns);
      if (fault.spec->has(FaultSpec::loses_unsynced) && !fault.value[node].empty())
        return {fmt::format("{} lost value {} in a power failure at {}. It had not synced {}.",
                            node, text, when, join<Strings>(fault.value[node], " "))};
      return {fmt::format("{} lost value {} when it was killed at {}.", node, text, when)};
    }
    if (is_crash_stopped || last_seen.contains(node)) continue;

    const std::string prefix = fmt::format("{} never received value {}: ", node, text);
    const std::vector<const LoggedMessage*>& attempts = sent_to[node];
    if (!attempts.empty()) {
      const Cause cause = {prefix + describe_attempts(attempts, faults, trial.began),
                           attempts.back()};
      if (!cause.message->lost.empty()) return cause;
      if (!fallback.message) fallback = cause;
    }
    if (fallback.text.empty()) fallback.text = prefix + "no node sent it.";
  }
  return fallback;
}

/// Finds a key for which the last reply of seq-kv to the reader's node was stale.
Cause explain_stale_read(const MessageLog& log, Time began, const Op& read) {
  std::map<std::pair<std::string, Json>, Json> requests;  // by sender and msg_id
  std::map<Json, Json> newest;                            // by key
  std::map<Json, Cause> stale;                            // by key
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
    stale.erase(key);
    if (body["value"] == newest[key]) continue;
    stale[key] = {fmt::format("seq-kv gave {} a stale read: {} for key {}, whose value was {}. To "
                              "read the latest state, first write a new value to any key.",
                              read.node, is_missing ? "no value" : short_json(body["value"]),
                              short_json(key), short_json(newest[key])),
                  &message};
  }
  return stale.empty() ? Cause() : stale.begin()->second;
}

/// Describes where a kafka message was when a poll skipped it.
Cause explain_skip(const MessageLog& log, const Trial& trial, const Explanation& skip) {
  const Json& key = skip.sentence.key;
  const Json& value = skip.sentence.value;
  const std::vector<Operation> operations = completed_operations(trial.history);
  const auto poll = std::ranges::find_if(operations, [&](const Operation& op) {
    return op.completion.index == skip.sentence.op_indices.front();
  });
  const auto send = std::ranges::find_if(operations, [&](const Operation& op) {
    return op.invocation.f == "send" && op.invocation.value[0] == Json::array({"send", key, value});
  });
  if (poll == operations.end() || send == operations.end()) return {};
  const auto when = [&](Time time) {
    return time < Time(poll->invocation.time_ns)   ? "before"
           : time < Time(poll->completion.time_ns) ? "during"
                                                   : "after";
  };
  const std::string& origin = send->invocation.node;
  const std::string& reader = poll->invocation.node;
  const Time acknowledged(send->completion.time_ns);
  Cause cause = {fmt::format(" {} received message {} {} the poll, and {}.", origin,
                             short_json(value), when(Time(send->invocation.time_ns)),
                             send->completion.type == OpType::ok
                                 ? fmt::format("acknowledged it {} the poll", when(acknowledged))
                                 : "never acknowledged it")};
  // Find the first message that took the key and value to the reader's node, or else the last one
  // that took them to a service.
  for (const LoggedMessage& message : log.messages()) {
    const Time sent = message.sent - trial.began;
    const bool is_stored =
        message.src == origin && contains(service_names, message.dest) && sent <= acknowledged;
    const bool is_passed_on =
        message.dest == reader && reader != origin && !contains(service_names, message.src);
    if (message.traffic != Traffic::Kind::server || sent < Time(send->invocation.time_ns) ||
        !(is_stored || is_passed_on) || !contains(message.body, dump_json(value)))
      continue;
    const Json payload = payload_of(message);
    if (!carries(payload, value) || !mentions_key(payload, key.get<std::string>())) continue;
    cause.message = &message;
    if (is_passed_on) break;
  }
  if (!cause.message) return cause;
  const LoggedMessage& carrier = *cause.message;
  const std::string fate =
      carrier.received.empty()
          ? "never arrived"
          : fmt::format("arrived {} the poll", when(carrier.received[0] - trial.began));
  cause.text += fmt::format(" A message with that key and value {}: {} -> {} {}", fate, carrier.src,
                            carrier.dest, abbreviate(carrier.body));
  return cause;
}

/// If the nodes never communicated although the workload needs it, lists that as the first cause.
void explain_no_traffic(const Trial& trial, std::vector<Explanation>& all) {
  const Strings& nodes = trial.test.nodes;
  if (all.empty() || all[0].source != workload_check) return;
  if (!trial.test.spec->checker.stores_data() || nodes.size() == 1) return;
  if (trial.traffic.server_messages > 0 || all[0].kind == finding_kind::mismatched_reply) return;
  Sentence alone =
      "nodes sent nothing to each other or to services, so each has only its own data.";
  alone.nodes = nodes;
  all.insert(all.begin(), {{.kind = "alone", .sentence = alone}, causes_source});
}

/// Reports operations that timed out although no fault was active: as an explanation, or as a note
/// if the test passed.
void explain_timeouts(const Trial& trial, TrialResult& result) {
  if (trial.was_explored) return;  // a schedule loses and delays messages without a fault
  const std::vector<FaultSpan> faults = fault_spans(trial.history);
  std::map<std::string, std::size_t> totals;  // by operation type
  std::vector<const Op*> timeouts;            // invocations, all of the same type
  std::set<std::string> nodes;
  for (const Operation& op : completed_operations(trial.history)) {
    const Op& invocation = op.invocation;
    const auto overlaps = [&](const FaultSpan& fault) {
      return fault.overlaps(invocation.time_ns, op.completion.time_ns);
    };
    const auto was_ignored = [&](const SilencedNode& each) {
      return each.node == invocation.node && each.time - trial.began < Time(op.completion.time_ns);
    };
    if (std::ranges::any_of(faults, overlaps) ||
        std::ranges::any_of(trial.violations.silenced, was_ignored))
      continue;
    ++totals[invocation.f];
    if (op.completion.error != net_timeout) continue;
    if (!timeouts.empty() && timeouts.front()->f != invocation.f) continue;
    timeouts.push_back(&invocation);
    nodes.insert(invocation.node);
  }
  if (timeouts.empty()) return;

  const Op& first = *timeouts.front();
  const std::string text =
      fmt::format("{} of {} `{}` operations timed out while no fault was active; see the log of {}",
                  timeouts.size(), totals[first.f], first.f, join(nodes, ", "));
  if (result.passed()) {
    result.notes.push_back(text);
    return;
  }
  // Frequent timeouts probably caused the other findings, so they are listed first.
  std::vector<Explanation>& explanations = result.explanations;
  const bool are_frequent = 10 * timeouts.size() >= totals[first.f];
  explanations.insert(
      are_frequent ? explanations.begin() : explanations.end(),
      {{.kind = "unanswered", .sentence = mention(first, text + '.')}, causes_source});
}

/// If a node died, appends the last message that it received to the error.
void add_last_message(const MessageLog& log, TrialResult& result) {
  if (!result.ended_by(FailureKind::death) && !result.ended_by(FailureKind::stuck)) return;
  Explanation& failure = result.explanations.front();
  const LoggedMessage* last = nullptr;
  for (const LoggedMessage& message : log.messages())
    if (message.dest == failure.sentence.nodes.front() && !message.received.empty() &&
        (!last || message.received.back() >= last->received.back()))
      last = &message;
  if (!last || last->src == init_client || log.unrecorded_count() > 0) return;
  result.error += fmt::format("\n  the last message that it received, from {}: {}", last->src,
                              abbreviate(last->body));
  failure.sentence.text = result.error;
  failure.message = last->id;
}

struct TimelineEvent {
  enum Kind { other, operation, named, notice };  ///< `named`: an explanation refers to it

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

/// Selects notices and the lines that explanations name, then the faults and operations of a small
/// test, then the lines that follow any of these most closely. If an error ended the test, selects
/// the last lines instead.
Strings select_excerpt(const Strings& lines, const std::vector<TimelineEvent::Kind>& kinds,
                       bool has_error) {
  constexpr std::size_t max_lines = 40;
  const bool prefers_operations =
      std::ranges::count(kinds, TimelineEvent::operation) <= std::ptrdiff_t{max_lines / 2} ||
      !contains(kinds, TimelineEvent::named);
  std::set<std::pair<std::size_t, std::size_t>> ranking;  // rank and line number
  std::size_t rank = kinds.size();
  for (std::size_t i = 0; i < kinds.size(); ++i) {
    const bool is_named = kinds[i] == TimelineEvent::named || kinds[i] == TimelineEvent::notice;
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

TrialResult diagnose(const Trial& trial, const MessageLog& log) {
  TrialResult result = trial.result;
  add_last_message(log, result);
  if (!result.error.empty()) return result;
  std::vector<Explanation>& explanations = result.explanations;
  explain_no_traffic(trial, explanations);
  explain_timeouts(trial, result);

  // The other causes need every message, and the log has none from a silenced node.
  const std::string silenced = finding_kind::silenced;
  if (!log.is_complete() || std::ranges::count(explanations, silenced, &Finding::kind) > 0)
    return result;
  for (Explanation& explanation : explanations) {
    const Json& value = explanation.sentence.value;
    Cause cause;
    if (explanation.symptom == Symptom::low_sum) {
      const Op& read = *find_op(trial.history, explanation.sentence.op_indices.front());
      cause = explain_stale_read(log, trial.began, read);
    } else if (explanation.symptom == Symptom::missing_value) {
      cause = explain_lost_value(log, trial, value, explanation.sentence.nodes);
      if (cause.text.empty()) cause = explain_lost_value(log, trial, value, trial.test.nodes);
    } else if (explanation.symptom == Symptom::skipped_message) {
      const Cause context = explain_skip(log, trial, explanation);  // not necessarily the cause
      explanation.sentence.text += context.text;
      cause.message = context.message;
    }
    explanation.cause = cause.text;
    if (cause.message) explanation.message = cause.message->id;
  }
  return result;
}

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
    const std::string id = message ? fmt::format("    #{} ", message->id) : "";
    lines.push_back(fmt::format("{:12.6f} s  {}{}", glomers::to_ms(time) / 1000, id, text));
    kinds.push_back(kind);
  }
  if (const auto shown = readable_messages(trial, log); shown.size() < log.messages().size()) {
    lines.push_back(
        fmt::format("(the trace has messages #{} to #{}; see the report for the others)",
                    shown.front().id, shown.back().id));
    kinds.push_back(notice);
  }
  if (log.unrecorded_count() > 0) {
    lines.push_back(fmt::format("({} later messages were not recorded)", log.unrecorded_count()));
    kinds.push_back(notice);
  }
  return {lines, select_excerpt(lines, kinds, has_error)};
}

}  // namespace eddy

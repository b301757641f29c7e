#include "tests/eddy/report/diagnosis.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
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
  return fmt::format("{} The link came back at {}, and no node sent it again.", text,
                     format_seconds(recovered_ns));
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
  if (!result.ended_by(FailureKind::death) && !result.ended_by(FailureKind::endless_computation))
    return;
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
  failure.message = static_cast<std::size_t>(last - log.messages().data());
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
    if (cause.message)
      explanation.message = static_cast<std::size_t>(cause.message - log.messages().data());
  }
  return result;
}

}  // namespace eddy

#include "tests/eddy/report/diagnosis.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "tests/eddy/check/faults.hpp"
#include "tests/eddy/check/history.hpp"
#include "tests/eddy/cluster/services.hpp"

namespace eddy {
namespace {

/// The data of a message, without the fields that every message has.
Json payload_of(Json body) {
  if (!body.is_object()) return body;
  for (const char* const name : {"type", "msg_id", "in_reply_to"}) body.erase(name);
  return body;
}

bool carries(const Json& json, const Json& value) {
  if (json == value) return true;
  return json.is_structured() && std::any_of(json.begin(), json.end(), [&](const Json& part) {
           return carries(part, value);
         });
}

/// Whether a string or the name of a field has the key, but not as a part of a longer number.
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

struct Reason {
  std::string text;                         ///< empty: none
  std::optional<std::size_t> message = {};  ///< its id
};

/// When the last fault ended that lost messages like this one: " The link came back at 4.000 s".
std::string end_of_outage(const std::vector<FaultSpan>& faults, const LoggedMessage& message,
                          Time lost) {
  std::optional<std::int64_t> back_ns;
  for (const FaultSpan& fault : faults) {
    if (!fault.overlaps(lost.count(), lost.count()) || !fault.has_ended()) continue;
    const Json* const cut = find_ptr(fault.value, "cut");
    const bool is_cut = cut && cut->get<Cut>().contains({message.src, message.dest});
    if (is_cut || (fault.kind->has(FaultKind::stops) && !fault.effect_on(message.dest).empty()))
      back_ns = std::max(back_ns.value_or(0), fault.ended_ns);
  }
  if (!back_ns) return "";
  return fmt::format(" The link came back at {}, and no node sent it again.", in_seconds(*back_ns));
}

/// Why a node lacks a value that was written; none if all nodes have it.
Reason explain_missing_value(const MessageLog& log, const History& history, Time began,
                             const Json& value, const std::vector<std::string>& nodes) {
  const std::string text = json_text(value);
  std::map<std::string, Time> had;  // when a node last sent or received it
  std::map<std::string, std::vector<const LoggedMessage*>> sent_to;
  for (const LoggedMessage& message : log.messages()) {
    if (message.body.find(text) == std::string::npos) continue;  // much faster than parsing
    // From a node that has never received the value, the same number means something else.
    const bool is_server = message.traffic == Traffic::Kind::server;
    if (is_server && !had.contains(message.src)) continue;
    if (!carries(payload_of(parse_exactly(message.body)), value)) continue;
    had[message.src] = std::max(had[message.src], message.sent);
    for (const Time time : message.received) had[message.dest] = std::max(had[message.dest], time);
    if (is_server) sent_to[message.dest].push_back(&message);
  }

  const std::vector<FaultSpan> faults = fault_spans(history);
  std::map<int, Reason> reasons;  // the most telling first, and of these the first node's
  for (const std::string& node : nodes) {
    if (had.contains(node)) {
      for (const FaultSpan& fault : faults) {
        if (fault.effect_on(node).empty() || Time(fault.began_ns) <= had[node] - began) continue;
        const std::string when = in_seconds(fault.began_ns);
        const bool lost_files =
            fault.kind->has(FaultKind::loses_unsynced) && !fault.value[node].empty();
        if (fault.kind->has(FaultKind::kills) && !lost_files)
          reasons.emplace(0, Reason{fmt::format("{} lost value {} when it was killed at {}.", node,
                                                text, when)});
        if (lost_files)
          reasons.emplace(
              0, Reason{fmt::format("{} lost value {} in a power failure at {}. "
                                    "It had not synced {}.",
                                    node, text, when, joined<Words>(fault.value[node], " "))});
      }
      continue;
    }
    const auto has_crashed = [&](const FaultSpan& fault) {
      return fault.kind->has(FaultKind::permanent) && !fault.effect_on(node).empty();
    };
    if (std::ranges::any_of(faults, has_crashed)) continue;
    const std::string never = fmt::format("{} never got value {}", node, text);
    const std::vector<const LoggedMessage*>& attempts = sent_to[node];
    if (attempts.empty()) {
      reasons.emplace(2, Reason{never + ": no node sent it."});
      continue;
    }
    const LoggedMessage& message = *attempts.back();
    const auto id = static_cast<std::size_t>(&message - log.messages().data());
    if (message.lost.empty()) {
      reasons.emplace(1, Reason{never + ": the message with it was on its way at the end.", id});
      continue;
    }
    const Time lost = message.lost[0] - began;
    const std::string what =
        attempts.size() == 1
            ? fmt::format("the message with it was lost at {}.", in_seconds(lost.count()))
            : fmt::format("it was sent {} times from {} on, and lost each time, last at {}.",
                          attempts.size(), in_seconds((attempts[0]->sent - began).count()),
                          in_seconds(lost.count()));
    reasons.emplace(0, Reason{never + ": " + what + end_of_outage(faults, message, lost), id});
  }
  return reasons.empty() ? Reason() : reasons.begin()->second;
}

/// Why a final read of a counter is too low: the messages with the missing adds were lost. Empty if
/// no field of the lost messages sums to what is missing.
std::string explain_low_counter(const MessageLog& log, Time began, const Explanation& read) {
  const std::string& node = read.nodes.front();
  const auto figure = [&](const char* name) { return read.values[name].get<std::int64_t>(); };
  std::map<std::string, std::int64_t> sums;  // by field
  std::optional<Time> first_lost;
  for (const LoggedMessage& message : log.messages()) {
    if (message.traffic != Traffic::Kind::server || message.lost.empty() ||
        !message.received.empty())
      continue;
    if (message.dest != node) continue;
    if (!first_lost) first_lost = message.lost[0] - began;
    const Json payload = payload_of(parse_exactly(message.body));
    for (const auto& [name, number] : payload.items())
      if (is_int64(number)) sums[name] += number.get<std::int64_t>();
  }
  for (const auto& [name, sum] : sums) {
    const std::int64_t with_lost = figure("value") + sum;
    if (sum > 0 && figure("least") <= with_lost && with_lost <= figure("greatest"))
      return fmt::format(
          "{} never got adds that sum to {}: the messages with them were lost, the first at {}, "
          "and not sent again.",
          node, sum, in_seconds(first_lost->count()));
  }
  return "";
}

/// Finds a key of which seq-kv last gave the node an older value than it had, before the node's
/// read ended.
Reason explain_stale_state(const MessageLog& log, Time began, const Op& read) {
  std::map<std::pair<std::string, Json>, Json> requests;  // by sender and msg_id
  std::map<Json, Json> newest;                            // by key
  std::map<Json, Reason> stale;                           // by key
  for (const LoggedMessage& message : log.messages()) {
    if (message.sent - began > Time(read.time_ns)) break;
    if (message.src != "seq-kv" && message.dest != "seq-kv") continue;
    Json body = parse_exactly(message.body);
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
    stale[key] = {fmt::format("seq-kv gave {} an old state: {} for key {}, which had the value {}. "
                              "It may do so until the node has changed something there: write a "
                              "new value to any key first.",
                              read.node, is_missing ? "no value" : quote(body["value"]), quote(key),
                              quote(newest[key])),
                  static_cast<std::size_t>(&message - log.messages().data())};
  }
  return stale.empty() ? Reason() : stale.begin()->second;
}

/// Where a message of kafka was when a poll skipped it.
Reason explain_skip(const MessageLog& log, const Trial& trial, const Explanation& skip) {
  const Json& key = skip.values["key"];
  const Json& value = skip.values["skipped"];
  const std::vector<OpPair> ops = completed_ops(trial.history);
  const auto poll = std::ranges::find_if(
      ops, [&](const OpPair& op) { return op.completion.index == skip.operations.front(); });
  const auto send = std::ranges::find_if(ops, [&](const OpPair& op) {
    return op.invocation.f == "send" && op.invocation.value[0] == Json::array({"send", key, value});
  });
  if (poll == ops.end() || send == ops.end()) return {};
  const auto when = [&](Time time) {
    return time < Time(poll->invocation.time_ns)   ? "before"
           : time < Time(poll->completion.time_ns) ? "during"
                                                   : "after";
  };
  const std::string& origin = send->invocation.node;
  const std::string& reader = poll->invocation.node;
  const Time acknowledged(send->completion.time_ns);
  Reason reason = {fmt::format(" {} received message {} {} the poll, and {}.", origin, quote(value),
                               when(Time(send->invocation.time_ns)),
                               send->completion.type == OpType::ok
                                   ? fmt::format("acknowledged it {} the poll", when(acknowledged))
                                   : "never acknowledged it")};
  // The first message to the reader's node that has both, or else the last write to a service.
  const LoggedMessage* carrier = nullptr;
  for (const LoggedMessage& message : log.messages()) {
    const Time sent = message.sent - trial.began;
    const bool is_stored =
        message.src == origin && contains(service_names, message.dest) && sent <= acknowledged;
    const bool is_passed_on =
        message.dest == reader && reader != origin && !contains(service_names, message.src);
    if (message.traffic != Traffic::Kind::server || sent < Time(send->invocation.time_ns) ||
        !(is_stored || is_passed_on) || !contains(message.body, json_text(value)))
      continue;
    const Json payload = payload_of(parse_exactly(message.body));
    if (!carries(payload, value) || !mentions_key(payload, key.get<std::string>())) continue;
    carrier = &message;
    if (is_passed_on) break;
  }
  if (!carrier) return reason;
  const std::string fate =
      carrier->received.empty()
          ? "never arrived"
          : fmt::format("arrived {} the poll", when(carrier->received[0] - trial.began));
  reason.text += fmt::format(" A message with that key and value {}: {} -> {} {}", fate,
                             carrier->src, carrier->dest, abbreviate(carrier->body));
  reason.message = static_cast<std::size_t>(carrier - log.messages().data());
  return reason;
}

/// Which message a node sends again and again. Empty if there is none, or if nodes send few
/// messages.
std::string note_on_repeats(const TestOptions& options, const MessageLog& log,
                            double messages_per_operation) {
  constexpr int max_messages = 20'000;  // later ones are similar
  constexpr double short_ms = 10;       // heartbeats have longer pauses
  if (messages_per_operation < 100) return "";
  std::map<Json, Time> last_sent;      // by everything but the msg_id
  std::map<std::string, int> repeats;  // by "`merge` from n0 to n1"
  int count = 0;
  for (const LoggedMessage& message : log.messages()) {
    if (message.traffic != Traffic::Kind::server) continue;
    if (count == max_messages) break;
    ++count;
    Json body = parse_exactly(message.body);
    if (!body.is_object() || body.contains("in_reply_to")) continue;
    const double round_trip_ms = body.erase("msg_id") > 0 ? 2 * options.latency_ms : 0;
    const auto [last, is_new] =
        last_sent.emplace(Json{message.src, message.dest, body}, message.sent);
    const Time gap = message.sent - std::exchange(last->second, message.sent);
    // A node may poll a service once per round trip.
    const double min_gap_ms =
        contains(service_names, message.dest) ? round_trip_ms : std::max(short_ms, round_trip_ms);
    if (!is_new && glomers::to_ms(gap) < min_gap_ms)
      ++repeats[fmt::format("`{}` from {} to {}", abbreviate(std::string(type_of(body))),
                            message.src, message.dest)];
  }
  const auto most = std::ranges::max_element(
      repeats, [](const auto& a, const auto& b) { return a.second < b.second; });
  if (most == repeats.end() || most->second < 100) return "";
  return fmt::format(
      "{} of the first {} messages between nodes and services repeat {} too soon. Wait for the "
      "reply before you try again, and pass nothing on twice",
      most->second, count, most->first);
}

/// Finds a thread that an exception ended, while its node went on. Python and Java say so in the
/// same words, but Python names the error only after its trace.
std::optional<Explanation> dead_thread(const MessageLog& log) {
  const std::string words = "Exception in thread ";
  std::string node;
  std::string error;
  for (const LoggedLine& line : log.lines()) {
    if (node.empty() && line.text.starts_with(words)) {
      node = line.node;
      error = line.text.substr(words.size());
    } else if (line.node == node && error.ends_with(':') && !line.text.empty() &&
               line.text[0] != ' ' && !line.text.starts_with("Traceback")) {
      error = line.text;
    }
  }
  if (node.empty()) return std::nullopt;
  const std::string text = fmt::format("an exception ended a thread of {}: {}.", node, error);
  return Explanation{{"dead-thread", text, {}, {node}}, possible_cause};
}

/// Whether a test may have failed because nodes share nothing.
bool nodes_share_nothing(const Trial& trial) {
  const TestOptions& options = trial.options;
  const Results& results = trial.results;
  const bool needs_no_sharing = options.workload == "echo" || options.workload == "unique-ids";
  if (needs_no_sharing || options.node_count == 1 || results.explanations.empty()) return false;
  const Explanation& first = results.explanations.front();
  return trial.traffic.servers.sent == 0 && first.source == "workload" &&
         first.kind != mismatched_reply;
}

// Requests without a reply. -----------------------------------------------------------------------

/// What a node did from a client's request until the client gave up.
struct Wait {
  std::string type;              ///< of the request; empty if the node did not receive it
  std::string own_request;       ///< the first of the node's own that had no reply, in a sentence
  bool was_disturbed = false;    ///< whether a fault may be the reason
  std::vector<std::string> log;  ///< what it wrote to standard error

  /// How clearly it shows what is wrong with the node.
  int rank() const { return type.empty() ? 0 : 1 + 2 * !was_disturbed + !log.empty(); }
};

/// Describes a node's request that had no reply.
std::string describe(const LoggedMessage& request, Time began) {
  const std::string type = abbreviate(std::string(type_of(parse_exactly(request.body))));
  if (!request.lost.empty())
    return fmt::format(" The `{}` of {} to {} was lost at {}.", type, request.src, request.dest,
                       in_seconds((request.lost[0] - began).count()));
  return fmt::format(" Nor did {} reply to `{}` from {}.", request.dest, type,
                     request.src == request.dest ? "itself" : request.src);
}

Wait follow(const MessageLog& messages, Time began, const Op& begin, const Op& end) {
  const std::string& node = begin.node;
  const Time first = began + Time(begin.time_ns);
  const Time last = began + Time(end.time_ns);
  Time received = last;
  Wait wait;
  std::map<std::pair<Json, Json>, const LoggedMessage*> open;  // the node's own requests
  for (const LoggedMessage& message : messages.messages()) {
    if (message.sent > last) break;
    if (message.sent < first) continue;
    const std::string& src = message.src;
    const std::string& dest = message.dest;
    if (src != node && dest != node) continue;
    const Json body = parse_exactly(message.body);
    if (src == begin.client && dest == node && !message.received.empty()) {
      wait.type = type_of(body);
      received = message.received[0];
    }
    if (message.traffic != Traffic::Kind::server) continue;
    wait.was_disturbed |= !message.lost.empty();
    const Json* const in_reply_to = find_ptr(body, "in_reply_to");
    const Json* const id = find_ptr(body, "msg_id");
    if (in_reply_to && !message.received.empty()) open.erase({src, *in_reply_to});
    // One that was sent late may get its reply after this.
    if (!in_reply_to && id && src == node && message.sent < first + (last - first) / 2)
      open.emplace(std::pair(dest, *id), &message);
  }
  const auto first_open = std::ranges::min_element(
      open, [](const auto& a, const auto& b) { return a.second->sent < b.second->sent; });
  if (first_open != open.end()) wait.own_request = describe(*first_open->second, began);
  for (const LoggedLine& line : messages.lines())
    if (line.node == node && received <= line.time && line.time <= last)
      wait.log.push_back(line.text);
  return wait;
}

/// Whether a fault that loses no message may have kept others from replying to the node.
bool was_disturbed(const std::vector<FaultSpan>& faults, const Op& begin, const Op& end) {
  return std::ranges::any_of(faults, [&](const FaultSpan& fault) {
    return !fault.kind->has(FaultKind::only_loses) && fault.overlaps(begin.time_ns, end.time_ns);
  });
}

/// Whether something kept the node from replying: it was dead or paused, or it had been silenced.
bool was_prevented(const Trial& trial, const std::vector<FaultSpan>& faults, const Op& begin,
                   const Op& end) {
  const auto stopped_by = [&](const FaultSpan& fault) {
    return fault.kind->has(FaultKind::stops) && fault.overlaps(begin.time_ns, end.time_ns) &&
           !fault.effect_on(begin.node).empty();
  };
  const auto silenced_by = [&](const Silenced& each) {
    return each.node == begin.node && each.time - trial.began < Time(end.time_ns);
  };
  return std::ranges::any_of(faults, stopped_by) ||
         std::ranges::any_of(trial.violations.silenced, silenced_by);
}

/// The requests of one kind to which nodes could have replied.
struct Requests {
  std::map<std::string, std::size_t> all;  ///< by node
  std::size_t unanswered = 0;
  std::set<std::string> nodes;  ///< that did not reply to all of them

  /// How many of them these nodes received.
  std::size_t received() const {
    std::size_t sum = 0;
    for (const std::string& node : nodes) sum += all.at(node);
    return sum;
  }
};

std::string describe(const Requests& requests, const std::string& f, const Wait& wait) {
  const std::string nodes = joined(requests.nodes, ", ");
  const std::size_t received = requests.received();
  const std::size_t replied = received - requests.unanswered;
  if (received == 1 || wait.type != f)
    return fmt::format("{} received `{}` and did not reply in time", nodes, wait.type);
  return fmt::format("{} received {} `{}` requests and replied to {} in time", nodes, received, f,
                     replied == 0 ? "none" : std::to_string(replied));
}

/// If nodes received requests, were neither dead nor paused, and did not reply in time, adds that
/// to the trial's explanations, or to the notes of a valid test: "n1 received 5 `add` requests and
/// replied to none in time." The text also names the reply that the node itself was waiting for,
/// and quotes its standard error.
void add_unanswered(const MessageLog& messages, Trial& trial) {
  constexpr int max_followed = 5;
  const std::vector<FaultSpan> faults = fault_spans(trial.history);
  std::map<std::string, Requests> by_f;
  const Op* found = nullptr;  // the request whose wait shows most
  Wait wait;
  int followed = 0;
  for (const auto& [begin, end] : completed_ops(trial.history)) {
    if (was_prevented(trial, faults, begin, end)) continue;
    Requests& requests = by_f[end.f];
    ++requests.all[end.node];
    if (end.error != "net-timeout") continue;
    ++requests.unanswered;
    requests.nodes.insert(end.node);
    if (++followed > max_followed) continue;
    Wait each = follow(messages, trial.began, begin, end);
    each.was_disturbed |= was_disturbed(faults, begin, end);
    if (each.rank() > wait.rank()) {
      wait = each;
      found = &begin;
    }
  }
  if (!found) return;

  const Requests& requests = by_f[found->f];
  std::string text = describe(requests, found->f, wait) + '.' + wait.own_request;
  if (!faults.empty() && !wait.was_disturbed) text += " No fault affected it in that time.";
  if (!wait.log.empty())
    text += fmt::format(" {} wrote to stderr: {}", found->node, wait.log.front());
  if (wait.log.size() > 1) text += " ... " + wait.log.back();
  if (trial.results.passed()) {  // many good programs wait until a partition ends
    if (!wait.was_disturbed) trial.results.notes.push_back(text);
    return;
  }

  // Much else may follow from it, unless a fault explains it or nearly all requests got a reply.
  std::vector<Explanation>& explanations = trial.results.explanations;
  const bool comes_first = !wait.was_disturbed && 10 * requests.unanswered >= requests.received();
  explanations.insert(comes_first ? explanations.begin() : explanations.end(),
                      {{"unanswered", text, {found->index}, {found->node}}, possible_cause});
  for (Explanation& each : explanations)
    if (each.kind == "stats" && !wait.was_disturbed) each.circumstances = "";
}

}  // namespace

void add_causes(const MessageLog& messages, Trial& trial) {
  const TestOptions& options = trial.options;
  Results& results = trial.results;
  const double per_operation = trial.traffic.messages_per_operation();
  const std::string note = note_on_repeats(options, messages, per_operation);
  if (!note.empty()) results.notes.push_back(note);
  if (nodes_share_nothing(trial))
    results.explanations.insert(
        results.explanations.begin(),
        {{"alone",
          "nodes sent nothing to each other or to services, so each has only its own data.",
          {},
          node_ids(options)},
         possible_cause});
  add_unanswered(messages, trial);
  if (const auto dead = dead_thread(messages)) {
    if (results.passed())
      results.notes.push_back(dead->text);
    else
      results.explanations.insert(results.explanations.begin(), *dead);
  }
  // What a silenced node sent is not in the log.
  const auto is_silenced = [](const Explanation& each) { return each.kind == "silenced"; };
  if (!messages.is_complete() || std::ranges::any_of(results.explanations, is_silenced)) return;
  for (Explanation& explanation : results.explanations) {
    const Json& values = explanation.values;
    Reason reason;
    if (explanation.kind == "final-read" && values.contains("least")) {
      reason.text = explain_low_counter(messages, trial.began, explanation);
      if (reason.text.empty() && values["value"] < values["least"] &&
          !explanation.operations.empty())
        reason = explain_stale_state(messages, trial.began,
                                     *find_op(trial.history, explanation.operations.front()));
    } else if (explanation.kind == "lost" && values.contains("value")) {
      for (const Words& nodes : {explanation.nodes, node_ids(options)})
        if (reason.text.empty())
          reason =
              explain_missing_value(messages, trial.history, trial.began, values["value"], nodes);
    } else if (explanation.kind.ends_with("poll-skip")) {
      reason = explain_skip(messages, trial, explanation);
      explanation.text += std::exchange(reason.text, "");
    }
    explanation.cause = reason.text;
    explanation.message = reason.message;
  }
}

void add_last_message(const MessageLog& messages, Results& results) {
  static const std::set<std::string> deaths = {"exited", "killed", "closed-output", "computes"};
  if (!deaths.contains(results.failure) && !results.failure.starts_with("broke: ")) return;
  Explanation& failure = results.explanations.front();
  const LoggedMessage* last = nullptr;
  for (const LoggedMessage& message : messages.messages())
    if (message.dest == failure.nodes.front() && !message.received.empty() &&
        (!last || message.received.back() >= last->received.back()))
      last = &message;
  if (!last || last->src == "c0" || messages.left_out() > 0) return;  // c0 sends `init`
  results.error += fmt::format("\n  the last message that it received, from {}: {}", last->src,
                               abbreviate(last->body));
  failure.text = results.error;
  failure.message = static_cast<std::size_t>(last - messages.messages().data());
}

}  // namespace eddy

#include "tests/eddy/report/unanswered.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "tests/eddy/faults/nemesis.hpp"
#include "tests/eddy/history/sentence.hpp"
#include "tests/eddy/workloads/client.hpp"

namespace eddy {
namespace {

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
  const Json json = parse_exactly(request.line);
  const std::string type = cut_short(std::string(type_of(json["body"])));
  const auto src = json["src"].get<std::string>();
  const auto dest = json["dest"].get<std::string>();
  if (!request.lost.empty())
    return fmt::format(" The `{}` of {} to {} was lost at {}.", type, src, dest,
                       in_seconds((request.lost[0] - began).count()));
  return fmt::format(" Nor did {} reply to `{}` from {}.", dest, type,
                     src == dest ? "itself" : src);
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
    if (message.line.find('"' + node + '"') == std::string::npos) continue;  // faster than parsing
    const Json json = parse_exactly(message.line);
    const Json& src = json["src"];
    const Json& dest = json["dest"];
    const Json& body = json["body"];
    if (src == begin.client && dest == node && !message.received.empty()) {
      wait.type = type_of(body);
      received = message.received[0];
    }
    if (message.traffic != Traffic::Kind::server || (src != node && dest != node)) continue;
    wait.was_disturbed |= !message.lost.empty();
    const Json* const in_reply_to = find_ptr(body, "in_reply_to");
    const Json* const id = find_ptr(body, "msg_id");
    if (in_reply_to && !message.received.empty()) open.erase({src, *in_reply_to});
    // One that was sent late may get its reply after this.
    if (!in_reply_to && id && src == node && message.sent < first + (last - first) / 2)
      open.emplace(std::pair(dest, *id), &message);
  }
  const auto first_open = std::min_element(
      open.begin(), open.end(),
      [](const auto& a, const auto& b) { return a.second->sent < b.second->sent; });
  if (first_open != open.end()) wait.own_request = describe(*first_open->second, began);
  for (const LoggedLine& line : messages.lines())
    if (line.node == node && received <= line.time && line.time <= last)
      wait.log.push_back(line.text);
  return wait;
}

/// Whether a fault that loses no message may have kept others from replying to the node.
bool was_disturbed(const std::vector<FaultSpan>& faults, const Op& begin, const Op& end) {
  return std::any_of(faults.begin(), faults.end(), [&](const FaultSpan& fault) {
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
  return std::any_of(faults.begin(), faults.end(), stopped_by) ||
         std::any_of(trial.violations.silenced.begin(), trial.violations.silenced.end(),
                     silenced_by);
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

}  // namespace

void add_unanswered(const MessageLog& messages, Trial& trial) {
  constexpr int max_followed = 5;
  const std::vector<std::size_t> pairs = pair_ops(trial.history);
  const std::vector<FaultSpan> faults = fault_spans(trial.history);
  std::map<std::string, Requests> by_f;
  const Op* found = nullptr;  // the request whose wait shows most
  Wait wait;
  int followed = 0;
  for (std::size_t i = 0; i < trial.history.size(); ++i) {
    const Op& end = trial.history[i];
    if (end.type == OpType::invoke || pairs[i] == unpaired) continue;
    const Op& begin = trial.history[pairs[i]];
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
  if (!faults.empty() && !wait.was_disturbed) text += " No fault was involved.";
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
                      {{"unanswered", text, {found->index}, {found->node}}, cause_part});
  for (Explanation& each : explanations)
    if (each.kind == "stats" && !wait.was_disturbed) each.circumstances = "";
}

}  // namespace eddy

// Collects the part of a run that explains a finding.
//
// Most bugs have nothing to do with the network, and eddy cannot know why a node sent a message, so
// it never guesses a cause. It shows the facts, and has one rule for each of four questions:
//
//   follow_item     Where did a value go, between the operation that sent it and a read?
//   follow_number   What did the services tell the node about a sum, an offset or an id?
//   follow_sum      What did the counter's nodes last tell each other, and which messages failed?
//   follow_failure  What did the node send next, after it had received a request that failed?

#include <algorithm>
#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tests/eddy/data_flow.hpp"
#include "tests/eddy/history.hpp"
#include "tests/eddy/lists.hpp"
#include "tests/eddy/run.hpp"
#include "tests/eddy/text.hpp"
#include "tests/eddy/time.hpp"
#include "tests/eddy/trace.hpp"
#include "tests/eddy/verdict.hpp"
#include "tests/eddy/wire.hpp"
#include "tests/eddy/workloads/items.hpp"

namespace eddy {
namespace {

constexpr std::size_t max_ops = 7;
constexpr std::size_t max_messages = 20;
constexpr std::size_t max_faults = 3;
constexpr std::size_t max_messages_per_op = 4;
constexpr std::size_t max_other_hangs = 3;

class EvidenceCollector {
 public:
  EvidenceCollector(const Finding& finding, const Run& run)
      : finding_(finding), run_(run), details_(finding.details) {
    trace_.key = finding.key;
    for (const Lead& lead : finding.leads)
      trace_.focus.emplace_back(lead.item.key, lead.item.value);
    if (finding.leads.empty()) trace_.focus.emplace_back(finding.key, nullptr);
  }

  Section collect() {
    if (finding_.kind == FindingKind::runaway)
      show_messages(last_n(10, messages_where([](auto&) { return true; })));
    if (!finding_.ops.empty()) follow_ops();
    if (!trace_.lines().empty() && trace_.messages.size() < run_.messages.size()) {
      const auto lost = std::ranges::count_if(run_.messages, &MessageRecord::is_lost);
      trace_.footnotes.push_back(text("(An excerpt. trace.txt has ",
                                      count_of(run_.messages.size(), "message"), " between servers",
                                      lost > 0 ? text(", ", lost, " of them lost") : "", ".)"));
    }
    trace_.add_faults(run_);
    trace_.faults = first_n(max_faults, trace_.faults);
    std::ranges::sort(trace_.messages, {}, &MessageRecord::index);
    const std::string cases = finding_.count > 1 ? text(" (1 of ", finding_.count, " cases)") : "";
    return {name_of(finding_.kind) + cases, finding_.problem, details_, trace_};
  }

 private:
  void follow_ops() {
    if (run_.spoofed_message)
      details_.push_back(*run_.spoofed_message + ". The trace omits or mislabels such messages.");
    for (const std::size_t id : finding_.ops) show_op(run_.history[id]);
    const Op& op = run_.history[finding_.ops.back()];
    if (op.has_failed()) return follow_failure(op);
    calls_ = calls_by_key(run_);
    for (const auto& [item, id] : finding_.leads) follow_item(item, run_.history[id]);
    show_kills_before(op);
    if (finding_.leads.empty()) follow_number(op);
    const Json& number = finding_.key.is_null() ? trace_.focus[0].second : finding_.key;
    for (const Op* shown : trace_.ops) {
      const auto is_relevant = [&](const MessageRecord& sent) {
        return sent.was_sent_during(*shown) && !sent.is_reply() && mentions(sent, number);
      };
      show_messages(first_n(max_messages_per_op, messages_where(is_relevant)));
    }
  }

  template <class Predicate>
  Messages messages_where(Predicate predicate) const {
    return where(run_.messages, predicate);
  }

  // The trace has limited room, so a rule shows its most important facts first.

  void show_op(const Op& op) {
    if (trace_.ops.size() < max_ops && !contains(trace_.ops, &op)) trace_.ops.push_back(&op);
  }

  /// Half of an exchange would mislead, because a reply does not name its key.
  void show_exchange(const MessageRecord& sent) {
    if (trace_.messages.size() >= max_messages || contains(trace_.messages, &sent)) return;
    trace_.messages.push_back(&sent);
    show_exchange(start_of_exchange(sent, run_));
    show_exchange(end_of_exchange(sent, run_));
  }

  /// After an error, this also shows the next request for the key, or else it would look as if the
  /// node had ignored the error. One retry is enough for that.
  void show_message(const MessageRecord& sent) {
    if (contains(trace_.messages, &sent)) return;
    show_exchange(sent);
    const MessageRecord& request = start_of_exchange(sent, run_);
    const MessageRecord& reply = end_of_exchange(sent, run_);
    if (reply.type != "error") return;
    for (std::size_t i = reply.index + 1; i < run_.messages.size(); ++i) {
      const MessageRecord& next = run_.messages[i];
      if (next.has_link_of(request) && next.is_request() && next.key() == request.key())
        return show_exchange(next);
    }
  }

  void show_messages(const Messages& messages) {
    for (const MessageRecord* sent : messages) show_message(*sent);
  }

  void show_calls(const Calls& calls) {
    for (const Call* call : calls) show_message(*call->reply);
  }

  void show_keys(const std::vector<KeyHistory>& keys) {
    const std::size_t count = keys.size() == 1 ? 3 : 1;
    for (const KeyHistory& key : keys) show_calls(last_n(count, key.replies));
    for (const KeyHistory& key : keys) show_calls(last_n(count, key.writes));
  }

  void show_pending_ops(const MessageRecord& sent) {
    const Ops pending = where(run_.history, [&](const Op& op) { return sent.was_sent_during(op); });
    for (const Op* op : last_n(2, pending)) show_op(*op);
  }

  /// Shows a lost message and the next messages on its link, because the bug may be in a retry.
  /// If it is a reply, the retry is on the link of its request.
  void show_loss(const MessageRecord& lost) {
    show_message(lost);
    const MessageRecord& earlier = start_of_exchange(lost, run_);
    Messages next = messages_where([&](const MessageRecord& sent) {
      return sent.index >= earlier.index && sent.has_link_of(earlier) &&
             sent.is_reply() == earlier.is_reply();
    });
    show_messages(first_n(4, next));
    std::erase_if(next, [](const MessageRecord* sent) { return sent->is_lost(); });
    show_messages(first_n(1, next));
  }

  /// A kill erases a node's memory, so it matters even if it affected no message.
  void show_kills_before(const Op& op) {
    const Time begin =
        trace_.ops.size() == 1 ? 0s : std::ranges::min(trace_.ops, {}, &Op::id)->invoked_at;
    trace_.faults = where(run_.faults, [&](const Fault& fault) {
      return fault.is_crash() && fault.began_at >= begin && fault.began_at <= op.completed_at;
    });
  }

  /// Groups the nodes by what their final reads say, as in "Final reads: 7 on n0 n2; 5 on n1."
  void describe_final_reads(const std::function<std::string(const Op&)>& describe) {
    std::map<std::string, std::set<std::pair<std::size_t, std::string>>> nodes_by_result;
    for (const Op& op : run_.history)
      if (op.is_final && op.ok()) nodes_by_result[describe(op)].emplace(op.node.size(), op.node);
    Strings groups;
    for (const auto& [result, nodes] : nodes_by_result) {
      groups.push_back(result + " on");
      for (const auto& [size, node] : nodes) groups.back() += ' ' + node;
    }
    if (!groups.empty()) details_.push_back("Final reads: " + join(groups, "; ") + '.');
  }

  // Items.

  void follow_item(const Item& item, const Op& reader) {
    const std::vector<KeyHistory> keys = keys_used_by(reader, item.key, calls_);
    const Ops senders =
        where(run_.history, [&](const Op& op) { return contains(items_sent(op), item); });
    if (senders.empty()) return show_keys(keys);
    const Op& origin = *senders[0];
    DataFlow flow(origin, item, run_);
    show_op(origin);
    show_messages(flow.paths[reader.node]);
    if (finding_.kind == FindingKind::over_limit)
      return describe_latency(origin, flow.paths[reader.node], reader);
    if (&origin == &reader || contains(items_returned(reader), item)) return show_keys(keys);

    // The reader misses the item.
    const Ops earlier = where(run_.history, [&](const Op& op) {
      return op.node == reader.node && op.precedes(reader) && contains(items_returned(op), item);
    });
    if (!earlier.empty()) {
      show_op(*earlier.back());
      details_.push_back(text("Before ", reader.name(), ", the last ", reader.f, " on ",
                              reader.node, " that returned the value ", item.value, " was ",
                              earlier.back()->name(), '.'));
    } else if (reader.node != origin.node) {
      show_replication(item, flow, reader);
    }
    show_keys(keys);
    if (item.key.is_null())
      describe_final_reads(
          [&](const Op& op) { return contains(op.result, item.value) ? "present" : "missing"; });
  }

  /// Shows what the servers that had the item sent to the reader's node, or if they sent it
  /// nothing, to the other servers that never got the item.
  void show_replication(const Item& item, const DataFlow& flow, const Op& reader) {
    const auto could_carry_item = [&](const MessageRecord& sent) {
      return flow.knows(sent.src, sent.sent_at) && sent.sent_at < reader.completed_at &&
             (!sent.is_reply() || mentions(sent, item));
    };
    Messages relevant = messages_where(
        [&](auto& sent) { return sent.dest == reader.node && could_carry_item(sent); });
    if (relevant.empty())
      relevant = messages_where(
          [&](auto& sent) { return !flow.knows(sent.dest) && could_carry_item(sent); });
    Messages copies = relevant;
    std::erase_if(copies, [&](const MessageRecord* sent) { return !mentions(*sent, item); });

    if (!copies.empty() && copies[0]->is_lost()) show_loss(*copies[0]);
    show_messages(first_n(3, copies));
    if (copies.empty() && !relevant.empty())  // the link just before and after the item was known
      show_messages(last_n(2, messages_where([&](const MessageRecord& sent) {
                             return sent.index <= relevant[0]->index &&
                                    sent.has_link_of(*relevant[0]) && !sent.is_reply();
                           })));
    if (flow.knows(reader.node)) return;
    for (const auto& [server, path] : flow.paths) show_messages(path);
    if (const auto absence = describe_absence(item.value, reader, run_))
      details_.push_back(*absence);
  }

  void describe_latency(const Op& origin, const Messages& path, const Op& read) {
    details_.push_back(text("The slowest value, ", origin.argument,
                            ", was still missing from the read ", read.name_and_node(), '.'));
    if (path.empty() || path.back()->arrived_at < read.invoked_at) return;
    Time in_network{0};
    for (const MessageRecord* sent : path) in_network += sent->arrived_at - sent->sent_at;
    const Time in_nodes = path.back()->arrived_at - origin.arrived_at - in_network;
    details_.push_back(text("The first messages with that number took ",
                            count_of(path.size(), "hop"), " to get there, with ", in_network / 1ms,
                            " ms in the network and ", in_nodes / 1ms, " ms waiting in nodes."));
  }

  // Numbers.

  void follow_number(const Op& op) {
    using enum FindingKind;
    const std::vector<KeyHistory> keys = keys_used_by(op, finding_.key, calls_);
    if (finding_.kind == wrong_sum || finding_.kind == forgotten_commit)
      for (const KeyHistory& key : keys) describe_decrease(key);
    show_keys(keys);
    if (finding_.kind == wrong_sum)
      describe_final_reads([](const Op& read) { return to_text(read.result); });
    if (finding_.kind == wrong_sum || finding_.kind == impossible_read) follow_sum(op);
  }

  /// Sums and committed offsets only grow, so this shows the last write that lowered such a number.
  void describe_decrease(const KeyHistory& key) {
    const auto is_read = [](const Call* call) { return call->request->type == "read"; };
    const auto is_lower = [](const Call* later, const Call* earlier) {
      return later->written.is_number() && earlier->written.is_number() &&
             later->written < earlier->written;
    };
    const auto found = std::adjacent_find(key.writes.rbegin(), key.writes.rend(), is_lower);
    if (found == key.writes.rend() || std::ranges::none_of(key.replies, is_read)) return;
    const MessageRecord& write = *found[0]->request;
    details_.push_back(text(write.src, "'s ", write.type, " lowered ", key.name, " from ",
                            found[1]->written, " to ", found[0]->written, '.'));
    show_calls(Calls{found[1], found[0]});
    show_calls(last_n(1, where(calls_.at(key.name), [&](const Call& call) {
                        return is_read(&call) && call.reply->dest == write.src &&
                               call.reply->arrived_at <= write.sent_at;
                      })));
  }

  /// A sum hides its terms, so we cannot search for an add. Instead this shows the last failed
  /// update, the last lost or duplicated message of each type, and each peer's last message.
  void follow_sum(const Op& read) {
    std::map<std::pair<DeliveryStatus, std::string>, const MessageRecord*> last_faulty;
    std::map<std::string, const MessageRecord*> last_by_peer;
    for (const MessageRecord& sent : run_.messages) {
      if (sent.sent_at >= read.completed_at) break;
      const bool has_failed = sent.type == "error" && start_of_exchange(sent, run_).type != "read";
      if (sent.is_lost() || sent.status == DeliveryStatus::duplicated || has_failed)
        last_faulty[{sent.status, sent.type}] = &sent;
      if (sent.dest == read.node && !sent.request && sent.fields != "{}")
        last_by_peer[sent.src] = &sent;
    }
    for (const auto& [status_and_type, sent] : last_faulty) {
      show_pending_ops(start_of_exchange(*sent, run_));
      show_message(*sent);
    }
    for (const auto& [peer, sent] : last_by_peer) show_message(*sent);
    for (const auto& [status_and_type, sent] : last_faulty)
      if (sent->is_lost()) show_loss(*sent);
  }

  // Failed requests.

  /// A failure may only be the consequence of an earlier one, as in a deadlock. So if a type of
  /// request no longer succeeds on the node, or never did, this also shows the first such failure.
  void follow_failure(const Op& op) {
    if (op.has_timed_out && last_successes_on(op.node).empty() && run_.messages.empty() &&
        !run_.has_faults())
      details_.push_back(silence_hint);
    std::set<std::string> faults;
    for (const Fault* fault : run_.faults_during(op)) faults.insert(fault->description);
    const std::string list = abbreviate(join({faults.begin(), faults.end()}, "; "), 300);
    if (!faults.empty()) details_.push_back(text("Faults during ", op.name(), ": ", list, '.'));

    const Ops failures = permanent_failures_on(op.node);
    if (failures.size() > 1 && contains(failures, &op)) {
      if (const Op* last_success = describe_permanent_failures(failures)) show_op(*last_success);
      show_hung_with(*failures[0]);
      if (failures[0] != &op) show_with_next_messages(*failures[0]);
      if (op.has_timed_out) show_other_hangs(op.node);
    }
    show_hung_with(op);
    show_with_next_messages(op);
  }

  /// Shows the operations that hung on the same node at the same time.
  void show_hung_with(const Op& op) {
    for (const Op& other : run_.history)
      if (other.node == op.node && other.has_timed_out && !other.precedes(op) &&
          !op.precedes(other))
        show_op(other);
  }

  /// Nodes may be waiting for each other, so this shows when the first few other nodes got stuck.
  void show_other_hangs(const std::string& known_node) {
    std::vector<Ops> hangs;
    for (const std::string& node : run_.options.node_ids()) {
      const Ops failures = permanent_failures_on(node);
      if (node != known_node && failures.size() > 1 && failures[0]->has_timed_out)
        hangs.push_back(failures);
    }
    std::ranges::sort(hangs, {}, [](const Ops& failures) { return failures[0]->id; });
    for (const Ops& failures : first_n(max_other_hangs, hangs)) {
      describe_permanent_failures(failures);
      show_op(*failures[0]);
    }
  }

  /// Returns the id of the last operation in which each type of request succeeded on the node.
  std::map<std::string, std::optional<std::size_t>> last_successes_on(
      const std::string& node) const {
    std::map<std::string, std::optional<std::size_t>> last_successes;
    for (const Op& op : run_.history)
      if (op.node == node)
        for (const std::string& type : op.successes()) last_successes[type] = op.id;
    return last_successes;
  }

  /// Returns the node's failures after which the same type of request never succeeded.
  Ops permanent_failures_on(const std::string& node) const {
    auto last_successes = last_successes_on(node);
    return where(run_.history, [&](const Op& op) {
      return op.node == node && op.has_failed() && last_successes[op.last_request()] < op.id;
    });
  }

  /// Reports when a node's failing requests last succeeded. Returns the last success, or null.
  const Op* describe_permanent_failures(const Ops& failures) {
    const std::string& node = failures[0]->node;
    auto last_successes = last_successes_on(node);
    std::optional<std::size_t> last;
    for (const Op* failure : failures)
      last = std::max(last, last_successes[failure->last_request()]);
    const std::string start = text("On ", node, ", no ", requests_of(failures));
    if (last)
      details_.push_back(text(start, " after #", *last, " succeeded."));
    else if (finding_.kind != FindingKind::no_success)
      details_.push_back(start + " ever succeeded.");
    return last ? &run_.history[*last] : nullptr;
  }

  void show_with_next_messages(const Op& op) {
    show_op(op);
    const Messages next = messages_where([&](const MessageRecord& sent) {
      return sent.was_sent_during(op) && (!op.commit || sent.sent_at >= op.commit->sent_at);
    });
    if (next.empty()) return;
    for (const auto* sent : first_n(max_messages_per_op, next)) {
      show_exchange(*sent);  // without its retry, which may not be among the next messages
      show_pending_ops(*sent);
    }
    trace_.footnotes.push_back(text("(After ", op.name(), ", the trace shows ", op.node,
                                    "'s next few messages, which may be unrelated to it.)"));
  }

  const Finding& finding_;
  const Run& run_;
  std::map<std::string, std::vector<Call>> calls_;
  Trace trace_;
  Strings details_;
};

}  // namespace

Section section_for(const Finding& finding, const Run& run) {
  return EvidenceCollector(finding, run).collect();
}

}  // namespace eddy

// Collects the part of a run that explains a finding.
//
// Most bugs have nothing to do with the network, and eddy cannot know why a node sent a message, so
// it never guesses a cause. Instead it follows the finding's value or key through the messages, and
// reports what it sees. It blames the network or a service only for faults that eddy injected.

#include "tests/eddy/data_flow.hpp"
#include "tests/eddy/trace.hpp"

namespace eddy {
namespace {

constexpr std::size_t max_lines = 25;
constexpr std::size_t max_ops = 7;
constexpr std::size_t max_faults = 3;

/// Returns a phrase such as "n0's 'gossip' to n1".
std::string name_of(const MessageRecord& sent) {
  const std::string noun = sent.type.empty() ? "message" : "'" + sent.type + "'";
  return text(sent.src, "'s ", is_service(sent.src) ? "reply" : noun, " to ", sent.dest);
}

/// Returns the messages that arrived after a later message on the same link.
std::set<const MessageRecord*> overtaken_among(const Messages& messages) {
  std::set<const MessageRecord*> overtaken;
  std::map<std::pair<std::string, std::string>, Time> first_arrivals;  // by link
  for (auto sent = messages.rbegin(); sent != messages.rend(); ++sent) {
    Time& first = first_arrivals.try_emplace({(*sent)->src, (*sent)->dest}, never).first->second;
    if (first < (*sent)->arrived_at && (*sent)->arrived_at != never) overtaken.insert(*sent);
    first = std::min(first, (*sent)->arrived_at);
  }
  return overtaken;
}

/// Returns what eddy has done to the message, as in "was stale", or "" if it has done nothing.
std::string fault_of(const MessageRecord& sent, bool was_overtaken) {
  if (sent.is_lost()) return "was lost " + cause_of_loss(sent);
  if (sent.reply_source == ReplySource::stale_state) return "was stale";
  if (sent.reply_source == ReplySource::injected_error) return "was an injected error";
  if (sent.status == DeliveryStatus::duplicated) return "arrived twice";
  return was_overtaken ? "was overtaken by a later message" : "";
}

class Investigation {
 public:
  Investigation(const Finding& finding, const Run& run)
      : finding_(finding), run_(run), details_(finding.details) {
    for (const std::size_t id : finding.ops) show(run.history[id]);
    if (ops_.empty()) return;
    const Op& first = run.history[finding.ops.front()];
    const Op& last = run.history[finding.ops.back()];
    const std::string& workload = run.options.workload;
    if (workload == "broadcast" && !finding.subject.is_null())
      follow_value(first, last);
    else if (finding.kind == FindingKind::wrong_sum || finding.kind == FindingKind::impossible_read)
      follow_sum(last);
    else if (finding.kind == FindingKind::disagreement)
      follow_writes();
    else
      follow_operations();
    if (first.has_timed_out) follow_timeout(first);
  }

  Evidence conclude() {
    Trace trace;
    trace.ops = ops_;
    if (run_.options.workload != "broadcast") trace.key = finding_.subject;
    if (const Fault* const kill = blame_last_kill()) trace.faults.push_back(kill);
    const std::size_t room = max_lines - 2 * ops_.size() - max_faults - 1;
    for (const MessageRecord* sent : messages_)
      if (trace.messages.size() < room && !contains(trace.messages, sent))
        trace.messages.push_back(sent);
    trace.omitted_messages =
        std::set(messages_.begin(), messages_.end()).size() - trace.messages.size();
    trace.add_faults(run_);
    trace.faults.resize(std::min(trace.faults.size(), max_faults));
    std::ranges::sort(trace.messages);
    const std::string clauses = clauses_.empty() ? "" : "; " + join(clauses_, ", and ");
    return {finding_.problem + clauses + '.', details_, trace};
  }

 private:
  void show(const Op& op) {
    if (ops_.size() < max_ops && !contains(ops_, &op)) ops_.push_back(&op);
  }

  void show(const Messages& messages) {
    messages_.insert(messages_.end(), messages.begin(), messages.end());
  }

  template <class Predicate>
  Messages messages_where(Predicate predicate) const {
    Messages messages;
    for (const MessageRecord& sent : run_.messages)
      if (predicate(sent)) messages.push_back(&sent);
    return messages;
  }

  /// Whether the time is between the start of the first operation and the end of the last.
  bool is_during_ops(Time time) const {
    return std::ranges::any_of(ops_, [&](const Op* op) { return op->invoked_at <= time; }) &&
           std::ranges::any_of(ops_, [&](const Op* op) { return op->completed_at >= time; });
  }

  Messages with_replies(const Messages& messages) const {
    std::set<const MessageRecord*> all(messages.begin(), messages.end());
    for (const auto& [request, reply] : exchanges_)
      if (all.contains(request)) all.insert(reply);
    return {all.begin(), all.end()};
  }

  /// Returns the messages between the operation's node and the services while it was in progress.
  Messages service_calls_of(const Op& op) const {
    return with_replies(messages_where([&](const MessageRecord& sent) {
      return sent.src == op.node && is_service(sent.dest) && op.spans(sent.sent_at);
    }));
  }

  /// Names and shows the first loss, or else the first other fault. Returns false if there is none.
  bool blame(const Messages& suspects, bool ignores_order = false) {
    const auto overtaken = overtaken_among(ignores_order ? Messages() : suspects);
    Strings faults;
    for (const MessageRecord* sent : suspects)
      faults.push_back(fault_of(*sent, overtaken.contains(sent)));
    const auto severity = [](auto& f) { return std::pair(has_any(f, {"lost"}), !f.empty()); };
    const auto first = std::ranges::max_element(faults, {}, severity);
    if (first == faults.end() || first->empty()) return false;
    messages_.insert(messages_.begin(), suspects.begin()[first - faults.begin()]);
    const auto others = std::ranges::count(faults, *first) - 1;
    clauses_.push_back(name_of(*messages_[0]) + ' ' + *first +
                       (others > 0 ? text(" (likewise for ", others, " more)") : ""));
    return true;
  }

  const Fault* blame_last_kill() {
    for (auto fault = run_.faults.rbegin(); fault != run_.faults.rend(); ++fault) {
      if (fault->kind == FaultKind::pause) continue;
      const auto victim = std::ranges::find_first_of(fault->victims, ops_, {}, {}, &Op::node);
      if (victim == fault->victims.end() || !is_during_ops(fault->began_at)) continue;
      clauses_.push_back(*victim + " was killed at " + format_time(fault->began_at));
      return &*fault;
    }
    return nullptr;
  }

  /// Follows a value from its broadcast towards a read that has missed it.
  void follow_value(const Op& broadcast, const Op& read) {
    const Json& value = finding_.subject;
    Spread spread(broadcast, run_, [&](const auto& sent) { return mentions_value(sent, value); });
    const Messages& path = spread.paths[read.node];
    show(path);
    if (finding_.kind == FindingKind::over_limit) return describe_path(broadcast, read, path);

    Messages& lost = spread.undelivered;
    if (!path.empty()) {
      const bool is_late = path.back()->arrived_at > read.completed_at;
      clauses_.push_back((is_late ? "it arrived only later, in " : "it had arrived in ") +
                         name_of(*path.back()));
    } else if (read.node != broadcast.node) {
      if (std::ranges::count(lost, read.node, &MessageRecord::dest) > 0)
        std::erase_if(lost, [&](auto* sent) { return sent->dest != read.node; });
      else
        clauses_.push_back(text("no message to ", read.node, " ever contained the value"));
      if (!blame(lost)) show_missed_chance(spread, read.node);
      show(lost);
      for (const auto& [server, other_path] : spread.paths) show(other_path);
    }
    blame(service_calls_of(read), /*ignores_order=*/true);
    describe_final_reads(
        [&](const Op& op) { return contains(op.result, value) ? "present" : "missing"; });
  }

  void describe_path(const Op& broadcast, const Op& read, const Messages& path) {
    details_.push_back(text("The slowest value, ", finding_.subject,
                            ", was still missing from the read ", read.name_and_node(), '.'));
    if (path.empty()) return;
    Time in_network{0};
    for (const MessageRecord* sent : path) in_network += sent->arrived_at - sent->sent_at;
    const Time handled_at = std::min(broadcast.completed_at, path[0]->sent_at);
    const Time in_nodes = path.back()->arrived_at - handled_at - in_network;
    details_.push_back(text("It took ", count_of(path.size(), "hop"), " to get there, with ",
                            in_network / 1ms, " ms in the network and ", in_nodes / 1ms,
                            " ms waiting in nodes."));
  }

  /// Shows a message that could have carried the value further, preferably to the reader, and the
  /// previous message on the same link.
  void show_missed_chance(const Spread& spread, const std::string& reader) {
    const Messages chances = messages_where([&](const MessageRecord& sent) {
      return spread.knows(sent.src, sent.sent_at) && !spread.knows(sent.dest, never) &&
             !sent.is_reply();
    });
    if (chances.empty()) return;
    const auto* chance =
        std::ranges::min(chances, {}, [&](auto* sent) { return sent->dest != reader; });
    const Messages earlier = messages_where([&](const MessageRecord& sent) {
      return &sent < chance && sent.src == chance->src && sent.dest == chance->dest &&
             !sent.is_reply();
    });
    show(with_replies({chance, earlier.empty() ? chance : earlier.back()}));
  }

  /// Groups the nodes by what their final reads say, as in "Final reads: 7 on n0 n2; 5 on n1."
  /// Returns the number of groups.
  std::size_t describe_final_reads(const std::function<std::string(const Op&)>& describe) {
    std::map<std::string, std::set<std::pair<std::size_t, std::string>>> nodes_by_result;
    for (const Op& op : run_.history)
      if (op.is_final && op.ok()) nodes_by_result[describe(op)].emplace(op.node.size(), op.node);
    Strings groups;
    for (const auto& [result, nodes] : nodes_by_result) {
      groups.push_back(result + " on");
      for (const auto& [size, node] : nodes) groups.back() += ' ' + node;
    }
    if (!groups.empty()) details_.push_back("Final reads: " + join(groups, "; ") + '.');
    return groups.size();
  }

  /// A sum does not say which add is missing, so this looks for signs of the usual causes.
  void follow_sum(const Op& read) {
    blame(service_calls_of(read), /*ignores_order=*/true);
    bool nodes_disagree = false;
    if (finding_.kind == FindingKind::wrong_sum) {
      nodes_disagree = describe_final_reads([](const Op& op) { return to_text(op.result); }) > 1;
      if (!show_lost_update()) show_ignored_error();
      for (const Op& op : run_.history)
        if (op.is_final && ops_.size() + 2 < max_ops) show(op);
    }
    show(service_calls_of(read));

    // A node that gossips totals depends only on the last message from each peer.
    const Messages received = messages_where([&](const MessageRecord& sent) {
      return sent.dest == read.node && !is_service(sent.src) && sent.fields != "{}" &&
             sent.sent_at < read.completed_at;
    });
    std::map<std::string, const MessageRecord*> last_by_peer;
    for (const MessageRecord* sent : received) last_by_peer[sent->src] = sent;
    Messages last;
    for (const auto& [peer, sent] : last_by_peer) last.push_back(sent);
    if (nodes_disagree && !blame(last)) blame(received);
    show(last);
  }

  /// Shows a lost update. A node that overwrites its own write counts only if no fault was blamed.
  bool show_lost_update() {
    const auto is_own = [](const BlindWrite& w) { return w.write->src == w.overwritten->src; };
    std::vector<BlindWrite> writes = blind_writes_of(exchanges_);
    if (!clauses_.empty()) std::erase_if(writes, is_own);
    if (writes.empty()) return false;
    const BlindWrite blind = std::ranges::min(writes, {}, is_own);
    clauses_.push_back(text(blind.write->src, "'s write to ", blind.key, " overwrote ",
                            is_own(blind)
                                ? "its own concurrent write"
                                : blind.overwritten->src + "'s value without having read it"));
    show({blind.overwritten, blind.write, blind.last_reply ? blind.last_reply : blind.write});
    return true;
  }

  /// Shows the first add that was acknowledged although every cas during it had failed.
  void show_ignored_error() {
    std::map<std::string, std::map<Time, Exchange>> swaps;  // by node, then by when they ended
    for (const auto& [request, reply] : exchanges_)
      if (request->type == "cas") swaps[request->src][reply->arrived_at] = {request, reply};
    for (const Op& op : run_.history) {
      const auto begin = swaps[op.node].lower_bound(op.invoked_at);
      const auto end = swaps[op.node].upper_bound(op.completed_at);
      const auto has_failed = [&](const auto& swap) {
        return swap.second.reply->type == "error" && op.spans(swap.second.request->sent_at);
      };
      if (!op.ok("add") || op.argument == 0 || begin == end || !std::all_of(begin, end, has_failed))
        continue;
      clauses_.push_back(op.name_and_node() + " was acknowledged although its cas had failed");
      show(op);
      return show(service_calls_of(op));
    }
  }

  /// Shows each node's last write to a key on which the nodes disagree, and how it travelled.
  void follow_writes() {
    const Json& key = finding_.subject;
    const auto value_in = [&](const Op& op, const char* function) {
      Json value;
      for (const Json& micro_op : op.ok() ? op.result : op.argument)
        if (micro_op[0] == function && micro_op[1] == key) value = micro_op[2];
      return value;
    };
    const Ops reads = ops_;
    std::map<std::string, const Op*> last_writes;  // by node
    for (const Op& op : run_.history) {
      if (op.outcome == Outcome::fail || value_in(op, "w").is_null()) continue;
      last_writes[op.node] = &op;
      for (const Op* read : reads)
        if (value_in(*read, "r") == value_in(op, "w")) show(op);
    }
    for (const Op* read : reads)
      if (last_writes.contains(read->node)) show(*last_writes[read->node]);

    Messages copies;
    for (const Op* write : Ops(ops_.begin() + std::ssize(reads), ops_.end())) {
      Spread spread(*write, run_, [&, value = value_in(*write, "w")](const auto& sent) {
        return mentions_key(sent, key) && mentions_value(sent, value);
      });
      for (const Op* read : reads) {
        Messages& path = spread.paths[read->node];
        for (const MessageRecord* sent : spread.undelivered)
          if (sent->dest == read->node) path.push_back(sent);
        if (path.empty() && read->node != write->node)
          details_.push_back(
              text("No message to ", read->node, " contained the write of ", write->name(), '.'));
        copies.insert(copies.end(), path.begin(), path.end());
      }
    }
    std::ranges::sort(copies);
    blame(copies);
    show(copies);
  }

  /// Whether the message could have affected an operation, or carried data from one to another.
  bool could_matter(const MessageRecord& sent) const {
    const bool is_one_node = std::ranges::count(ops_, ops_[0]->node, &Op::node) == std::ssize(ops_);
    const bool is_call = is_one_node || is_service(sent.dest);
    bool follows_an_op = false;
    for (const Op* op : ops_) {
      if (is_call && op->spans(sent.sent_at) && (sent.src == op->node || sent.dest == op->node))
        return true;
      follows_an_op |= sent.src == op->node && sent.sent_at >= op->invoked_at;
    }
    return follows_an_op && is_during_ops(sent.sent_at) && run_.options.workload != "unique-ids" &&
           std::ranges::count(ops_, sent.dest, &Op::node) > 0;
  }

  void follow_operations() {
    const Json& key = finding_.subject;
    const Messages messages = with_replies(messages_where([&](const MessageRecord& sent) {
      return could_matter(sent) && (key.is_null() || (!sent.is_reply() && mentions_key(sent, key)));
    }));
    // A single operation waits only for requests and replies, and not for one-way gossip.
    Messages suspects = messages;
    if (ops_.size() == 1)
      std::erase_if(suspects, [](auto* sent) { return !sent->is_request() && !sent->is_reply(); });
    blame(suspects);
    show(messages);
  }

  /// Says what the node was waiting for, and whether it never replied again, as in a deadlock.
  void follow_timeout(const Op& op) {
    for (const Fault& fault : run_.faults)
      if (fault.kind == FaultKind::pause && contains(fault.victims, op.node) &&
          fault.overlaps(op.invoked_at, op.completed_at))
        clauses_.push_back(op.node + " was paused at " + format_time(fault.began_at));
    std::set<const MessageRecord*> answered;
    for (const Exchange& exchange : exchanges_) answered.insert(exchange.request);
    const Messages unanswered = messages_where([&](const MessageRecord& sent) {
      return sent.src == op.node && sent.is_request() && !answered.contains(&sent) &&
             op.spans(sent.sent_at) && op.spans(sent.arrived_at);
    });
    if (!unanswered.empty()) {
      details_.push_back(name_of(*unanswered[0]) + " arrived, but got no reply with its msg_id.");
      messages_.insert(messages_.begin(), unanswered[0]);
    }

    const Op* last_answered = nullptr;
    for (const Op& other : run_.history)
      if (other.node == op.node && other.completed_at != never && other.f != "crash" &&
          !other.has_timed_out)
        last_answered = &other;
    if (!last_answered) {
      const bool is_silent = std::ranges::count(run_.messages, op.node, &MessageRecord::src) == 0;
      details_.push_back(op.node + " answered no operation in time.");
      if (is_silent) details_.back() += " "s + silence_hint;
    } else if (last_answered->id < op.id) {
      details_.push_back(
          text(op.node, " answered no operation after ", last_answered->name(), '.'));
      const Op* stuck = std::ranges::find(last_answered + 1, &op, op.node, &Op::node);
      show(*last_answered);
      show(*stuck);
      if (clauses_.empty()) blame(service_calls_of(*stuck), /*ignores_order=*/true);
      show(service_calls_of(*last_answered));
    }
  }

  const Finding& finding_;
  const Run& run_;
  const std::vector<Exchange> exchanges_ = exchanges_of(run_);
  Ops ops_;
  Messages messages_;
  Strings clauses_;  ///< these continue the finding's sentence
  Strings details_;
};

}  // namespace

Evidence evidence_for(const Finding& finding, const Run& run) {
  return Investigation(finding, run).conclude();
}

}  // namespace eddy

#include "tests/eddy/trace.hpp"

namespace eddy {
namespace {

using Messages = std::vector<const MessageRecord*>;

constexpr std::size_t max_lines = 25;
constexpr std::size_t max_ops = 7;
constexpr std::size_t max_faults = 3;

std::vector<const Op*> ops_of(const Finding& finding, const Run& run) {
  std::vector<const Op*> ops;
  for (const std::size_t id : finding.ops)
    if (ops.size() < max_ops && std::ranges::count(ops, &run.history[id]) == 0)
      ops.push_back(&run.history[id]);
  return ops;
}

bool are_on_one_node(const std::vector<const Op*>& ops) {
  return std::ranges::all_of(ops, [&](const Op* op) { return op->node == ops.front()->node; });
}

bool is_node(const std::string& id) {
  return id.starts_with('n');
}

/// As trace.hpp defines it.
bool matters(const MessageRecord& sent, const std::vector<const Op*>& ops) {
  bool follows_an_op = false;
  bool precedes_an_op = false;
  for (const Op* op : ops) {
    const bool has_begun = sent.sent_at >= op->invoked_at;
    const bool has_ended = sent.sent_at > op->completed_at;
    if (has_begun && !has_ended && (sent.src == op->node || sent.dest == op->node) &&
        (!is_node(sent.src) || !is_node(sent.dest) || are_on_one_node(ops)))
      return true;
    follows_an_op |= sent.src == op->node && has_begun;
    precedes_an_op |= sent.dest == op->node && !has_ended;
  }
  return follows_an_op && precedes_an_op;
}

/// Whether the time is between the start of the first operation and the end of the last.
bool is_during(Time time, const std::vector<const Op*>& ops) {
  return std::ranges::any_of(ops, [&](const Op* op) { return op->invoked_at <= time; }) &&
         std::ranges::any_of(ops, [&](const Op* op) { return op->completed_at >= time; });
}

/// Whether the message goes between the operations' nodes during that time, in either direction.
bool is_between(const MessageRecord& sent, const std::vector<const Op*>& ops) {
  return is_during(sent.sent_at, ops) && std::ranges::count(ops, sent.src, &Op::node) > 0 &&
         std::ranges::count(ops, sent.dest, &Op::node) > 0;
}

/// The messages that matter, and those that go the other way.
Messages candidates_of(const std::vector<const Op*>& ops, const Run& run) {
  Messages messages;
  for (const MessageRecord& sent : run.messages)
    if (matters(sent, ops) || is_between(sent, ops)) messages.push_back(&sent);
  return messages;
}

/// Those that arrived after a later message on the same link.
std::set<const MessageRecord*> overtaken_among(const Messages& messages) {
  std::set<const MessageRecord*> overtaken;
  std::map<std::pair<std::string, std::string>, Time> first_arrivals;  // of the later ones, by link
  for (auto sent = messages.rbegin(); sent != messages.rend(); ++sent) {
    Time& first = first_arrivals.try_emplace({(*sent)->src, (*sent)->dest}, never).first->second;
    if (first < (*sent)->arrived_at) overtaken.insert(*sent);
    first = std::min(first, (*sent)->arrived_at);
  }
  return overtaken;
}

/// Empty if the message was not lost.
std::string cause_of_loss(const MessageRecord& sent) {
  if (sent.status == DeliveryStatus::partitioned) return "in a partition";
  if (sent.status == DeliveryStatus::dropped) return "by the network";
  if (sent.status == DeliveryStatus::receiver_dead) return "while " + sent.dest + " was dead";
  return "";
}

/// Something that has happened to some of the messages that matter, all of one type.
struct MessageFault {
  std::string predicate;  ///< as in "was lost"
  Messages messages;
};

/// Returns a MessageFault::predicate, or "" if nothing has happened to the message.
std::string message_fault_of(const MessageRecord& sent, bool was_overtaken,
                             const std::vector<const Op*>& ops) {
  if (sent.is_lost()) return "was lost " + cause_of_loss(sent);
  if (sent.reply_source == ReplySource::stale_state) return "was stale";
  if (sent.reply_source == ReplySource::injected_error) return "was an injected error";
  if (was_overtaken) return "was overtaken by a later message";
  for (const Op* op : ops)
    if (op->node == sent.dest && sent.sent_at <= op->completed_at &&
        op->completed_at < sent.arrived_at)
      return "was still in flight when " + op->name() + " ended";
  if (sent.status == DeliveryStatus::duplicated) return "arrived twice";
  return "";
}

/// Returns the first two kinds of fault.
std::vector<MessageFault> message_faults_among(const Messages& messages,
                                               const std::vector<const Op*>& ops) {
  const std::set<const MessageRecord*> overtaken = overtaken_among(messages);
  std::vector<MessageFault> message_faults;
  for (const MessageRecord* sent : messages) {
    const std::string predicate = message_fault_of(*sent, overtaken.contains(sent), ops);
    const auto known = std::ranges::find_if(message_faults, [&](const MessageFault& message_fault) {
      return message_fault.predicate == predicate &&
             message_fault.messages.front()->type == sent->type;
    });
    if (known != message_faults.end())
      known->messages.push_back(sent);
    else if (!predicate.empty() && message_faults.size() < 2)
      message_faults.push_back({predicate, {sent}});
  }
  return message_faults;
}

/// The faults of the messages that matter, or if they had none, of the other candidates.
std::vector<MessageFault> message_faults_of(const Messages& candidates,
                                            const std::vector<const Op*>& ops) {
  Messages messages = candidates;
  std::erase_if(messages, [&](const MessageRecord* sent) { return !matters(*sent, ops); });
  std::vector<MessageFault> message_faults = message_faults_among(messages, ops);
  return message_faults.empty() ? message_faults_among(candidates, ops) : message_faults;
}

std::string describe(const MessageFault& message_fault) {
  const MessageRecord& first = *message_fault.messages.front();
  const std::string noun = is_node(first.src) ? "'" + first.type + "'" : "reply";
  std::string clause =
      text(first.src, "'s ", noun, " to ", first.dest, ' ', message_fault.predicate);
  if (message_fault.messages.size() > 1)
    clause += text(" (like ", message_fault.messages.size() - 1, " more)");
  return clause;
}

/// An operation's node that the fault killed between the first operation and the last, or "".
std::string victim_of(const Fault& fault, const std::vector<const Op*>& ops) {
  for (const Op* op : ops)
    if (is_during(fault.began_at, ops) && std::ranges::count(fault.killed, op->node) > 0)
      return op->node;
  return "";
}

/// Null if no fault has a victim among the operations' nodes.
const Fault* last_kill(const std::vector<const Op*>& ops, const Run& run) {
  const Fault* last = nullptr;
  for (const Fault& fault : run.faults)
    if (!victim_of(fault, ops).empty()) last = &fault;
  return last;
}

/// Adds the last kill, and the faults that were in force during an operation or a message.
void add_faults(Trace& trace, const Run& run) {
  if (const Fault* const kill = last_kill(trace.ops, run)) trace.faults.push_back(kill);
  for (const Fault& fault : run.faults) {
    const auto meets_op = [&](const Op* op) {
      return fault.overlaps(op->invoked_at, op->completed_at);
    };
    const auto meets_message = [&](const MessageRecord* sent) {
      return fault.overlaps(sent->sent_at, sent->sent_at);
    };
    if (std::ranges::count(trace.faults, &fault) > 0) continue;
    if (std::ranges::any_of(trace.ops, meets_op) ||
        std::ranges::any_of(trace.messages, meets_message))
      trace.faults.push_back(&fault);
  }
}

Trace::Line line_of(const MessageRecord& sent, std::size_t max_value_size) {
  Trace::Line line = {sent.sent_at, "", &sent};
  line.text = text("    ", sent.src, " -> ", sent.dest, ' ', abbreviate(sent.body, max_value_size));
  if (sent.reply_source == ReplySource::stale_state) line.text += ", STALE";
  if (sent.status == DeliveryStatus::duplicated) line.text += ", DUPLICATED";
  if (sent.is_lost())
    line.text += ", LOST " + cause_of_loss(sent);
  else
    line.arrival = sent.arrived_at == never ? ", never arrives"
                                            : ", arrives at " + format_time(sent.arrived_at);
  return line;
}

}  // namespace

std::string format_time(Time time) {
  return fixed(to_seconds(time), 6) + " s";
}

std::vector<Trace::Line> Trace::lines(std::size_t max_value_size) const {
  const auto value = [&](const Json& json) {
    return json.is_null() ? "" : ' ' + abbreviate(eddy::to_text(json), max_value_size);
  };
  std::vector<Line> lines;
  for (const Fault* fault : faults) {
    const std::string end =
        fault->ended_at == never ? "" : ", until " + format_time(fault->ended_at);
    lines.push_back({fault->began_at, fault->description + end, fault});
  }
  for (const Op* op : ops)
    lines.push_back({op->invoked_at, op->name_and_node() + ": " + op->f + value(op->argument), op});
  for (const MessageRecord* sent : messages) lines.push_back(line_of(*sent, max_value_size));
  for (const Op* op : ops) {
    if (op->completed_at == never) continue;
    std::string end = "ok" + value(op->result);
    if (!op->ok()) end = (op->outcome == Outcome::fail ? "failed, " : "unknown, ") + op->error();
    lines.push_back({op->completed_at, op->name_and_node() + ": " + end, op});
  }
  std::ranges::stable_sort(lines, {}, &Line::time);
  return lines;
}

std::string Trace::to_text(std::size_t max_value_size) const {
  std::ostringstream out;
  for (const Line& line : lines(max_value_size))
    out << std::setw(14) << format_time(line.time) << "  " << line.text << line.arrival << '\n';
  if (omitted_messages > 0)
    out << std::string(16, ' ') << "and " << count_of(omitted_messages, "more message") << '\n';
  return out.str();
}

Trace trace_of(const Finding& finding, const Run& run) {
  Trace trace;
  trace.ops = ops_of(finding, run);
  const Messages candidates = candidates_of(trace.ops, run);

  // Those that the sentence names come first, and then the earliest.
  for (const MessageFault& message_fault : message_faults_of(candidates, trace.ops))
    trace.messages.push_back(message_fault.messages.front());
  const std::size_t max_messages = max_lines - 2 * trace.ops.size() - max_faults - 1;
  for (const MessageRecord* sent : candidates)
    if (trace.messages.size() < max_messages && std::ranges::count(trace.messages, sent) == 0)
      trace.messages.push_back(sent);
  std::ranges::sort(trace.messages);
  trace.omitted_messages = candidates.size() - trace.messages.size();

  add_faults(trace, run);
  trace.faults.resize(std::min(trace.faults.size(), max_faults));
  return trace;
}

std::string summary_of(const Finding& finding, const Run& run) {
  const std::vector<const Op*> ops = ops_of(finding, run);
  const Messages messages = candidates_of(ops, run);
  Strings clauses;
  for (const MessageFault& message_fault : message_faults_of(messages, ops))
    clauses.push_back(describe(message_fault));
  if (messages.empty() && !are_on_one_node(ops))
    clauses.push_back("their nodes sent each other nothing in between");
  else if (!messages.empty() && clauses.empty())
    clauses.push_back("no message in between was lost or overtaken");
  if (const Fault* const kill = last_kill(ops, run))
    clauses.push_back(victim_of(*kill, ops) + " was killed at " + format_time(kill->began_at));
  return finding.problem + (clauses.empty() ? "" : "; " + join(clauses, ", and ")) + '.';
}

Trace sample_of(const Run& run) {
  constexpr std::size_t op_count = 5;
  constexpr std::size_t message_count = 25;
  const auto load = static_cast<std::size_t>(std::ranges::count(run.history, false, &Op::is_final));
  const Time begin = load == 0 ? 0s : run.history[load / 2].invoked_at;
  Trace trace;
  for (const Op& op : run.history)
    if (op.invoked_at >= begin && trace.ops.size() < op_count) trace.ops.push_back(&op);
  for (const MessageRecord& sent : run.messages)
    if (sent.sent_at >= begin && trace.messages.size() < message_count)
      trace.messages.push_back(&sent);
  add_faults(trace, run);
  return trace;
}

Trace whole_trace(const Run& run) {
  Trace trace;
  for (const Op& op : run.history) trace.ops.push_back(&op);
  for (const MessageRecord& sent : run.messages) trace.messages.push_back(&sent);
  for (const Fault& fault : run.faults) trace.faults.push_back(&fault);
  return trace;
}

}  // namespace eddy

#include "tests/eddy/trace.hpp"

namespace eddy {
namespace {

/// Removes the other keys from the argument or the result of a poll, an assign or a final read.
Json only_key(const Json& key, const Op& op, const Json& json) {
  if (key.is_null() || op.f == "send" || (op.f == "txn" && !op.is_final)) return json;
  if (json.is_object())
    return json.contains(key) ? Json{{key, json.at(key.get<std::string>())}} : Json::object();
  Json items = Json::array();
  for (const Json& item : json)
    if ((item.is_array() ? item[1] : item) == key) items.push_back(item);
  return items;
}

Trace::Line line_of(const MessageRecord& sent, bool is_verbatim) {
  Trace::Line line = {sent.sent_at, text("    ", sent.src, " -> ", sent.dest), &sent};
  if (!is_verbatim && !sent.type.empty()) line.text += ' ' + sent.type;
  if (is_verbatim || sent.fields != "{}")
    line.text += ' ' + (is_verbatim ? sent.body() : abbreviate(sent.fields));
  if (sent.reply_source == ReplySource::stale_state) line.text += ", STALE";
  if (sent.status == DeliveryStatus::duplicated) line.text += ", DUPLICATED";
  if (sent.is_lost())
    line.text += ", LOST " + cause_of_loss(sent);
  else if (sent.arrived_at != never)
    line.arrival = ", arrives at " + format_time(sent.arrived_at);
  return line;
}

}  // namespace

std::string cause_of_loss(const MessageRecord& sent) {
  if (sent.status == DeliveryStatus::partitioned) return "in a partition";
  if (sent.status == DeliveryStatus::dropped) return "by the network";
  if (sent.status == DeliveryStatus::receiver_dead) return "while " + sent.dest + " was dead";
  return "";
}

std::string format_time(Time time) {
  return fixed(to_seconds(time), 6) + " s";
}

void Trace::add_faults(const Run& run) {
  const auto add_those_during = [&](Time begin, Time end) {
    for (const Fault& fault : run.faults)
      if (fault.overlaps(begin, end) && !contains(faults, &fault)) faults.push_back(&fault);
  };
  for (const MessageRecord* sent : messages) add_those_during(sent->sent_at, sent->sent_at);
  for (const Op* op : ops) add_those_during(op->invoked_at, op->completed_at);
}

std::vector<Trace::Line> Trace::lines() const {
  const auto value = [&](const Op& op, const Json& json) {
    if (json.is_null()) return std::string();
    const std::string whole = eddy::to_text(only_key(key, op, json));
    return ' ' + (is_verbatim ? whole : abbreviate(whole));
  };
  std::vector<Line> lines;
  for (const Fault* fault : faults) {
    const std::string end =
        fault->ended_at == never ? "" : ", until " + format_time(fault->ended_at);
    lines.push_back({fault->began_at, fault->description + end, fault});
  }
  for (const Op* op : ops)
    lines.push_back(
        {op->invoked_at, op->name_and_node() + ": " + op->f + value(*op, op->argument), op});
  for (const MessageRecord* sent : messages) lines.push_back(line_of(*sent, is_verbatim));
  for (const Op* op : ops) {
    if (op->completed_at == never) continue;
    const char* const failure = op->outcome == Outcome::fail ? "failed, " : "unknown, ";
    const std::string end = op->ok() ? "ok" + value(*op, op->result) : failure + op->error();
    lines.push_back({op->completed_at, op->name_and_node() + ": " + end, op});
  }
  std::ranges::stable_sort(lines, {}, &Line::time);
  return lines;
}

std::string Trace::to_text() const {
  std::ostringstream out;
  for (const Line& line : lines())
    out << std::setw(14) << format_time(line.time) << "  " << line.text << line.arrival << '\n';
  if (omitted_messages > 0)
    out << std::string(16, ' ') << "and " << count_of(omitted_messages, "more message") << '\n';
  return out.str();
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
  trace.add_faults(run);
  return trace;
}

Trace whole_trace(const Run& run) {
  Trace trace;
  trace.is_verbatim = true;
  for (const Op& op : run.history) trace.ops.push_back(&op);
  for (const MessageRecord& sent : run.messages) trace.messages.push_back(&sent);
  for (const Fault& fault : run.faults) trace.faults.push_back(&fault);
  return trace;
}

}  // namespace eddy

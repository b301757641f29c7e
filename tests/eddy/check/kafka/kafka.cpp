// The kafka checker, after Jepsen's: no message may be lost, duplicated, skipped or reordered.

#include <set>
#include <utility>

#include "tests/eddy/check/checker.hpp"
#include "tests/eddy/check/kafka/kafka_history.hpp"
#include "tests/eddy/check/txn/cycles.hpp"

namespace eddy {
namespace {

// Errors that Maelstrom reports. ------------------------------------------------------------------

/// Returns empty text linked to the operations that first saw the message at each offset.
Sentence sightings_of(const KafkaMessage& message) {
  Sentence sightings;
  for (const auto& [offset, op] : message.offsets) sightings += mention(*op->completion, "");
  return sightings;
}

/// duplicate: a message has several offsets.
void find_duplicates(const KafkaLog& log, CheckResult& result) {
  for (const KafkaMessage& message : log.messages) {
    const std::size_t count = message.offsets.size();
    if (count < 2) continue;
    result.add("duplicate", Sentence("{} has {} offsets, from {} to {}.", message.name(), count,
                                     message.offsets.begin()->first, message.last_offset()) +
                                sightings_of(message));
  }
}

/// inconsistent-offsets: an offset has several messages.
void find_inconsistent_offsets(const KafkaLog& log, CheckResult& result) {
  for (const auto& [offset, slot] : log.slots) {
    if (slot.messages.size() < 2) continue;
    Json values = Json::array();
    Sentence sightings;
    for (const KafkaMessage* message : slot.messages) {
      values.push_back(message->value);
      sightings += sightings_of(*message);
    }
    result.add("inconsistent-offsets", Sentence("{} has {} messages at offset {}: {}.", log.name(),
                                                values.size(), offset, values) +
                                           sightings);
  }
}

/// lost-write: polls never returned the message, though they returned later ones.
void find_lost_writes(const KafkaLog& log, CheckResult& result) {
  std::int64_t last_polled = -1;
  for (const KafkaMessage& message : log.messages)
    if (message.is_polled_with_offset())
      last_polled = std::max(last_polled, message.offsets.begin()->first);
  for (const KafkaMessage& message : log.messages) {
    // Maelstrom's checker does not notice that null or false was polled.
    const bool is_noticed = !message.value.is_null() && message.value != false;
    if (message.polled && is_noticed) continue;
    if (!message.sender || message.offsets.empty() || message.last_offset() > last_polled) continue;
    result.add(
        "lost-write",
        Sentence(
            "{} {} (offset {}), which {} had sent. Polls returned messages up to offset {}.",
            message.polled ? "Maelstrom does not notice that a poll returned" : "no poll returned",
            message.name(), message.last_offset(), message.sender->client(), last_polled));
  }
}

/// unseen: no poll ever returned an acknowledged message. Returns the count for each key.
Json find_unseen_messages(const KafkaHistory& history, CheckResult& result) {
  // Maelstrom quirk: if a key first appears in the last operation, the messages polled from it also
  // count as unseen.
  std::set<const KafkaLog*> logs;
  std::set<const KafkaLog*> new_logs;
  for (const KafkaOperation& op : history.operations) {
    if (!op.ok() || !op.is_access()) continue;
    new_logs.clear();
    for (const KafkaRecord& sent : op.sends) logs.insert(sent.message->log);
    for (const KafkaRecord& polled : op.polls)
      if (logs.insert(polled.message->log).second) new_logs.insert(polled.message->log);
  }

  Json counts = Json::object();
  for (const KafkaLog& log : history.logs)
    for (const KafkaMessage& message : log.messages) {
      if (message.polled ? !new_logs.contains(&log) : !message.acknowledged) continue;
      result.add(
          "unseen",
          Sentence("{} returned {}, which {} had sent.",
                   message.polled ? "only the last poll (which Maelstrom ignores)" : "no poll",
                   message.name(), message.sender ? message.sender->client() : "nobody"));
      counts[log.key] = counts.value(log.key, 0) + 1;
    }
  return counts;
}

/// G1a: a poll returned a message whose send had failed. precommitted-read: a transaction polled a
/// message that it sent itself.
void find_dirty_reads(const KafkaOperation& op, CheckResult& result) {
  const KafkaMessage* own = nullptr;  // only the first is reported
  for (const auto& [message, offset] : op.polls) {
    if (op.ok() && message->send_failed)
      result.add("G1a", Sentence("{} polled {}, whose send by {} had failed.", op.client(),
                                 message->name(), message->sender->client()));
    if (!own && message->sender == &op) own = message;
  }
  if (own)
    result.add("precommitted-read",
               Sentence("{} polled its own {} before it was committed.", op.client(), own->name()));
}

/// The message of each log that a process polled (or sent) last, and the operation that did.
using LastMessages =
    std::map<const KafkaLog*, std::pair<const KafkaOperation*, const KafkaMessage*>>;

/// Reports the next message if it does not follow the last one. `what` is "poll" or "send".
void check_next(const std::string& what, const KafkaOperation& op, const KafkaMessage& message,
                LastMessages& last_messages, CheckResult& result) {
  const KafkaLog& log = *message.log;
  const auto [last_op, last] = std::exchange(last_messages[&log], {&op, &message});
  if (!last || last->offsets.empty() || message.offsets.empty()) return;
  const auto from = log.slots.find(last->last_offset());
  const auto to = log.slots.find(message.last_offset());
  const std::ptrdiff_t delta = to->second.position - from->second.position;
  std::string kind = delta > 1 ? what + "-skip" : "nonmonotonic-" + what;
  if (last_op == &op) kind = "int-" + kind;
  if (delta == 1 || kind == "send-skip") return;

  Sentence sentence("{} {} {} (offset {}) right after {} (offset {})", op.client(),
                    what == "poll" ? "polled" : "sent", message.name(), to->first, last->value,
                    from->first);
  if (delta > 1) {
    Json skipped = Json::array();
    for (auto slot = std::next(from); slot != to; ++slot)
      skipped.push_back(slot->second.messages.front()->value);
    sentence.value = skipped.front();
    sentence += Sentence(" and skipped {}.", skipped);
    if (const KafkaOperation* const sender = std::next(from)->second.messages.front()->sender)
      sentence += mention(*sender->completion, "");
  } else {
    sentence += ", but offsets must increase.";
  }
  if (last_op != &op) sentence += mention(*last_op->completion, "");
  // Other sends may come between those of a transaction.
  result.add(kind, sentence, Symptom::other,
             kind == "int-send-skip" ? Verdict::valid : Verdict::invalid);
}

/// poll-skip, nonmonotonic-poll, nonmonotonic-send: the messages that a process polls from a log
/// must follow each other, and those that it sends must have increasing offsets. Within one
/// operation the errors are int-poll-skip, int-nonmonotonic-poll, int-send-skip and
/// int-nonmonotonic-send.
void find_order_errors(const KafkaHistory& history, CheckResult& result) {
  struct Process {
    LastMessages polled;
    LastMessages sent;
  };
  std::map<std::int64_t, Process> processes;
  for (const KafkaOperation& op : history.operations) {
    Process& process = processes[op.completion->process];
    const Process before = op.failed() ? process : Process();
    if (op.is_assign()) {
      const auto is_dropped = [&op](const auto& last) {
        return !contains(op.assigned, last.first);
      };
      std::erase_if(process.polled, is_dropped);
      std::erase_if(process.sent, is_dropped);
    }
    for (const KafkaLog* log : op.empty_polls) process.polled.erase(log);
    for (const KafkaRecord& polled : op.polls)
      check_next("poll", op, *polled.message, process.polled, result);
    for (const KafkaRecord& sent : op.sends)
      check_next("send", op, *sent.message, process.sent, result);
    if (op.failed()) process = before;
  }
}

Sentence unsent_message(const KafkaOperation& op, const KafkaRecord& polled) {
  const auto& [message, offset] = polled;
  const Json record = Json::array({offset ? Json(*offset) : Json(), message->value});
  return Sentence(
      "{} polled {} from {}, but nobody is known to have sent message {}. Polls return lists of "
      "[offset, message].",
      op.client(), record, message->log->name(), mention_value(message->value));
}

/// Reports why Maelstrom's checker would throw, if it would.
void report_if_uncheckable(const KafkaHistory& history, const CheckOptions& options,
                           CheckResult& result) {
  for (const KafkaLog& log : history.logs)
    if (!log.slots.empty() && log.slots.rbegin()->first > 100'000'000)
      return result.set_unknown(
          "far-offsets",
          Sentence("{} has offset {}, and Maelstrom's checker gives up, because it allocates an "
                   "array of that length. Count offsets from 0, without large gaps.",
                   log.name(), log.slots.rbegin()->first));
  const auto has_acknowledged = [](const KafkaLog& log) {
    return std::ranges::any_of(log.messages, &KafkaMessage::acknowledged);
  };
  const KafkaLog* never_polled = nullptr;
  for (const KafkaOperation& op : history.operations)
    for (const KafkaLog* log : op.empty_polls)
      if (op.ok() && std::ranges::none_of(log->messages, &KafkaMessage::is_polled_with_offset) &&
          (!never_polled || (has_acknowledged(*log) && !has_acknowledged(*never_polled))))
        never_polled = log;
  if (never_polled) {
    const Sentence start("polls returned only empty lists for {}", never_polled->name());
    const Sentence habit =
        start + ", which Maelstrom cannot check. Leave keys without messages out of the reply.";
    if (has_acknowledged(*never_polled))
      result.set_unknown(
          "never-polled",
          start + ", although messages to it had been acknowledged. Maelstrom's checker gives up.");
    else if (options.allows_empty_logs)
      return result.add_harmless("empty-log", habit);
    else
      result.set_unknown("empty-log", habit, Symptom::too_little_data);
    result.metrics["error"] = "index-out-of-bounds";
    return;
  }
  for (const KafkaOperation& op : history.operations)
    for (const auto& [message, offset] : op.polls)
      if (!message->sender)
        return result.set_unknown("no-writer-of-value", unsent_message(op, {message, offset}));
}

// Errors that only --strict reports. --------------------------------------------------------------

/// never-sent: a poll returned a message that no client sent. negative-offset: it returned a
/// message with an offset below 0. Null for a list, and keys that were not requested, are only
/// noted.
void find_invalid_polls(const KafkaOperation& op, CheckResult& result) {
  if (const Json* keys = find_ptr(op.completion->extra, "unrequested"); keys && !keys->empty())
    result.add_harmless(
        "unrequested-keys",
        Sentence("{} received the keys {}, which it had not requested.", op.client(), *keys));
  for (const KafkaLog* log : op.null_polls)
    result.add_harmless("null-list", Sentence("{} polled null instead of a list for {}.",
                                              op.client(), log->name()));
  for (const auto& [message, offset] : op.polls) {
    if (!message->sender)
      result.add_strict_only("never-sent", unsent_message(op, {message, offset}));
    if (offset.value_or(0) < 0)
      result.add_strict_only("negative-offset", Sentence("{} polled {} at offset {}.", op.client(),
                                                         message->name(), *offset));
  }
}

/// late-insert: before a send began, a client had polled a message with a higher offset than the
/// send got. A consumer that continues from there never sees the new message.
void find_late_inserts(const KafkaHistory& history, CheckResult& result) {
  struct Polled {
    const KafkaOperation* op = nullptr;
    std::int64_t offset = -1;
  };
  std::map<const KafkaLog*, Polled> highest;  // among completed polls
  for (const auto& [op, is_end] : history.events) {
    if (!op->ok()) continue;
    if (is_end) {
      for (const auto& [message, offset] : op->polls) {
        Polled& polled = highest[message->log];
        if (offset.value_or(-1) > polled.offset) polled = {op, *offset};
      }
      continue;
    }
    for (const auto& [message, offset] : op->sends) {
      const Polled& polled = highest[message->log];
      if (!polled.op || offset.value_or(polled.offset) >= polled.offset) continue;
      result.add_strict_only(
          "late-insert",
          Sentence("{} sent {}, which got offset {}, although {} had polled up to offset {}.",
                   op->client(), message->name(), *offset, polled.op->client(), polled.offset));
    }
  }
}

/// The `commit_offsets` that followed a poll, for one key.
struct Commit {
  const KafkaOperation* poll;
  std::int64_t offset;

  /// Whether this commit cannot take effect after the other one. Commits on different nodes may be
  /// ordered either way.
  bool precedes(const Commit& other) const {
    return poll->ok() && poll->completion->node == other.poll->completion->node &&
           poll->completion->index < other.poll->invocation->index;
  }
};

Offsets commits_of(const KafkaOperation& op) {
  Offsets offsets;
  if (op.completion->final) return offsets;  // a final poll only reads
  for (const auto& [message, offset] : op.polls)
    update_max(offsets, message->log->key, offset.value_or(0));
  if (const Json* const attempted = find_ptr(op.completion->extra, "commits"))
    for (const auto& [key, offset] : attempted->items())
      if (is_int64(offset)) update_max(offsets, key, offset);
  return offsets;
}

/// never-committed: a node listed a higher offset than any client had committed. forgotten-commit:
/// it listed less than this client's last commit, and no other commit can have replaced that one.
/// Many nodes list 0 or -1 to mean none.
void check_listed_offset(const KafkaOperation& op, const KafkaLog& log, const Json& listed,
                         const std::vector<Commit>& commits, CheckResult& result) {
  const Commit* own = nullptr;
  std::int64_t highest = 0;
  for (const Commit& commit : commits) {
    if (commit.poll->ok() && commit.poll->completion->process == op.completion->process)
      own = &commit;
    highest = std::max(highest, commit.offset);
  }
  const auto explains = [&](const Commit& commit) {
    return listed == commit.offset && !(own && commit.precedes(*own));
  };
  if (std::ranges::any_of(commits, explains)) return;
  const Sentence gave("`list_committed_offsets` gave {} {} for {}", op.client(),
                      listed.is_null() ? "no offset" : "offset " + short_json(listed), log.name());
  if (own && listed < own->offset)  // null is less than any number
    result.add_strict_only(
        "forgotten-commit",
        Sentence("{}, although its {} had committed offset {}.", gave,
                 mention(*own->poll->completion, "`commit_offsets`"), own->offset));
  else if (listed > highest)
    result.add_strict_only("never-committed", gave + ", although nobody had committed it.");
  else if (!own && listed.is_number())
    result.add_harmless("offset-without-commit", gave + ", although nobody had committed it.");
}

void find_wrong_commits(const KafkaHistory& history, CheckResult& result) {
  std::map<std::string, std::vector<Commit>> commits;  // of the polls invoked so far, by key
  for (const auto& [op, is_end] : history.events) {
    const Json* const listed = find_ptr(op->completion->extra, "committed");
    if (!is_end) {
      for (const auto& [key, offset] : commits_of(*op)) commits[key].push_back({op, offset});
    } else if (op->ok() && listed && listed->is_object()) {
      for (const KafkaLog* log : op->assigned)
        check_listed_offset(*op, *log, listed->value(log->key, Json()), commits[log->key], result);
    }
  }
}

// Cycles of operations. ---------------------------------------------------------------------------

/// Each operation is a transaction. It precedes the operations that polled one of its messages, and
/// those that started after it had completed.
TxnGraph build_graph(const KafkaHistory& history) {
  TxnGraph graph(static_cast<int>(history.operations.size()));
  for (const KafkaOperation& op : history.operations)
    for (const auto& [message, offset] : op.polls) {
      if (!message->sender || message->sender == &op) continue;
      graph.digraph.add_edge(message->sender->number, op.number, EdgeType::wr);
      graph.has_data_edges = true;
    }
  for (const auto& [op, is_end] : history.events) {
    if (op->is_access() && !is_end) graph.begin_txn(op->number);
    if (op->is_access() && is_end && op->ok()) graph.end_txn(op->number);
  }
  return graph;
}

/// Finds dependency cycles between operations.
void find_operation_cycles(const KafkaHistory& history, CheckResult& result) {
  const TxnGraph graph = build_graph(history);
  if (!graph.has_data_edges && !graph.has_realtime_edges)
    result.add("empty-transaction-graph",
               "no operation depends on another one, so there is nothing to check.",
               Symptom::too_little_data);
  const std::vector<int> groups =
      strong_components(graph.digraph, {Phenomenon::g1c, ExtraEdges::realtime});
  std::set<int> reported;  // components that have been reported
  for (const Cycle& cycle : find_cycles(
           graph, {{Phenomenon::g1c, ExtraEdges::none}, {Phenomenon::g1c, ExtraEdges::realtime}})) {
    const int group = groups[cycle.steps[0].from];
    if (!reported.insert(group).second) continue;
    Sentence sentence = "a message was polled before it could have been sent.";
    for (const Dependency& step : cycle.steps)
      sentence += mention(*history.operations[step.from].completion, "");
    result.add(cycle_name(cycle.steps), sentence, Symptom::cycle);
    const auto size = std::count(groups.begin(), groups.begin() + graph.txn_count, group);
    result.add(cycle.cycle_class.extra_edges == ExtraEdges::none ? "PL-2-cycle-exists"
                                                                 : "strong-PL-2-cycle-exists",
               Sentence("{} operations form a dependency cycle.", size));
  }
}

CheckResult check_kafka(const History& history, const CheckOptions& options) {
  const KafkaHistory kafka = read_kafka_history(history);
  CheckResult result;
  for (const KafkaLog& log : kafka.logs) {
    find_duplicates(log, result);
    find_inconsistent_offsets(log, result);
    find_lost_writes(log, result);
  }
  for (const KafkaOperation& op : kafka.operations) {
    find_dirty_reads(op, result);
    find_invalid_polls(op, result);
  }
  const Json unseen = find_unseen_messages(kafka, result);
  find_order_errors(kafka, result);
  find_operation_cycles(kafka, result);
  find_late_inserts(kafka, result);
  find_wrong_commits(kafka, result);
  report_if_uncheckable(kafka, options, result);
  if (std::ranges::count(history, nemesis_process, &Op::process) == std::ssize(history))
    result.set_unknown("null-pointer", "the history has no client operations.");
  if (result.verdict() == Verdict::unknown) return result;

  const Strings errors = result.kinds();
  Strings bad = errors;
  std::erase(bad, "int-send-skip");
  result.metrics = {{"error-types", errors}, {"bad-error-types", bad}, {"counts", Json::object()}};
  for (const std::string& kind : errors)
    if (kind != "unseen") result.metrics["counts"][kind] = result.count(kind);
  if (!unseen.empty()) result.metrics["unseen"] = unseen;
  double lag_s = 0;  // the longest time that a poll lagged behind
  for (const auto& [poll, key, known_since_ns] : find_lags(kafka))
    lag_s = std::max(lag_s, static_cast<double>(poll->invocation->time_ns - known_since_ns) / 1e9);
  result.metrics["worst-realtime-lag"]["lag"] = lag_s;
  result.summaries["lag"] = fmt::format("at most {:.2f} s", lag_s);
  return result;
}

std::vector<Json> kafka_keys(const Op& op) {
  std::vector<Json> keys;
  for (const Json& step : op.value) {
    if (op.f == "assign") keys.push_back(step);
    if (op.f == "send") keys.push_back(step[1]);
    if (op.f == "poll" && step.size() > 1)
      for (const auto& [key, records] : step[1].items()) keys.emplace_back(key);
  }
  return keys;
}

std::vector<KeyedElement> kafka_elements(const Op& op) {
  std::vector<KeyedElement> messages;
  if (op.f == "send") messages.push_back({op.value.at(0).at(1), op.value[0].at(2).at(1)});
  if (op.f == "poll")
    for (const auto& [key, records] : op.value.at(0).at(1).items())
      for (const Json& record : records) messages.push_back({key, record.at(1), /*was_read=*/true});
  return messages;
}

/// Many nodes list 0 or -1 for a key without a commit.
std::vector<KeyedValue> committed_offsets(const Op& op) {
  std::vector<KeyedValue> offsets;
  if (const Json* const listed = find_ptr(op.extra, "committed"))
    for (const Json& key : op.value)
      offsets.push_back({key, std::max(listed->value(key_name(key), Json(0)), Json(0)), &op});
  return offsets;
}

}  // namespace

Checker kafka_checker() {
  return {.name = "kafka",
          .operation_names = {"send", "poll", "assign", "crash", "txn"},
          .client_operations = {"assign", "crash"},
          .restart_operation = "crash",
          .check = check_kafka,
          .keys_of = kafka_keys,
          .elements_of = kafka_elements,
          .values_of = committed_offsets};
}

}  // namespace eddy

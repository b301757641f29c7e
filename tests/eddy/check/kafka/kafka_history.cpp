#include "tests/eddy/check/kafka/kafka_history.hpp"

#include <stdexcept>

namespace eddy {
namespace {

class KafkaReader {
 public:
  KafkaHistory read(const History& history) {
    const std::vector<OpAndPartner> pairs = pair_ops(history);
    std::unordered_map<const Op*, const KafkaOperation*> operations;  // by completion
    for (const auto& [op, partner] : pairs)
      if (op.process != nemesis_process && op.type != OpType::invoke)
        operations[&op] = &read_op(partner, op);
    for (const auto& [op, partner] : pairs) {
      const bool is_end = op.type != OpType::invoke;
      if (const KafkaOperation* const read = operations[is_end ? &op : partner])
        result_.events.push_back({read, is_end});
    }
    return std::move(result_);
  }

 private:
  const KafkaOperation& read_op(const Op* invocation, const Op& completion) {
    const auto number = static_cast<int>(result_.operations.size());
    auto& op = result_.operations.emplace_back(KafkaOperation{number, invocation, &completion});
    const Json& value = completion.value;
    try {
      if (op.is_assign())
        for (const Json& key : value) op.assigned.push_back(&log(key_name(key)));
      if (op.is_access())
        for (const Json& step : value) read_step(step, op);
    } catch (const UncheckableHistory&) {
      throw;
    } catch (const std::exception& error) {
      throw OpError(completion,
                    fmt::format("{} (see history-format.md): {}", error.what(), short_json(value)));
    }
    for (const auto& [message, offset] : op.sends) {
      message->sender = &op;
      message->acknowledged |= op.ok();
      message->send_failed |= op.failed();
    }
    for (const auto& [message, offset] : op.polls) message->polled |= op.ok();
    return op;
  }

  /// ["send", key, message], ["send", key, [offset, message]], ["poll"] or
  /// ["poll", {key: [[offset, message], ...], ...}]
  void read_step(const Json& step, KafkaOperation& op) {
    if (step.at(0) == "send") {
      KafkaLog& log = this->log(key_name(step.at(1)));
      const Json& sent = step.at(2);
      op.sends.push_back(sent.is_array() ? record(log, sent)
                                         : KafkaRecord{&message(log, sent), {}});
      return;
    }
    if (step.at(0) != "poll") throw std::invalid_argument("a step must be a send or a poll");
    if (step.size() < 2 && op.ok())
      throw UncheckableHistory("incomplete-history",
                               "the history is incomplete: a poll by " + op.client() +
                                   " succeeded, but has no result. Maelstrom 0.2.3 writes its "
                                   "final polls to history.edn that way");
    if (step.size() < 2) return;
    for (const auto& [key, messages] : step[1].items()) {
      KafkaLog& log = this->log(key);
      if (messages.is_null()) op.null_polls.push_back(&log);
      if (messages.empty()) op.empty_polls.push_back(&log);
      for (const Json& pair : messages) op.polls.push_back(record(log, pair));
    }
  }

  /// [offset, message]; the offset may be null.
  KafkaRecord record(KafkaLog& log, const Json& pair) {
    KafkaRecord record = {&message(log, pair.at(1)), {}};
    if (pair[0].is_null()) return record;
    if (!is_int64(pair[0])) throw std::invalid_argument("an offset must be a 64-bit integer");
    record.offset = pair[0].get<std::int64_t>();
    return record;
  }

  KafkaLog& log(const std::string& key) {
    KafkaLog*& log = logs_[key];
    if (!log) log = &result_.logs.emplace_back(KafkaLog{key});
    return *log;
  }

  KafkaMessage& message(KafkaLog& log, const Json& value) {
    const std::size_t number = numbers_[&log].intern(value);
    if (number == log.messages.size()) log.messages.push_back({&log, value});
    return log.messages[number];
  }

  KafkaHistory result_;
  std::map<std::string, KafkaLog*> logs_;
  std::map<const KafkaLog*, Interner> numbers_;  ///< of its messages
};

/// Puts the messages into their logs: those that were polled, and those of sends that took effect.
/// A send with an unknown outcome counts only if its message was polled.
void build_logs(KafkaHistory& history) {
  const auto place = [](const std::vector<KafkaRecord>& records, const KafkaOperation& op) {
    for (const auto& [message, offset] : records)
      if (offset.value_or(-1) >= 0) message->offsets.emplace(*offset, &op);
  };
  const auto was_polled = [](const KafkaRecord& sent) { return sent.message->polled; };
  for (const KafkaOperation& op : history.operations) {
    place(op.polls, op);
    if (op.ok() || (!op.failed() && std::ranges::any_of(op.sends, was_polled))) place(op.sends, op);
  }
  for (KafkaLog& log : history.logs) {
    for (const KafkaMessage& message : log.messages)
      for (const auto& [offset, op] : message.offsets)
        log.slots[offset].messages.push_back(&message);
    std::ptrdiff_t position = 0;
    for (auto& [offset, slot] : log.slots) slot.position = position++;
  }
}

/// Returns the highest offset that the operation sent or polled, by key; -1 for an empty poll.
Offsets reached_offsets(const KafkaOperation& op) {
  Offsets reached;
  for (const auto* records : {&op.sends, &op.polls})
    for (const auto& [message, offset] : *records)
      update_max(reached, message->log->key, offset.value_or(-1));
  for (const KafkaLog* log : op.empty_polls) update_max(reached, log->key, -1);
  return reached;
}

}  // namespace

Sentence KafkaMessage::name() const {
  return Sentence("message {} of {}", mention_value(value), log->name());
}

Sentence mention_log(const std::string& key) {
  Sentence sentence = "key " + abbreviate(key);
  sentence.key = key;
  return sentence;
}

KafkaHistory read_kafka_history(const History& history) {
  KafkaHistory result = KafkaReader().read(history);
  build_logs(result);
  return result;
}

std::vector<KafkaLag> find_lags(const KafkaHistory& history) {
  std::vector<KafkaLag> lags;
  // When each offset became known, by key. Only new maximums are recorded.
  std::map<std::string, std::map<std::int64_t, std::int64_t>> known_since_ns;
  std::map<std::int64_t, Offsets> read_offsets;  // by process
  for (const KafkaOperation& op : history.operations) {
    if (op.failed() || op.completion->phase > Phase::final) continue;
    const Offsets reached = reached_offsets(op);
    for (const auto& [key, offset] : reached) {
      auto& since_ns = known_since_ns[key];
      if (since_ns.empty() || since_ns.rbegin()->first < offset)
        since_ns[offset] = op.completion->time_ns;
    }
    if (!op.ok() || op.completion->f == "send") continue;
    Offsets& read = read_offsets[op.completion->process];
    if (op.is_assign()) {
      Offsets assigned;
      for (const KafkaLog* log : op.assigned)
        assigned[log->key] = read.try_emplace(log->key, -1).first->second;
      read = assigned;
      continue;
    }
    for (const auto& [key, offset] : reached) update_max(read, key, offset);
    for (const auto& [key, offset] : read) {
      const auto& since_ns = known_since_ns[key];
      const auto beyond = since_ns.upper_bound(offset);
      if (beyond != since_ns.end() && beyond->second <= op.invocation->time_ns)
        lags.push_back({&op, key, beyond->second});
    }
  }
  return lags;
}

}  // namespace eddy

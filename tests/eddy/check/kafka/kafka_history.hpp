#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tests/eddy/check/findings.hpp"

// Reconstructs the logs from a history of the kafka workload.

namespace eddy {

/// Sorts keys that are decimal numbers by their value.
struct KeyOrder {
  bool operator()(const std::string& a, const std::string& b) const {
    return a.size() != b.size() ? a.size() < b.size() : a < b;
  }
};

/// Mentions a log: "key 3".
Sentence mention_log(const std::string& key);

/// An offset for each key.
using Offsets = std::map<std::string, std::int64_t, KeyOrder>;

/// Raises the key's offset to at least `offset`.
inline void update_max(Offsets& offsets, const std::string& key, std::int64_t offset) {
  std::int64_t& highest = offsets.try_emplace(key, offset).first->second;
  highest = std::max(highest, offset);
}

struct KafkaLog;
struct KafkaOperation;

/// A message, and its sends and polls throughout the history.
struct KafkaMessage {
  const KafkaLog* log = nullptr;
  Json value;
  /// Its offsets, each with the first operation that saw it there. More than one is an anomaly.
  std::map<std::int64_t, const KafkaOperation*> offsets = {};
  const KafkaOperation* sender = nullptr;  ///< its last send, whatever the outcome
  bool acknowledged = false;               ///< a send of it succeeded
  bool send_failed = false;
  bool polled = false;  ///< a successful poll returned it

  bool is_polled_with_offset() const { return polled && !offsets.empty(); }
  std::int64_t last_offset() const { return offsets.rbegin()->first; }
  Sentence name() const;  ///< "message 7 of key 3"
};

/// The log of one key.
struct KafkaLog {
  struct Slot {
    std::ptrdiff_t position = 0;                ///< counts only offsets that are in use
    std::vector<const KafkaMessage*> messages;  ///< more than one is an anomaly
  };

  std::string key;
  std::deque<KafkaMessage> messages = {};   ///< in the order in which the history mentions them
  std::map<std::int64_t, Slot> slots = {};  ///< by offset

  Sentence name() const { return mention_log(key); }
};

/// A message as seen by one send or poll.
struct KafkaRecord {
  KafkaMessage* message = nullptr;
  std::optional<std::int64_t> offset;
};

/// A completed operation: a send, a poll, a transaction (txn) of both, an assign or a crash.
struct KafkaOperation {
  int number = 0;                  ///< its position in KafkaHistory::operations
  const Op* invocation = nullptr;  ///< may be null for an info
  const Op* completion = nullptr;
  std::vector<KafkaRecord> sends = {};
  std::vector<KafkaRecord> polls = {};
  std::vector<const KafkaLog*> empty_polls = {};  ///< logs for which a poll returned an empty list
  std::vector<const KafkaLog*> null_polls = {};   ///< logs for which a poll returned null
  std::vector<const KafkaLog*> assigned = {};

  bool ok() const { return completion->type == OpType::ok; }
  bool failed() const { return completion->type == OpType::fail; }
  bool is_assign() const { return completion->f == "assign"; }
  bool is_access() const {
    return completion->f == "send" || completion->f == "poll" || completion->f == "txn";
  }
  Sentence client() const { return client_of(*completion); }
};

/// The invocation or the completion of an operation.
struct KafkaEvent {
  const KafkaOperation* op;
  bool is_end;
};

/// The operations and the logs derived from them. They point to each other and into the History.
struct KafkaHistory {
  std::deque<KafkaLog> logs;
  std::deque<KafkaOperation> operations;  ///< in order of completion
  std::vector<KafkaEvent> events;         ///< in the order of the history
};

/// Throws OpError if a value does not have the form that docs/history-format.md describes.
KafkaHistory read_kafka_history(const History& history);

/// A poll that did not reach a message of the key, although the message was known when it started.
struct KafkaLag {
  const KafkaOperation* poll = nullptr;
  std::string key;
  std::int64_t known_since_ns = 0;
};

/// Returns an entry for each successful poll and each key on which its process lagged behind.
std::vector<KafkaLag> find_lags(const KafkaHistory& history);

}  // namespace eddy

#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tests/eddy/check/checker.hpp"
#include "tests/eddy/check/findings.hpp"

namespace eddy {

/// Sorts keys that are decimal numbers by their value.
struct KeyOrder {
  bool operator()(const std::string& a, const std::string& b) const {
    return a.size() != b.size() ? a.size() < b.size() : a < b;
  }
};

/// An offset for each key.
using Offsets = std::map<std::string, std::int64_t, KeyOrder>;

/// Sets the key's offset unless it is higher already.
inline void update_max(Offsets& offsets, const std::string& key, std::int64_t offset) {
  std::int64_t& highest = offsets.try_emplace(key, offset).first->second;
  highest = std::max(highest, offset);
}

struct KafkaLog;
struct KafkaOp;

/// A message, and what the whole history says about it.
struct KafkaMessage {
  const KafkaLog* log = nullptr;
  Json value;
  /// Its offset, and the first operation that saw it there. More than one offset is an error.
  std::map<std::int64_t, const KafkaOp*> offsets = {};
  const KafkaOp* sender = nullptr;  ///< the last one, whatever its outcome
  bool acknowledged = false;        ///< an operation that sent it ended as ok
  bool send_failed = false;
  bool polled = false;  ///< by an operation that ended as ok

  std::int64_t last_offset() const { return offsets.rbegin()->first; }
  std::string name() const;  ///< "message 7 of key 3"
  Json values() const;       ///< {"key", "value"}
};

/// The log of one key.
struct KafkaLog {
  struct Slot {
    std::ptrdiff_t position = 0;                ///< counts only offsets that are in use
    std::vector<const KafkaMessage*> messages;  ///< to have several is an error
  };

  std::string key;
  std::deque<KafkaMessage> messages = {};   ///< in the order in which the history mentions them
  std::map<std::int64_t, Slot> slots = {};  ///< by offset

  std::string name() const { return "key " + abbreviate(key); }
};

/// A message as an operation sent or polled it.
struct KafkaRecord {
  KafkaMessage* message = nullptr;
  std::optional<std::int64_t> offset;
};

/// An operation that has ended: a send, a poll, a transaction (txn) of both, an assign or a crash.
struct KafkaOp {
  const Op* invocation = nullptr;  ///< null if the history lacks it, as it may for an info
  const Op* completion = nullptr;
  std::vector<KafkaRecord> sends = {};
  std::vector<KafkaRecord> polls = {};
  std::vector<const KafkaLog*> empty_polls = {};  ///< logs for which a poll returned an empty list
  std::vector<const KafkaLog*> null_polls = {};   ///< or null instead of a list
  std::vector<const KafkaLog*> assigned = {};

  bool ok() const { return completion->type == OpType::ok; }
  bool failed() const { return completion->type == OpType::fail; }
  bool is_assign() const { return completion->f == "assign"; }
  bool is_access() const {
    return completion->f == "send" || completion->f == "poll" || completion->f == "txn";
  }
  Sentence client() const { return client_of(*completion); }
};

/// The beginning or the end of an operation.
struct KafkaEvent {
  const KafkaOp* op;
  bool is_end;
};

/// The operations of the clients, and the logs that follow from them. They point to each other and
/// into the History.
struct KafkaHistory {
  std::deque<KafkaLog> logs;
  std::deque<KafkaOp> ops;         ///< in the order in which they ended
  std::vector<KafkaEvent> events;  ///< in the order of the history
  bool has_clients = false;        ///< even if none of their operations has ended
};

/// Throws OpError if a value does not have the form that HISTORY.md describes.
KafkaHistory read_kafka_history(const History& history);

/// Adds the figure "worst-realtime-lag", the longest time that a message had been known when a poll
/// began that did not reach it:
/// {"time": s, "lag": s}, and "process" and "key" if there was any.
void add_worst_lag(const KafkaHistory& history, CheckResult& result);

/// Judges how soon messages become visible. If links that work in both directions have connected
/// all nodes for 3 s, a poll must return something of every key in which a message beyond the
/// poll's offset has been known for 3 s. Twenty mean latencies come on top.
CheckResult check_poll_propagation(const History& history, const NetworkInfo& network);

}  // namespace eddy

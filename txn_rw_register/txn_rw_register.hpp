#pragma once

// Challenge 6: transactions over registers that are always available and never conflict.

#include <algorithm>

#include "glomers/causal_broadcast/causal_broadcast.hpp"
#include "glomers/shared_log/shared_log.hpp"

namespace glomers {

// A transaction is an array of operations, each ["r", key, null] or ["w", key, value].

inline void check_txn(const Json& txn) {
  if (!txn.is_array()) throw_type_error("txn", "an array", txn);
  for (const Json& operation : txn)
    if (!operation.is_array() || operation.size() != 3 ||
        (operation[0] != "r" && operation[0] != "w"))
      throw_malformed("txn",
                      "must contain [\"r\" or \"w\", key, value], got " + truncated(operation));
}

class Registers {
 public:
  virtual ~Registers() = default;

  /// Runs a well-formed transaction, and calls back with it and the values that it has read.
  virtual void submit(const Json& txn, SharedLog::Done done) = 0;

 protected:
  Json run(Json txn) {
    check_read_size(txn);
    for (Json& operation : txn) {
      if (operation[0] == "w")
        write(operation[1], operation[2]);
      else
        operation[2] = read(operation[1]);
    }
    return txn;
  }

 private:
  /// A small transaction can read a large value many times.
  static constexpr std::size_t max_read_bytes = 4 * max_value_bytes;

  /// Aborts such a transaction before it changes anything, and without building its result.
  void check_read_size(const Json& txn) const {
    std::map<std::string, const Json*> written;
    std::size_t bytes = 0;
    for (const Json& operation : txn) {
      const Json*& value = written[to_text(operation[1])];
      if (operation[0] == "w")
        value = &operation[2];
      else
        bytes += footprint(value ? *value : read(operation[1]));
      if (bytes > max_read_bytes)
        throw RpcError(ErrorCode::abort, "the reads exceed the limit of " +
                                             std::to_string(max_read_bytes) + " bytes");
    }
  }

  virtual Json read(const Json& key) const = 0;  ///< null if the key was never written
  virtual void write(const Json& key, const Json& value) = 0;
};

/// A transaction runs at once on this node's registers. Its writes get one timestamp and travel
/// together, and in each register the newest write wins. Replication preserves causality, so
/// transactions do too.
class CausalRegisters : public Registers {
 public:
  explicit CausalRegisters(Node& node)
      : node_(node),
        broadcast_(node, {.deliver = [this](const CausalBroadcast::Entry& entry) { apply(entry); },
                          .check_entry = check_entry,
                          .latency_budget = latency_budget}) {}

  void submit(const Json& txn, SharedLog::Done done) override {
    clock_us_ = std::max<std::int64_t>(clock_us_ + 1, node_.wall_clock() / 1us);
    done(run(txn));
  }

 private:
  /// How stale reads on other nodes are, and how much a crash loses. The challenge sets no limit,
  /// so this is a choice: a delay that a person barely notices. Halving it doubles the messages.
  static constexpr Time latency_budget = 120ms;

  struct Write {
    std::int64_t time_us = 0;
    EntryId entry;  ///< breaks ties, between nodes and within a transaction
    Json value;

    bool operator<(const Write& other) const {
      return std::tie(time_us, entry) < std::tie(other.time_us, other.entry);
    }
  };

  Json read(const Json& key) const override {
    const auto found = registers_.find(to_text(key));
    return found == registers_.end() ? Json() : found->second.value;
  }

  // An entry is one write: [key, value, time].

  static void check_entry(const Json& entry) {
    if (!entry.is_array() || entry.size() != 3) throw_type_error("entry", "a write", entry);
    read_uint53(entry[2], "time");
  }

  void write(const Json& key, const Json& value) override {
    broadcast_.append(Json::array({key, value, clock_us_}));
  }

  void apply(const CausalBroadcast::Entry& entry) {
    const auto time_us = entry.value[2].get<std::int64_t>();
    clock_us_ = std::max(clock_us_, time_us);
    Write write = {time_us, entry.id, entry.value[1]};
    Write& newest = registers_[to_text(entry.value[0])];
    if (newest < write) std::swap(newest, write);
    broadcast_.erase(write.entry);  // the older of the two
  }

  Node& node_;
  std::map<std::string, Write> registers_;  ///< by key, as JSON text
  /// A hybrid logical clock (Kulkarni et al., 2014): the time since 1970, or the greatest timestamp
  /// that the node has seen. With a plain Lamport clock, the writes of a restarted node would lose
  /// to older ones.
  std::int64_t clock_us_ = 0;
  CausalBroadcast broadcast_;
};

/// Every node runs all transactions in the order of the shared log, so they are strictly
/// serializable, and there are no conflicts that could abort one (as in Calvin: Thomson et al.,
/// 2012).
class SerializableRegisters : public Registers {
 public:
  explicit SerializableRegisters(Node& node)
      : log_(node,
             {.apply = [this](const Json& txn) { return run(txn); },
              .check = check_txn,
              .save = [this] { return registers_; },
              .load = [this](const Json& state) { registers_ = state.get<Json::object_t>(); }}) {}

  void submit(const Json& txn, SharedLog::Done done) override { log_.submit(txn, std::move(done)); }

 private:
  Json read(const Json& key) const override { return registers_.value(to_text(key), Json()); }
  void write(const Json& key, const Json& value) override { registers_[to_text(key)] = value; }

  Json registers_ = Json::object();  ///< by key, as JSON text
  SharedLog log_;
};

class Transactions {
 public:
  Transactions(Node& node, bool is_durable) {
    if (is_durable)
      registers_ = std::make_unique<SerializableRegisters>(node);
    else
      registers_ = std::make_unique<CausalRegisters>(node);

    node.on("txn", [this, &node](const Message& request) {
      const Json txn = read_field(request.body, "txn");
      check_size(txn, "field 'txn'");
      check_txn(txn);
      registers_->submit(txn, [&node, request](const Json& result) {
        node.reply(request, {{"type", "txn_ok"}, {"txn", result}});
      });
    });
  }

 private:
  std::unique_ptr<Registers> registers_;
};

}  // namespace glomers

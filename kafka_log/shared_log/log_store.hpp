#pragma once

#include <functional>
#include <map>
#include <optional>

#include "glomers/node.hpp"
#include "kafka_log/shared_log/state_machine.hpp"

namespace glomers::shared_log {

/// All keys of the log begin with this prefix. Applications may use any other key.
inline const std::string log_key_prefix = "shared-log/";
/// Requests are retried much sooner, but a reply to any attempt is accepted for this long.
constexpr Time rpc_timeout = 10s;

/// The log in lin-kv, with one key per slot. Any number of leaders may use it concurrently:
///
/// - L1. Each slot is written once, by a compare-and-set that succeeds only if the slot is empty.
///   All earlier slots are written by then.
///
/// A leader's *round* takes one round trip. It tries to write the *target slot*, which is the first
/// slot not known to be written, and in parallel reads the earlier slots that it is missing.
class LogStore {
 public:
  /// The most slots that a round reads ahead.
  static constexpr std::int64_t max_read_ahead = 1024;
  /// A little over the longest round trip in the challenges.
  static constexpr Time min_retry_delay = 250ms;
  static constexpr Time max_retry_delay = 2s;
  /// The *cost* of a slot is its size plus this overhead for the two messages that read it.
  static constexpr std::size_t slot_overhead_bytes = 256;

  struct Outcome {
    bool has_appended = false;
    /// The round found an empty slot and applied all earlier slots, so the state has every command
    /// that was written before the round.
    bool has_reached_tail = false;
    Time round_trip{0};       ///< of the request that was answered last
    bool was_paused = false;  ///< if so, `round_trip` says nothing about the network
  };

  LogStore(Node& node, StateMachine& state) : node_(node), state_(state) {}
  LogStore(const LogStore&) = delete;
  LogStore& operator=(const LogStore&) = delete;

  /// Tries to append an array of batches, unless it is empty, and applies the slots that it finds.
  /// Waits for lin-kv however long that takes. Only one round may be in progress.
  void run_round(Json batches, std::function<void(Outcome)> done);

  /// How long the current round has gone without a reply, or 0 if there is no round.
  Time silence() const { return round_ ? node_.now() - round_->heard_at : 0s; }

  /// Saves a snapshot once the unsaved slots cost as much to read as a snapshot does.
  void save_snapshot_if_due();

 private:
  struct Round {
    std::function<void(Outcome)> done;
    std::int64_t target_slot = 0;
    std::int64_t read_limit = 0;  ///< the round needs all slots below this number
    Json batches;

    // What the round still waits for, besides the slots.
    bool needs_append = false;
    bool needs_snapshot = false;
    TimerId retry = {};
    Time retry_at = never;
    Time heard_at{0};  ///< from lin-kv; at first, when the round began

    // What the round has learnt.
    Outcome outcome = {};
    bool has_loaded_snapshot = false;
    std::map<std::int64_t, Json> found = {};  ///< slots that cannot be applied yet
  };

  /// Records in the round what a reply says, or throws if the reply is unusable.
  using NoteReply = std::function<void(const RpcResult& reply)>;

  bool is_snapshot_worth_reading() const;
  void send_requests();
  void restart_retry_timer();
  void detect_pause();
  void try_append();
  void read_slot(std::int64_t number);
  void read_snapshot();
  Node::RpcCallback await_reply(const NoteReply& note);
  Node::RpcCallback in_this_round(Node::RpcCallback callback);

  void advance_round(const NoteReply& note, const RpcResult& reply, Time sent_at);
  void note_append(const RpcResult& reply);
  void note_slot(std::int64_t number, const RpcResult& reply);
  void note_snapshot(const RpcResult& reply);
  void note_empty(std::int64_t number);
  void apply_found_slots();
  void end_round();
  std::int64_t next_read_ahead(const Round& round) const;

  Node& node_;
  StateMachine& state_;
  std::optional<Round> round_;
  std::int64_t rounds_ended_ = 0;  ///< so that late replies can be ignored

  std::int64_t last_written_slot_ = -1;  ///< the last slot that this node lost to another leader
  int rounds_behind_ = 0;                ///< consecutive rounds that did not reach the tail
  std::int64_t read_ahead_ = 0;  ///< how many slots the next round reads, from its target slot on

  // Costs of the slots that rounds have applied.
  std::size_t catch_up_cost_ = 0;  ///< since this node reached the tail or read the snapshot
  std::size_t unsaved_cost_ = 0;   ///< since this node saved a snapshot
};

}  // namespace glomers::shared_log

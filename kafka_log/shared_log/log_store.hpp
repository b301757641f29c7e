#pragma once

#include <functional>
#include <map>
#include <optional>

#include "glomers/node.hpp"
#include "kafka_log/shared_log/state_machine.hpp"

namespace glomers::shared_log {

/// All keys of the log begin with this. Applications may use any others.
inline const std::string log_key_prefix = "shared-log/";
/// Requests are repeated much sooner, but a reply to any attempt counts for this long.
constexpr Time rpc_timeout = 10s;

/// The log in lin-kv, with one key per slot. Any number of nodes may use it at once. Invariant:
///
/// - L1. A slot is written once, by a compare-and-set that succeeds only if it is empty.
///   All earlier slots are full by then.
///
/// A node moves along the log in *steps* of one round trip. In each, it tries to fill its *target*,
/// the first slot that it does not know to be full, and reads the slots before that.
class LogStore {
 public:
  /// The most slots that a step reads ahead.
  static constexpr std::int64_t max_window = 1024;
  /// A little over the longest round trip in the challenges.
  static constexpr Time min_retry_delay = 250ms;
  static constexpr Time max_retry_delay = 2s;
  /// The *cost* of a slot is its size plus this much, for the two messages that it takes to read.
  static constexpr std::size_t slot_overhead_bytes = 256;

  struct Outcome {
    bool has_appended = false;
    /// The state has all slots before one that was empty during the step. So it has every command
    /// that was acknowledged before the step.
    bool has_reached_end = false;
    Time round_trip{0};  ///< of the request that was answered last
  };

  LogStore(Node& node, StateMachine& state) : node_(node), state_(state) {}
  LogStore(const LogStore&) = delete;
  LogStore& operator=(const LogStore&) = delete;

  /// Tries to append an array of batches, unless it is empty, and applies the slots that it finds.
  /// Waits for lin-kv however long that takes. Only one step may be in progress.
  void step(Json batches, std::function<void(Outcome)> done);

  /// How long the current step has gone without a reply, or 0 if there is no step.
  Time silence() const { return step_ ? node_.now() - step_->heard_at : 0s; }

  /// Saves a snapshot if the slots since this node's last one cost as much (rule 5).
  void save_snapshot_if_due();

 private:
  struct Step {
    std::function<void(Outcome)> done;
    std::int64_t target = 0;
    std::int64_t read_limit = 0;  ///< the step needs the slots before this one
    Json batches;

    // What the step still waits for, besides the slots.
    bool needs_append = false;
    bool needs_snapshot = false;
    TimerId retry = {};
    Time heard_at{0};  ///< from lin-kv; at first, when the step began

    // What it has learnt.
    Outcome outcome = {};
    bool has_loaded_snapshot = false;
    std::map<std::int64_t, Json> found = {};  ///< slots that wait for earlier ones
  };

  bool is_snapshot_worth_reading() const;
  void send_requests();
  void restart_retry_timer();
  void try_append();
  void read_slot(std::int64_t number);
  void read_snapshot();
  void read(const std::string& key, Node::RpcCallback on_reply);
  Node::RpcCallback in_this_step(Node::RpcCallback on_reply);

  void note_empty(std::int64_t number);
  void apply_found_slots();
  void end_step();
  std::int64_t next_window(const Step& step) const;

  Node& node_;
  StateMachine& state_;
  std::optional<Step> step_;
  std::int64_t steps_ended_ = 0;  ///< so that late replies can be ignored

  std::int64_t last_full_slot_ = -1;  ///< the last that this node failed to fill
  int steps_behind_ = 0;              ///< consecutive steps that did not reach the end
  std::int64_t window_ = 0;           ///< how many slots the next step reads, from its target on

  // Costs of the slots that steps have applied.
  std::size_t catch_up_cost_ = 0;  ///< since this node reached the end, or read the snapshot
  std::size_t unsaved_cost_ = 0;   ///< since it saved a snapshot
};

}  // namespace glomers::shared_log

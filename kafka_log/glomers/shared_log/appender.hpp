#pragma once

#include <set>

#include "glomers/shared_log/log_store.hpp"
#include "glomers/shared_log/state_machine.hpp"

namespace glomers::shared_log {

/// Gets batches into the log, and decides which node appends them. Any node may append any batch at
/// any time, so a wrong decision here costs time, but never data.
///
/// Nodes that append at the same time *contend* for the tail, and all but one fail. So a node
/// forwards its batches to a *leader*: the lowest node that has answered its probes. There is no
/// election. Nodes need not agree on a leader, and one that has none appends by itself.
class Appender {
 public:
  /// Calls `wake` when a round may be due: batches have arrived, or a leader is found.
  Appender(Node& node, LogStore& store, StateMachine& state, Time linger,
           std::function<void()> wake);
  Appender(const Appender&) = delete;
  Appender& operator=(const Appender&) = delete;

  /// Whether this node's proposal, or a batch of another node, waits to be appended.
  bool has_batches() const { return !pending_batches().empty(); }

  // A node works in *rounds*, each with at most one attempt to append.
  Time next_round_at() const;
  bool is_in_round() const { return round_started_at_ != never; }
  void begin_round() { round_started_at_ = node_.now(); }
  void end_round();

  /// Probes the first few nodes, unless this node already has a better leader.
  void seek_leader();

  /// Whether attempt() would append to a tail that another node has probably changed.
  bool should_read_tail() const { return !is_follower() && is_contended(); }

  /// Appends or forwards the batches. Afterwards, the store's tail may be ahead of the state.
  void attempt(const std::function<void()>& done);

 private:
  /// A follower's request, which is answered once its batches are applied.
  struct Forward {
    Message request;
    Page batches;
    std::int64_t open_page = 0;  ///< the follower's
  };

  Page pending_batches() const;
  void adopt(const Page& batches);

  bool is_follower() const { return leader_ < node_.index(); }
  void probe(std::size_t index);
  void forward(const std::function<void()>& done);
  void on_forward_failed(const std::string& reason);
  void on_forward(const Message& request);
  void answer_forwards();
  Time forward_timeout() const;
  Time probe_timeout() const;

  void on_race_won();
  void on_race_lost();
  bool is_contended() const;
  void read_mailbox();

  Node& node_;
  LogStore& store_;
  StateMachine& state_;
  const Time linger_;
  const std::function<void()> wake_;

  std::map<std::string, CommandBatch> adopted_;  ///< the batches of other nodes, by session
  std::map<std::string, Forward> forwards_;      ///< by follower

  std::size_t leader_ = 0;                     ///< an index; this node's own if it has no leader
  std::set<std::size_t> probed_;               ///< the nodes with an unanswered probe
  int failed_forwards_ = 0;                    ///< since the last one that succeeded
  std::map<std::size_t, Time> avoided_until_;  ///< by node
  Time sought_leader_at_ = long_ago;

  Time round_started_at_ = never;
  Time next_round_at_ = long_ago;
  Time appended_at_ = long_ago;
  Time contended_at_ = long_ago;
  Time mailbox_read_at_ = long_ago;
};

}  // namespace glomers::shared_log

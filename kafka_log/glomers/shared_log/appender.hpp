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
  /// What an Appender needs from the SharedLog that drives it.
  struct Driver {
    std::function<void()> wake;       ///< called when batches have arrived, or a leader is found
    std::function<Time()> round_age;  ///< 0 between rounds
    Time linger;
  };

  enum class Outcome {
    won_race,   ///< the batches are in the store's tail
    lost_race,  ///< the store's tail is out of date
    forwarded,  ///< the leader has appended the batches, and this node has applied them
    unknown,    ///< the leader may have appended them; only lin-kv can tell
  };
  using OnOutcome = std::function<void(Outcome)>;

  Appender(Node& node, LogStore& store, StateMachine& state, Driver driver);
  Appender(const Appender&) = delete;
  Appender& operator=(const Appender&) = delete;

  /// Whether this node's proposal, or a batch of another node, waits to be appended.
  bool has_batches() const { return !pending_batches().empty(); }

  /// Probes the first few nodes, unless this node already has a better leader.
  void seek_leader();
  /// Until when an attempt should wait for the answers.
  Time seeks_leader_until() const;

  /// Whether another node has recently competed with this one for the tail.
  bool is_contended() const;
  /// Whether attempt() would append to a tail that another node has probably changed.
  bool should_read_tail() const { return !is_follower() && is_contended(); }

  /// Appends or forwards the batches, once.
  void attempt(const OnOutcome& done);

  /// Answers the followers whose batches are now applied, and forgets those batches.
  void on_caught_up();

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
  void forward(const OnOutcome& done);
  void on_forward_failed(const std::string& reason);
  void on_forward(const Message& request);
  void answer_forwards();
  void send_pages(const Forward& forward);
  Time forward_timeout() const;
  Time probe_timeout() const;

  void on_race_won();
  void on_race_lost();
  void read_mailbox();

  Node& node_;
  LogStore& store_;
  StateMachine& state_;
  const Driver driver_;

  std::map<std::string, CommandBatch> adopted_;  ///< the batches of other nodes, by session
  std::map<std::string, Forward> forwards_;      ///< by follower
  std::set<std::string> turned_away_;  ///< the followers whose last forward was not adopted

  std::size_t leader_ = 0;                     ///< an index; this node's own if it has no leader
  std::set<std::size_t> probed_;               ///< the nodes with an unanswered probe
  int failed_forwards_ = 0;                    ///< since the last one that succeeded
  std::map<std::size_t, Time> avoided_until_;  ///< by node
  Time sought_leader_at_ = long_ago;

  Time appended_at_ = long_ago;
  Time contended_at_ = long_ago;
  Time mailbox_read_at_ = long_ago;
};

}  // namespace glomers::shared_log

#pragma once

#include <deque>
#include <functional>
#include <map>
#include <vector>

#include "glomers/shared_log/appender.hpp"

namespace glomers {

/// A replicated state machine whose log is in lin-kv, as in Tango (Balakrishnan et al., 2013).
/// Commands are linearizable and durable, and a node that reaches lin-kv needs no other node.
///
/// LogStore keeps the log, and StateMachine applies it. Safety rests on these two alone. This class
/// and Appender only pass batches to the first, and parts of the log to the second.
class SharedLog {
 public:
  struct Options {
    /// Runs a command, on every node, and returns its result. Must be deterministic. An
    /// exception becomes the reply to the request that submitted the command, and undoes nothing.
    std::function<Json(const Json& command)> apply;
    /// Optional. Throws for a malformed command, which keeps it out of the log.
    std::function<void(const Json& command)> check = nullptr;
    /// Save and restore the whole state, so that a node need not read all that it has missed. If
    /// the saved state is malformed, `load` must throw before it changes anything.
    std::function<Json()> save;
    std::function<void(const Json& state)> load;
    /// How long a node waits after a round, so that more commands share the next one.
    Time linger = 2ms;
  };

  using Done = std::function<void(const Json& result)>;

  /// Must be constructed before the node receives `init`.
  SharedLog(Node& node, const Options& options);
  SharedLog(const SharedLog&) = delete;
  SharedLog& operator=(const SharedLog&) = delete;

  /// Appends a command, and calls back with its result. Throws what Options::check throws, or
  /// malformed-request if the command is larger than max_value_bytes.
  ///
  /// If the current request expires (Node::has_expired) before the command is proposed, it is
  /// dropped. If it expires later, the command takes effect, but the callback may not run. A
  /// command that must outlive its request is submitted without one: see Node::run_as_handler().
  void submit(Json command, Done done);

  /// Calls back once this node's state is recent: it lacks only commands of the last 15 ms and two
  /// estimated round trips to lin-kv before the call, and none older than a second. On a node that
  /// is busy with commands, this takes no message. For a linearizable read, submit a command. Like
  /// a command, the read is dropped if its request expires.
  void read(std::function<void()> done);

 private:
  /// A node that catches up reads this many pages at once, and this many times more in each step.
  static constexpr std::int64_t read_ahead = 32;

  /// A node works in *rounds*. Each reads the tail, appends, or does both, and then catches up.
  enum class Phase {
    between_rounds,
    reading_tail,
    appending,  ///< one attempt, and a read of the tail if its outcome is unknown
    catching_up,
  };

  using Outcome = shared_log::Appender::Outcome;

  struct Submission {
    Json command;
    Node::Request request;
    Done done;
  };

  struct Reader {
    Node::Request request;
    std::function<void()> done;
  };

  void drop_expired();
  void drop_expired_later();

  void enter(Phase phase);
  Time round_age() const;
  void schedule_round();
  void begin_round();
  void read_tail(std::function<void()> next);
  void append_or_catch_up();
  void append();
  void propose();
  Time pause_after(Outcome outcome) const;
  void end_round();
  bool has_commands() const { return !waiting_.empty() || appender_.has_batches(); }

  void catch_up();
  void fetch_missing(bool may_use_snapshot = true, std::int64_t max_pages = read_ahead);
  void read_snapshot();
  void read_pages(bool may_use_snapshot, std::int64_t max_pages);
  std::int64_t missing_pages() const { return store_.tail().first_page - state_.open_page(); }
  void save_snapshot_if_due();

  Node& node_;
  const Time linger_;
  shared_log::StateMachine state_;
  shared_log::LogStore store_;
  shared_log::Appender appender_;

  std::deque<Submission> waiting_;       ///< for a proposal
  std::multimap<Time, Reader> readers_;  ///< by the oldest state that they accept
  Time up_to_date_at_ = long_ago;        ///< all that the log had by then is applied
  Time proposal_expires_at_ = never;     ///< from then on, no client waits for its results
  bool is_drop_scheduled_ = false;

  Phase phase_ = Phase::between_rounds;
  Time round_began_at_ = long_ago;
  Time round_ended_at_ = long_ago;
  Time next_round_at_ = long_ago;
  TimerId round_timer_ = {};
};

}  // namespace glomers

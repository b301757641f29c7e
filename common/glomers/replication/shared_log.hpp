#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "glomers/services.hpp"

namespace glomers {

/// A replicated state machine whose log is in lin-kv, as in Tango (Balakrishnan et al., 2013) and
/// Delos (2020). Commands are linearizable and durable, and a node that reaches lin-kv does not
/// need any other node.
///
/// The log is an array of slots, `log/0`, `log/1`, ..., each with a group of commands. Invariants:
///
/// - A slot is written at most once.
/// - Every node applies the slots in order, and skips a batch that an earlier slot contains.
/// - A command is acknowledged only after it has been applied. All earlier slots are full by then,
///   so every later command goes into a later slot.
///
/// The rest only saves messages. The node that wrote the last slot is the leader: the others
/// forward their commands to it, and it sends them each group that it writes. A node whose commands
/// are not applied in time writes them itself.
class SharedLog {
 public:
  struct Options {
    /// Runs a command, on every node, and returns its result. Must be deterministic and not throw.
    std::function<Json(const Json& command)> apply;
    /// Throws if `apply` could not run the command.
    std::function<void(const Json& command)> check;
    /// Save and restore the whole state, so that a starting node need not read the whole log.
    std::function<Json()> save;
    std::function<void(const Json& state)> load;
    /// How long commands wait after a group so that they can share the next one. A group costs one
    /// message per peer, so the time is multiplied by the number of peers.
    Time linger_per_peer = 2ms;
  };

  using Done = std::function<void(const Json& result)>;

  /// Must be constructed before the node receives `init`.
  SharedLog(Node& node, Options options);
  SharedLog(const SharedLog&) = delete;
  SharedLog& operator=(const SharedLog&) = delete;

  /// Appends a command, and calls back with its result. Throws what Options::check throws.
  void submit(Json command, Done done);

  /// Calls back once this node's state is recent: at most 100 ms and a few message delays old.
  /// Under load this takes no message. For a linearizable read, submit a command.
  void read(std::function<void()> done);

 private:
  /// At most one operation on lin-kv is in progress.
  enum class Activity { idle, reading, writing };

  void on_forward(const Message& message);
  void on_group(const Message& message);
  void check_sender(const Message& message) const;
  void check_batch(const Json& batch) const;

  void step();
  void send_commands();
  void forward_batch();
  void write_group();
  void announce(std::int64_t slot, Json group);
  void fetch(std::int64_t count);
  void load_snapshot();
  void save_snapshot();
  void learn(std::int64_t slot, const Json& group);
  void apply_batch(const Json& batch);

  std::int64_t last_applied(const std::string& session) const;
  Time oldest_fresh_time() const;
  Time linger() const;
  RetryPolicy until_reply() const;
  void measure_rtt(Time sent);

  Node& node_;
  const Options options_;
  Kv store_;
  Time rtt_ = 200ms;  ///< to lin-kv

  // The log. A group is {"leader": id, "epoch": 3, "batches": [[session, number, command, ...]]}.
  std::int64_t length_ = 0;                           ///< the number of applied slots
  std::map<std::int64_t, Json> later_groups_;         ///< by slot: known, but behind a gap
  std::map<std::string, std::int64_t> last_applied_;  ///< by session: the number of a batch
  std::string leader_;
  std::int64_t epoch_ = 0;  ///< groups of earlier epochs are skipped
  Time applied_at_ = long_ago;
  std::size_t snapshot_bytes_ = 0;
  std::size_t bytes_since_snapshot_ = 0;

  // This node's commands. One batch of them is in flight at a time.
  std::string session_;  ///< new for each process
  std::vector<std::pair<Json, Done>> waiting_;
  Json batch_;  ///< null if none is in flight
  std::vector<Done> batch_callbacks_;
  std::optional<Time> forwarded_at_;
  TimerId takeover_timer_ = {};
  std::set<std::string> suspects_;  ///< leaders that seem unreachable, until they send a group

  // Access to lin-kv.
  Activity activity_ = Activity::reading;
  std::map<std::string, Json> to_write_;  ///< batches, by session
  std::int64_t write_width_ = 1;          ///< the number of slots that the next write tries
  std::int64_t min_length_ = 0;           ///< the log is known to extend this far
  Time wrote_at_ = long_ago;
  Time up_to_date_at_ = long_ago;
  std::multimap<Time, std::function<void()>> readers_;  ///< by the oldest state that they accept
  Time send_at_ = never;  ///< the end of the current linger; later groups do not postpone it
  TimerId linger_timer_ = {};
};

}  // namespace glomers

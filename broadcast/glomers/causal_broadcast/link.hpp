#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

#include "glomers/body.hpp"

namespace glomers::causal_broadcast {

using NodeIndex = std::size_t;  ///< a node's position in the cluster's list of nodes

/// Each *incarnation* of a node, from its start to its crash, appends to a log of its own, whose id
/// also identifies it. The id is random, but equals the node's index modulo the number of nodes.
using LogId = std::int64_t;
using Position = std::int64_t;  ///< in a log; the first is 1

struct EntryId {
  LogId log = 0;
  Position position = 0;
  auto operator<=>(const EntryId&) const = default;
};

/// This node's copy of a log. Every entry up to `last` is either stored here, or superseded by
/// entries that this node stores, in this log or in another one.
struct Log {
  Position last = 0;
  std::map<Position, Json> entries;
};

using Logs = std::map<LogId, Log>;
using VersionVector = std::vector<std::vector<std::int64_t>>;  ///< [log, last position], ...

/// The fields of a `replicate` message that belong to Link. SendPolicy adds its own: see Status.
struct Batch {
  static constexpr const char* type = "replicate";

  std::int64_t from = 0;           ///< the sender's incarnation
  std::optional<std::int64_t> to;  ///< the receiver's, if known
  std::int64_t seq = 0;  ///< the number of the sender's last batch with `entries`, maybe this one
  std::int64_t ack = 0;  ///< the last `seq` that the sender has applied

  /// Runs of consecutive entries: [alias of the log, first position, entry, entry, ...].
  std::optional<std::vector<std::vector<Json>>> entries;
  std::optional<std::vector<LogId>> logs;  ///< the logs that get the next aliases; the first is 0
  std::optional<bool> catch_up;  ///< builds on `versions`, not on earlier batches or aliases

  std::optional<bool> probe;              ///< asks for `versions`
  std::optional<VersionVector> versions;  ///< what the sender holds
  std::optional<std::int64_t>
      answers;  ///< with `versions`: the `seq` of the message that it answers

  static constexpr auto fields = std::tuple(
      field("from", &Batch::from), field("to", &Batch::to), field("seq", &Batch::seq),
      field("ack", &Batch::ack), field("entries", &Batch::entries), field("logs", &Batch::logs),
      field("catch_up", &Batch::catch_up), field("probe", &Batch::probe),
      field("versions", &Batch::versions), field("answers", &Batch::answers));
};

/// This node's end of the link to one peer. It decides what a batch contains, and has no clock.
///
/// Invariant: a batch contains every entry that the peer neither holds nor has been sent, and the
/// peer applies batches in order or not at all. So a node that applies a batch holds everything
/// that the sender held.
class Link {
 public:
  /// The states of Progress in etcd's raft.
  enum class State {
    replicate,  ///< each entry is sent once, without waiting for acknowledgements
    probe,      ///< no entries are sent until the peer reports what it holds
    catch_up,   ///< one batch with all missing entries is due or in flight; nothing may overtake it
  };

  using Entries = std::vector<std::pair<EntryId, Json>>;

  /// Starts in `replicate`, assuming that the peer holds nothing.
  explicit Link(LogId incarnation) : incarnation_(incarnation) {}

  /// Records that this node has new entries that did not come from the peer.
  void add_unsent() { has_unsent_ = true; }
  /// Enters `probe`.
  void pause() { state_ = State::probe; }
  /// Enters `probe`, and makes the next batch ask what the peer holds.
  void probe();

  Batch send(const Logs& logs);

  /// Returns the entries to apply: none if the batch is out of order. Throws RpcError if it is
  /// malformed.
  Entries decode(const Batch& batch) const;
  /// Accepts a batch and what decode() returned for it.
  void receive(const Batch& batch, const Entries& entries);

  State state() const { return state_; }
  std::int64_t acked() const { return acked_; }
  bool has_unacked() const { return acked_ < seq_; }
  bool has_entries_to_send() const { return state_ == State::replicate && has_unsent_; }
  /// Whether either end is waiting for the next batch.
  bool is_urgent() const { return must_probe_ || must_answer_ || must_ack_ || must_catch_up_; }
  /// Whether the peer is known to hold everything that this node holds.
  bool is_current() const { return state_ == State::replicate && !has_unsent_ && !has_unacked(); }
  bool is_for_this_incarnation(const Batch& batch) const {
    return batch.to.value_or(incarnation_) == incarnation_;
  }
  /// Whether no entries have been in flight, in either direction, since the peer sent this batch.
  bool is_in_step(const Batch& batch) const {
    return is_for_this_incarnation(batch) && batch.seq == applied_ && batch.ack == seq_;
  }

 private:
  bool is_from_new_incarnation(const Batch& batch) const {
    return peer_incarnation_ && peer_incarnation_ != batch.from;
  }
  bool is_catch_up_acked() const { return acked_ >= catch_up_seq_; }
  bool is_next(const Batch& batch) const;
  std::vector<LogId> aliases_after(const Batch& batch) const;
  void encode(const Logs& logs, Batch& batch);
  void start_over();
  void resume(const Batch& answer);

  LogId incarnation_;
  std::optional<LogId> peer_incarnation_;

  // Sending.
  State state_ = State::replicate;
  std::map<LogId, Position> sent_;  ///< what the peer holds once it has applied all batches
  std::map<LogId, std::size_t> aliases_;
  std::int64_t seq_ = 0;           ///< of the last batch
  std::int64_t acked_ = 0;         ///< of the last batch that the peer has applied
  std::int64_t catch_up_seq_ = 0;  ///< of the last catch-up, or of the one that is due
  bool has_unsent_ = false;
  bool must_probe_ = false;     ///< the next batch asks what the peer holds
  bool must_catch_up_ = false;  ///< the next batch is a catch-up

  // Receiving.
  std::int64_t applied_ = 0;
  std::vector<LogId> peer_aliases_;
  std::optional<std::int64_t> must_answer_;  ///< the `seq` of a probe, or of a batch after a gap
  bool must_ack_ = false;                    ///< a catch-up has arrived
};

}  // namespace glomers::causal_broadcast

#pragma once

#include <optional>

#include "broadcast/causal_broadcast/entry_log.hpp"

namespace glomers::causal_broadcast {

/// A negative acknowledgement. A node that cannot apply a message has found a *gap*, and asks for a
/// catch-up.
struct Nack {
  std::uint64_t repair_epoch = 0;  ///< of the message that could not be applied
  VersionVector versions;          ///< of the node that asks
};

/// Takes a receiver from the sender's state `base_seq` to the sender's state `seq`.
struct LinkMessage {
  enum class Kind {
    delta,     ///< carries what the sender has gained since its previous message
    probe,     ///< carries no entries, so its base is the sender's whole state
    catch_up,  ///< carries everything beyond the version vector of a NACK, so it needs no base
  };

  Kind kind = Kind::delta;
  IncarnationId from = 0;
  std::optional<IncarnationId> to;  ///< the target incarnation, once the sender has heard from it
  std::uint64_t repair_epoch = 0;   ///< the number of catch-ups so far on this link
  Seq base_seq = 0;
  Seq seq = 0;
  std::vector<EntryRange> ranges;
  std::optional<Nack> nack;  ///< about the opposite direction
};

/// One end of the exchange between two nodes. It uses delta-state replication (Almeida et al.,
/// 2018), and repairs gaps by anti-entropy, as in Scuttlebutt (van Renesse et al., 2008).
///
/// A node that applies a message then has everything that the sender had (B1, B2), even if other
/// messages were lost, duplicated or reordered. A Link needs no clock.
class Link {
 public:
  explicit Link(EntryLog& log) : log_(log) {}

  LinkMessage send();

  /// Applies the message atomically, or not at all. Returns the entries that were new.
  Entries receive(const LinkMessage& message);

  /// Makes the next message a probe, unless the peer asks for a catch-up.
  void withhold_entries();

  /// Whether this end owes its peer a NACK or a catch-up.
  bool needs_repair() const { return !unapplied_.empty() || next_ == LinkMessage::Kind::catch_up; }

  /// Whether the message just received was sent from exactly the state that this node has now.
  bool has_same_state(const LinkMessage& message) const;

 private:
  void advance_base();
  bool can_apply(const LinkMessage& message) const;
  void apply(const LinkMessage& message, Entries& added);

  EntryLog& log_;
  std::optional<IncarnationId> peer_;  ///< the incarnation that we heard from last; may be dead

  // Sending.
  LinkMessage::Kind next_ = LinkMessage::Kind::delta;
  std::uint64_t repair_epoch_ = 0;
  Seq base_seq_ = 0;
  VersionVector omitted_;  ///< the next message omits its base, and what `peer_` is known to have

  // Receiving.
  Seq applied_seq_ = 0;  ///< this node has everything that `peer_` had at this sequence number
  /// Messages that arrived before their base, by `base_seq`. They may merely have been reordered,
  /// so we keep them until we send the NACK.
  std::multimap<Seq, LinkMessage> unapplied_;
};

}  // namespace glomers::causal_broadcast

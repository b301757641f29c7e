#include "broadcast/causal_broadcast/link.hpp"

#include <algorithm>

#include "glomers/ensure.hpp"

namespace glomers::causal_broadcast {

LinkMessage Link::send() {
  if (base_seq_ == log_.seq()) next_ = LinkMessage::Kind::probe;  // nothing is new
  if (next_ == LinkMessage::Kind::probe) advance_base();
  if (next_ == LinkMessage::Kind::catch_up) ++repair_epoch_;
  ensure(peer_ || seq_of(omitted_) == base_seq_,
         "B1: without a target incarnation, a message omits only its base");

  std::optional<Nack> nack;
  if (!unapplied_.empty()) nack = {unapplied_.rbegin()->second.repair_epoch, log_.versions()};
  LinkMessage message = {.kind = next_,
                         .from = log_.own_id(),
                         .to = peer_,
                         .repair_epoch = repair_epoch_,
                         .base_seq = base_seq_,
                         .seq = log_.seq(),
                         .ranges = log_.ranges_after(omitted_),
                         .nack = std::move(nack)};

  unapplied_.clear();
  next_ = LinkMessage::Kind::delta;
  advance_base();
  return message;
}

void Link::advance_base() {
  base_seq_ = log_.seq();
  omitted_ = log_.versions();
}

void Link::withhold_entries() {
  if (next_ == LinkMessage::Kind::delta) next_ = LinkMessage::Kind::probe;
}

Entries Link::receive(const LinkMessage& message) {
  // What we know about one incarnation of the peer does not hold for another.
  if (peer_ && peer_ != message.from) {
    next_ = LinkMessage::Kind::probe;
    applied_seq_ = 0;
    unapplied_.clear();
  }
  peer_ = message.from;

  // A NACK from an earlier repair epoch has already had its catch-up. If that catch-up was lost,
  // the peer will find a new gap.
  if (message.nack && message.nack->repair_epoch == repair_epoch_) {
    next_ = LinkMessage::Kind::catch_up;
    base_seq_ = 0;
    omitted_ = message.nack->versions;
  }

  Entries added;
  unapplied_.emplace(message.base_seq, message);
  for (const auto& [base_seq, waiting] : unapplied_)
    if (can_apply(waiting)) apply(waiting, added);
  std::erase_if(unapplied_, [this](const auto& it) { return it.second.seq <= applied_seq_; });
  return added;
}

/// B2: a message omits entries, so it is only safe for its target incarnation, on top of its base.
bool Link::can_apply(const LinkMessage& message) const {
  const bool is_for_this_incarnation = !message.to || message.to == log_.own_id();
  return is_for_this_incarnation && message.base_seq <= applied_seq_;
}

void Link::apply(const LinkMessage& message, Entries& added) {
  for (const EntryRange& range : message.ranges) {
    log_.merge(range, added);
    omitted_[range.origin] = std::max(omitted_[range.origin], range.last());
  }
  applied_seq_ = std::max(applied_seq_, message.seq);
}

/// A sequence number counts entries and logs, so a subset with an equal count is the same state.
bool Link::has_same_state(const LinkMessage& message) const {
  const bool is_subset = message.seq <= applied_seq_;
  return is_subset && message.seq == log_.seq();
}

}  // namespace glomers::causal_broadcast

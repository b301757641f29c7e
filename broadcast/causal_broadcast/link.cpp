#include "broadcast/causal_broadcast/link.hpp"

#include <algorithm>

#include "glomers/ensure.hpp"

namespace glomers::causal_broadcast {

Batch Link::send() {
  if (base_ == log_.size()) next_ = Batch::Kind::probe;  // nothing is new
  if (next_ == Batch::Kind::probe) advance_base();
  if (next_ == Batch::Kind::catch_up) ++epoch_;
  ensure(peer_ || size_of(omitted_) == base_, "B1: a batch for anyone omits only its base");

  Batch batch = {next_, log_.own_id(), peer_, epoch_, base_, log_.size(), {}, {}};
  batch.runs = log_.runs_after(omitted_);
  if (!unapplied_.empty()) batch.gap = {unapplied_.rbegin()->second.epoch, log_.versions()};

  unapplied_.clear();
  next_ = Batch::Kind::increment;
  advance_base();
  return batch;
}

void Link::advance_base() {
  base_ = log_.size();
  omitted_ = log_.versions();
}

void Link::withhold_entries() {
  if (next_ == Batch::Kind::increment) next_ = Batch::Kind::probe;
}

Entries Link::receive(const Batch& batch) {
  if (peer_ && peer_ != batch.from) {  // nothing that is known of one incarnation holds for another
    next_ = Batch::Kind::probe;
    copied_ = 0;
    unapplied_.clear();
  }
  peer_ = batch.from;

  // A gap in an earlier epoch has had its catch-up. If that is lost, a new gap will show.
  if (batch.gap && batch.gap->epoch == epoch_) {
    next_ = Batch::Kind::catch_up;
    base_ = 0;
    omitted_ = batch.gap->versions;
  }

  Entries added;
  unapplied_.emplace(batch.base, batch);
  for (const auto& [base, waiting] : unapplied_)
    if (can_apply(waiting)) apply(waiting, added);
  std::erase_if(unapplied_, [this](const auto& it) { return it.second.size <= copied_; });
  return added;
}

/// Invariant B2.
bool Link::can_apply(const Batch& batch) const {
  const bool is_for_this_incarnation = !batch.to || batch.to == log_.own_id();
  return is_for_this_incarnation && batch.base <= copied_;
}

void Link::apply(const Batch& batch, Entries& added) {
  for (const Run& run : batch.runs) {
    log_.merge(run, added);
    omitted_[run.log] = std::max(omitted_[run.log], run.last());
  }
  copied_ = std::max(copied_, batch.size);
}

bool Link::has_same_state(const Batch& batch) const {
  const bool is_subset = batch.size <= copied_;
  return is_subset && batch.size == log_.size();
}

}  // namespace glomers::causal_broadcast

#include "kafka_log/shared_log/log_store.hpp"

#include <algorithm>

#include "glomers/services.hpp"

namespace glomers::shared_log {
namespace {

const std::string snapshot_key = log_key_prefix + "snapshot";

std::string slot_key(std::int64_t number) {
  return log_key_prefix + std::to_string(number);
}

}  // namespace

// Planning a step.

void LogStore::step(Json batches, std::function<void(Outcome)> done) {
  ensure(!step_, "a node takes one step at a time");
  const bool has_batches = !batches.empty();
  const std::int64_t target = std::max(state_.next_slot(), last_full_slot_ + 1);
  // An append finds out whether the target is empty. Without one, a read has to.
  const std::int64_t reads_ahead = has_batches ? window_ : std::max<std::int64_t>(window_, 1);
  step_ = Step{.done = std::move(done),
               .target = target,
               .read_limit = target + reads_ahead,
               .batches = std::move(batches),
               .needs_append = has_batches,
               .needs_snapshot = is_snapshot_worth_reading(),
               .heard_at = node_.now()};
  send_requests();
}

/// A new node may lack the whole log. Any other reads slots until they have cost as much as the
/// snapshot would have (rule 5).
bool LogStore::is_snapshot_worth_reading() const {
  return state_.next_slot() == 0 || catch_up_cost_ >= state_.snapshot_bytes();
}

// Requests.

/// Asks for all that the step still needs.
void LogStore::send_requests() {
  if (step_->needs_append) try_append();
  if (step_->needs_snapshot) read_snapshot();
  for (std::int64_t number = state_.next_slot(); number < step_->read_limit; ++number)
    if (!step_->found.contains(number)) read_slot(number);
  restart_retry_timer();
}

/// While replies are arriving, the others may merely be queued. So only silence causes a retry, and
/// the longer it has lasted, the later the next one.
void LogStore::restart_retry_timer() {
  node_.cancel(step_->retry);
  const Time delay = std::clamp(silence(), min_retry_delay, max_retry_delay);
  step_->retry = node_.after_detached(delay, [this] { send_requests(); });
}

void LogStore::try_append() {
  const auto on_reply = in_this_step([this](const RpcResult& reply) {
    if (reply.failed_with(ErrorCode::precondition_failed)) {
      // The slot may hold an earlier attempt of this step. If so, reading it will show that.
      last_full_slot_ = step_->target;
    } else {
      reply.throw_if_failed();
      step_->outcome.has_appended = true;
      note_empty(step_->target);
      step_->found.try_emplace(step_->target, std::move(step_->batches));
    }
    step_->needs_append = false;
  });
  // L1. A written slot is never null, so this can only succeed by creating the key.
  lin_kv(node_).cas(slot_key(step_->target), nullptr, step_->batches, IfMissing::create, on_reply,
                    {.timeout = rpc_timeout});
}

void LogStore::read_slot(std::int64_t number) {
  read(slot_key(number), [this, number](const RpcResult& reply) {
    if (reply.failed_with(ErrorCode::key_does_not_exist))
      note_empty(number);
    else
      step_->found[number] = reply.get();
  });
}

void LogStore::read_snapshot() {
  read(snapshot_key, [this](const RpcResult& reply) {
    // A snapshot is only a short cut, so the step goes on if it is missing, old or malformed.
    step_->needs_snapshot = false;
    catch_up_cost_ = 0;
    if (reply.ok() && state_.restore(reply.get())) step_->has_loaded_snapshot = true;
  });
}

void LogStore::read(const std::string& key, Node::RpcCallback on_reply) {
  lin_kv(node_).read<Json>(key, in_this_step(std::move(on_reply)), {.timeout = rpc_timeout});
}

/// Wraps the callback of a request of the current step. An unusable reply counts as no reply.
Node::RpcCallback LogStore::in_this_step(Node::RpcCallback on_reply) {
  return [this, on_reply = std::move(on_reply), step = steps_ended_,
          sent_at = node_.now()](const RpcResult& reply) {
    if (step != steps_ended_ || reply.failed_with(ErrorCode::timeout)) return;
    try {
      on_reply(reply);
      apply_found_slots();
      step_->outcome.round_trip = node_.now() - sent_at;
      step_->heard_at = node_.now();
      restart_retry_timer();
    } catch (...) {
      node_.log("cannot use a reply of lin-kv at slot " + std::to_string(state_.next_slot()) +
                ": " + RpcError::from_current_exception().what());
    }
    const bool has_all_slots = state_.next_slot() >= step_->read_limit;
    if (has_all_slots && !step_->needs_append && !step_->needs_snapshot) end_step();
  };
}

// Results.

/// The log ended at or before this slot, so the step does not wait for reads beyond it.
void LogStore::note_empty(std::int64_t number) {
  step_->read_limit = std::min(step_->read_limit, number);
  step_->outcome.has_reached_end = true;
}

/// A malformed slot throws. It is then no longer among the found ones, and so is read again.
void LogStore::apply_found_slots() {
  while (auto slot = step_->found.extract(state_.next_slot())) {
    const auto cost = state_.apply(slot.key(), std::move(slot.mapped())) + slot_overhead_bytes;
    catch_up_cost_ += cost;
    unsaved_cost_ += cost;
  }
}

void LogStore::end_step() {
  const Step step = *std::exchange(step_, std::nullopt);
  ++steps_ended_;
  node_.cancel(step.retry);
  if (step.outcome.has_reached_end) catch_up_cost_ = 0;
  steps_behind_ = step.outcome.has_reached_end ? 0 : steps_behind_ + 1;
  window_ = std::min(next_window(step), max_window);
  step.done(step.outcome);
}

/// Rule 4. A node cannot know how far behind it is, so it has to guess.
std::int64_t LogStore::next_window(const Step& step) const {
  if (steps_behind_ == 0) return 0;
  // About this many slots can follow a snapshot before the next one is due.
  if (step.has_loaded_snapshot) return std::int64_t(state_.snapshot_bytes() / slot_overhead_bytes);
  // Two leaders that take turns are one slot behind each other.
  if (steps_behind_ == 1) return 0;
  return std::max<std::int64_t>(4 * window_, 2);
}

/// Snapshots thus cost about as much as the log itself, and so do the slots after the last one.
void LogStore::save_snapshot_if_due() {
  if (unsaved_cost_ < state_.snapshot_bytes()) return;
  unsaved_cost_ = 0;
  node_.log("saves a snapshot at slot " + std::to_string(state_.next_slot()));
  // If `save` throws, or the write is lost, the log goes on without this snapshot.
  node_.with_request(nullptr, [this] {
    lin_kv(node_).write(snapshot_key, state_.snapshot(), [](const RpcResult&) {});
  });
}

}  // namespace glomers::shared_log

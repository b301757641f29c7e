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

// Planning a round.

void LogStore::run_round(Json batches, std::function<void(Outcome)> done) {
  ensure(!round_, "a node runs one round at a time");
  const bool has_batches = !batches.empty();
  const std::int64_t target_slot = std::max(state_.next_slot(), last_written_slot_ + 1);
  // An append reveals whether the target slot is empty. Without an append, we must read that slot.
  const std::int64_t reads_ahead =
      has_batches ? read_ahead_ : std::max<std::int64_t>(read_ahead_, 1);
  round_ = Round{.done = std::move(done),
                 .target_slot = target_slot,
                 .read_limit = target_slot + reads_ahead,
                 .batches = std::move(batches),
                 .needs_append = has_batches,
                 .needs_snapshot = is_snapshot_worth_reading(),
                 .heard_at = node_.now()};
  send_requests();
}

/// A new node may be missing the whole log, so it always tries the snapshot. Any other node reads
/// slots until they have cost as much as the snapshot would have.
bool LogStore::is_snapshot_worth_reading() const {
  return state_.next_slot() == 0 || catch_up_cost_ >= state_.snapshot_bytes();
}

// Requests.

/// Requests everything that the round still needs.
void LogStore::send_requests() {
  if (round_->needs_append) try_append();
  if (round_->needs_snapshot) read_snapshot();
  for (std::int64_t number = state_.next_slot(); number < round_->read_limit; ++number)
    if (!round_->found.contains(number)) read_slot(number);
  restart_retry_timer();
}

/// While replies are arriving, the missing replies may merely be queued. So only silence triggers a
/// retry, and the retries back off as the silence grows.
void LogStore::restart_retry_timer() {
  node_.cancel(round_->retry);
  round_->retry_at = node_.now() + std::clamp(silence(), min_retry_delay, max_retry_delay);
  round_->retry = node_.after_detached(round_->retry_at - node_.now(), [this] {
    detect_pause();
    send_requests();
  });
}

/// A running node fires its timers on time. So if the retry timer is well overdue, this node must
/// have been paused, and the round's duration says nothing about the network.
void LogStore::detect_pause() {
  if (node_.now() - round_->retry_at > min_retry_delay / 4) round_->outcome.was_paused = true;
}

void LogStore::try_append() {
  const auto on_reply = await_reply([this](const RpcResult& reply) { note_append(reply); });
  // L1. A written slot is never null, so this can only succeed by creating the key.
  lin_kv(node_).cas(slot_key(round_->target_slot), nullptr, round_->batches, IfMissing::create,
                    on_reply, {.timeout = rpc_timeout});
}

void LogStore::read_slot(std::int64_t number) {
  const auto on_reply =
      await_reply([this, number](const RpcResult& reply) { note_slot(number, reply); });
  lin_kv(node_).read<Json>(slot_key(number), on_reply, {.timeout = rpc_timeout});
}

void LogStore::read_snapshot() {
  const auto on_reply = await_reply([this](const RpcResult& reply) { note_snapshot(reply); });
  lin_kv(node_).read<Json>(snapshot_key, on_reply, {.timeout = rpc_timeout});
}

/// Returns the callback for a request that is about to be sent. It ignores a timeout, because the
/// round has its own retry timer.
Node::RpcCallback LogStore::await_reply(const NoteReply& note) {
  return in_this_round([this, note, sent_at = node_.now()](const RpcResult& reply) {
    if (!reply.failed_with(ErrorCode::timeout)) advance_round(note, reply, sent_at);
  });
}

/// Wraps a callback, so that it does nothing once the current round has ended.
Node::RpcCallback LogStore::in_this_round(Node::RpcCallback callback) {
  return [this, callback = std::move(callback), round = rounds_ended_](const RpcResult& reply) {
    if (round == rounds_ended_) callback(reply);
  };
}

// Replies.

/// An unusable reply counts as no reply, so it does not postpone the retry.
void LogStore::advance_round(const NoteReply& note, const RpcResult& reply, Time sent_at) {
  detect_pause();
  try {
    note(reply);
    apply_found_slots();
    round_->outcome.round_trip = node_.now() - sent_at;
    round_->heard_at = node_.now();
    restart_retry_timer();
  } catch (...) {
    node_.log("cannot use a reply of lin-kv at slot " + std::to_string(state_.next_slot()) + ": " +
              RpcError::from_current_exception().what());
  }
  const bool has_all_slots = state_.next_slot() >= round_->read_limit;
  if (has_all_slots && !round_->needs_append && !round_->needs_snapshot) end_round();
}

void LogStore::note_append(const RpcResult& reply) {
  if (reply.failed_with(ErrorCode::precondition_failed)) {
    // The slot may hold an earlier attempt of this round, which reading it will reveal.
    last_written_slot_ = round_->target_slot;
  } else {
    reply.throw_if_failed();
    round_->outcome.has_appended = true;
    note_empty(round_->target_slot);
    round_->found.try_emplace(round_->target_slot, std::move(round_->batches));
  }
  round_->needs_append = false;
}

void LogStore::note_slot(std::int64_t number, const RpcResult& reply) {
  if (reply.failed_with(ErrorCode::key_does_not_exist))
    note_empty(number);
  else
    round_->found[number] = reply.get();
}

/// A snapshot is only a shortcut, so the round goes on if it is missing, old or malformed.
void LogStore::note_snapshot(const RpcResult& reply) {
  round_->needs_snapshot = false;
  catch_up_cost_ = 0;
  if (reply.ok() && state_.restore(reply.get())) round_->has_loaded_snapshot = true;
}

/// The log ended at or before this slot, so the round does not wait for reads beyond it.
void LogStore::note_empty(std::int64_t number) {
  round_->read_limit = std::min(round_->read_limit, number);
  round_->outcome.has_reached_tail = true;
}

/// A malformed slot throws. It has been removed from `found` by then, so it will be read again.
void LogStore::apply_found_slots() {
  while (auto slot = round_->found.extract(state_.next_slot())) {
    const auto cost = state_.apply(slot.key(), std::move(slot.mapped())) + slot_overhead_bytes;
    catch_up_cost_ += cost;
    unsaved_cost_ += cost;
  }
}

void LogStore::end_round() {
  const Round round = *std::exchange(round_, std::nullopt);
  ++rounds_ended_;
  node_.cancel(round.retry);
  if (round.outcome.has_reached_tail) catch_up_cost_ = 0;
  rounds_behind_ = round.outcome.has_reached_tail ? 0 : rounds_behind_ + 1;
  read_ahead_ = std::min(next_read_ahead(round), max_read_ahead);
  round.done(round.outcome);
}

/// Read-ahead: a node cannot know how far behind it is, so it has to guess.
std::int64_t LogStore::next_read_ahead(const Round& round) const {
  if (rounds_behind_ == 0) return 0;
  // About this many slots can follow a snapshot before the next snapshot is due.
  if (round.has_loaded_snapshot) return std::int64_t(state_.snapshot_bytes() / slot_overhead_bytes);
  // When two leaders alternate, each is only one slot behind, so reading ahead would be wasted.
  if (rounds_behind_ == 1) return 0;
  return std::max<std::int64_t>(4 * read_ahead_, 2);
}

/// This keeps the total cost of the snapshots close to the cost of the log itself.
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

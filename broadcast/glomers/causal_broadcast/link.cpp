#include "glomers/causal_broadcast/link.hpp"

#include <algorithm>

#include "glomers/ensure.hpp"

namespace glomers::causal_broadcast {

void Link::probe() {
  state_ = State::probe;
  must_probe_ = true;
}

Batch Link::send(const Logs& logs) {
  Batch batch;
  if (std::exchange(must_catch_up_, false)) batch.catch_up = true;
  if (batch.catch_up || has_entries_to_send()) encode(logs, batch);
  batch.from = incarnation_;
  batch.to = peer_incarnation_;
  batch.seq = seq_;
  batch.ack = applied_;
  must_ack_ = false;
  if (std::exchange(must_probe_, false)) batch.probe = true;
  batch.answers = std::exchange(must_answer_, std::nullopt);
  if (batch.answers) {
    batch.versions.emplace();
    for (const auto& [id, log] : logs) batch.versions->push_back({id, log.last});
  }
  return batch;
}

void Link::encode(const Logs& logs, Batch& batch) {
  ensure(batch.catch_up || is_catch_up_acked(), "no batch overtakes a catch-up");
  auto& runs = batch.entries.emplace();
  std::vector<LogId> new_logs;
  for (const auto& [id, log] : logs) {
    Position& sent = sent_[id];
    Position next_in_run = 0;
    for (auto it = log.entries.upper_bound(sent); it != log.entries.end(); ++it) {
      const auto [alias, is_new] = aliases_.try_emplace(id, aliases_.size());
      if (is_new) new_logs.push_back(id);
      if (it->first != next_in_run) runs.push_back({alias->second, it->first});
      runs.back().push_back(it->second);
      next_in_run = it->first + 1;
    }
    sent = std::max(sent, log.last);
  }
  if (!new_logs.empty()) batch.logs = std::move(new_logs);
  has_unsent_ = false;
  ++seq_;
}

/// Whether the batch has entries, and builds only on what this node has applied.
bool Link::is_next(const Batch& batch) const {
  if (!batch.entries || !is_for_this_incarnation(batch)) return false;
  const std::int64_t applied = is_from_new_incarnation(batch) ? 0 : applied_;
  return batch.catch_up ? batch.seq > applied : batch.seq == applied + 1;
}

std::vector<LogId> Link::aliases_after(const Batch& batch) const {
  std::vector<LogId> aliases;
  if (!batch.catch_up && !is_from_new_incarnation(batch)) aliases = peer_aliases_;
  if (batch.logs) aliases.insert(aliases.end(), batch.logs->begin(), batch.logs->end());
  return aliases;
}

Link::Entries Link::decode(const Batch& batch) const {
  read_uint53(batch.seq, "seq");
  if (batch.versions)
    for (const auto& pair : *batch.versions)
      if (pair.size() != 2) throw_malformed("versions", "must consist of pairs");
  if (!is_next(batch)) return {};

  const std::vector<LogId> aliases = aliases_after(batch);
  for (const LogId log : aliases) read_uint53(log, "logs");
  Entries entries;
  for (const std::vector<Json>& run : *batch.entries) {
    if (run.size() < 3) throw_malformed("entries", "has a run without entries");
    const auto alias = static_cast<std::size_t>(read_uint53(run[0], "entries"));
    if (alias >= aliases.size()) throw_malformed("entries", "refers to an unknown log");
    Position position = read_uint53(run[1], "entries");
    for (auto value = run.begin() + 2; value != run.end(); ++value)
      entries.emplace_back(EntryId{aliases[alias], position++}, *value);
  }
  return entries;
}

void Link::receive(const Batch& batch, const Entries& entries) {
  // The peer has restarted, or this batch is from before its restart. Starting over is safe in
  // both cases.
  if (is_from_new_incarnation(batch)) {
    start_over();
    probe();
  }
  peer_incarnation_ = batch.from;

  // A batch for an earlier incarnation of this node builds on what that one held.
  if (!is_for_this_incarnation(batch)) {
    must_answer_ = batch.seq;
    return probe();
  }

  acked_ = std::clamp(batch.ack, acked_, seq_);
  if (state_ == State::catch_up && is_catch_up_acked()) state_ = State::replicate;
  // A catch-up may be large, so it is repeated only if the answer to a later probe shows its loss.
  if (batch.versions && batch.answers >= catch_up_seq_ && state_ != State::catch_up) resume(batch);
  if (batch.probe && state_ == State::probe) probe();  // the link seems to work again

  if (is_next(batch)) {
    for (const auto& [id, value] : entries) sent_[id.log] = std::max(sent_[id.log], id.position);
    peer_aliases_ = aliases_after(batch);
    applied_ = batch.seq;
    must_ack_ |= batch.catch_up.has_value();
  }
  // A gap is reported at once, but not in reply to such a report: that could go on forever.
  if (batch.probe || (batch.seq > applied_ && !batch.versions)) must_answer_ = batch.seq;
}

void Link::start_over() {
  applied_ = 0;
  peer_aliases_.clear();
  state_ = State::probe;
  has_unsent_ = true;
  if (std::exchange(must_catch_up_, false)) catch_up_seq_ = seq_;  // it will never be sent
}

/// Handles the peer's report of what it holds.
void Link::resume(const Batch& answer) {
  must_probe_ = false;
  if (answer.ack == seq_ && !has_unsent_) {  // nothing was lost; the reply was merely late
    state_ = State::replicate;
    return;
  }
  sent_.clear();
  for (const auto& pair : *answer.versions) sent_[pair[0]] = pair[1];
  aliases_.clear();
  state_ = State::catch_up;
  must_catch_up_ = true;
  catch_up_seq_ = seq_ + 1;
}

}  // namespace glomers::causal_broadcast

#include "glomers/shared_log/shared_log.hpp"

#include <algorithm>

namespace glomers {

using namespace shared_log;

namespace {

/// A few rounds on a fast network, so that the reads of a busy node are free.
constexpr Time max_staleness = 15ms;
/// A node that has been idle for this long looks for a leader, and catches up, before it appends.
constexpr Time max_idle_time = 10s;
/// If the snapshot includes a node's proposal, that is usually within this many missing pages.
constexpr std::int64_t pages_to_proposal = 3;
/// How often the work of expired requests is dropped while no round ends.
constexpr Time drop_interval = 1s;

}  // namespace

SharedLog::SharedLog(Node& node, const Options& options)
    : node_(node),
      linger_(options.linger),
      state_({options.apply, options.check, options.save, options.load},
             std::to_string(node.random().next() >> 16)),
      store_(node, [this](const Page& page) { state_.check(page); }),
      appender_(node, store_, state_,
                {.wake = [this] { schedule_round(); },
                 .round_age = [this] { return round_age(); },
                 .linger = linger_}) {}

void SharedLog::submit(Json command, Done done) {
  check_size(command, "the command");
  state_.check_command(command);
  waiting_.push_back({std::move(command), node_.current_request(), std::move(done)});
  drop_expired_later();
  schedule_round();
}

void SharedLog::read(std::function<void()> done) {
  const Time oldest = node_.now() - std::min<Time>(max_staleness + 2 * store_.rtt().srtt(), 1s);
  if (oldest <= up_to_date_at_) return done();
  readers_.emplace(oldest, Reader{node_.current_request(), std::move(done)});
  drop_expired_later();
  schedule_round();
}

// Expiry.

/// The proposal is never dropped: it may already be in the log.
void SharedLog::drop_expired() {
  const auto has_expired = [this](const auto& work) {
    return work.request && node_.has_expired(*work.request);
  };
  const std::size_t dropped =
      std::erase_if(waiting_, has_expired) +
      std::erase_if(readers_, [&](const auto& entry) { return has_expired(entry.second); });
  if (dropped > 0) node_.log("dropped " + std::to_string(dropped) + " expired commands and reads");
}

void SharedLog::drop_expired_later() {
  if (is_drop_scheduled_ || (waiting_.empty() && readers_.empty())) return;
  is_drop_scheduled_ = true;
  node_.after_detached(drop_interval, [this] {
    is_drop_scheduled_ = false;
    drop_expired();
    drop_expired_later();
  });
}

// Rounds.

void SharedLog::enter(Phase phase) {
  ensure(phase > phase_, "a round passes through its phases in order");
  phase_ = phase;
}

Time SharedLog::round_age() const {
  return phase_ == Phase::between_rounds ? 0s : node_.now() - round_began_at_;
}

/// Begins a round if there is work, once the previous round and the pause after it are over.
void SharedLog::schedule_round() {
  if (phase_ != Phase::between_rounds || (!has_commands() && readers_.empty())) return;
  node_.cancel(round_timer_);
  const Time due = std::max(next_round_at_, appender_.seeks_leader_until());
  if (node_.now() < due) {
    round_timer_ = node_.after_detached(due - node_.now(), [this] { schedule_round(); });
    return;
  }
  node_.run_as_handler(nullptr, [this] { begin_round(); });  // a round belongs to no request
}

void SharedLog::begin_round() {
  round_began_at_ = node_.now();
  const bool was_idle = node_.now() > round_ended_at_ + max_idle_time;
  if (was_idle) appender_.seek_leader();
  if (was_idle || !has_commands())
    read_tail([this] { catch_up(); });
  else if (appender_.should_read_tail())
    read_tail([this] { append_or_catch_up(); });
  else
    append();
}

void SharedLog::read_tail(std::function<void()> next) {
  enter(Phase::reading_tail);
  store_.read_tail(std::move(next));
}

/// Any missing pages are read after the append, or another writer would get in between.
void SharedLog::append_or_catch_up() {
  state_.learn(store_.tail());
  if (!has_commands() || !appender_.should_read_tail()) return catch_up();
  append();
}

void SharedLog::append() {
  enter(Phase::appending);
  if (!state_.proposal() && (!waiting_.empty() || !readers_.empty())) propose();
  appender_.attempt([this](Outcome outcome) {
    next_round_at_ = node_.now() + pause_after(outcome);
    if (outcome == Outcome::unknown) return store_.read_tail([this] { catch_up(); });
    catch_up();
  });
}

/// All that is in the log now will precede the batch, so even an empty one serves the readers.
void SharedLog::propose() {
  drop_expired();
  std::vector<Json> commands;
  std::vector<Submission> submissions;
  for (std::size_t bytes = 0; !waiting_.empty() && bytes < max_value_bytes; waiting_.pop_front()) {
    bytes += footprint(commands.emplace_back(std::move(waiting_.front().command)));
    submissions.push_back(std::move(waiting_.front()));
  }
  proposal_expires_at_ = long_ago;
  for (const auto& [command, request, done] : submissions)
    proposal_expires_at_ = std::max(proposal_expires_at_, request ? request->expires_at : never);
  const auto on_applied = [this, submissions, proposed_at = node_.now()](const auto& outcomes) {
    up_to_date_at_ = std::max(up_to_date_at_, proposed_at);
    for (std::size_t i = 0; i < outcomes.size(); ++i)
      node_.run_as_handler(submissions[i].request, [&] {
        if (outcomes[i].error) std::rethrow_exception(outcomes[i].error);
        submissions[i].done(outcomes[i].result);
      });
  };
  state_.propose(std::move(commands), on_applied);
}

Time SharedLog::pause_after(Outcome outcome) const {
  if (outcome == Outcome::unknown) return 0s;  // the commands have waited long enough
  if (outcome != Outcome::won_race) return linger_;
  if (node_.ids().size() == 1) return 0s;  // there are no other nodes to wait for
  // The winner's rounds are longer than the loser's, so the loser soon finds a gap between them.
  return linger_ + (appender_.is_contended() ? store_.rtt().srtt() / 2 : 0s);
}

void SharedLog::end_round() {
  drop_expired();
  while (!readers_.empty() && readers_.begin()->first <= up_to_date_at_) {
    const Reader reader = std::move(readers_.extract(readers_.begin()).mapped());
    node_.run_as_handler(reader.request, reader.done);
  }
  appender_.on_caught_up();
  phase_ = Phase::between_rounds;
  round_ended_at_ = node_.now();
  schedule_round();
}

// Catching up.

/// Applies the log up to the end of the store's tail, and ends the round.
void SharedLog::catch_up() {
  enter(Phase::catching_up);
  fetch_missing();
}

void SharedLog::fetch_missing(bool may_use_snapshot, std::int64_t max_pages) {
  state_.learn(store_.tail());
  if (may_use_snapshot && state_.is_far_behind(missing_pages())) return read_snapshot();
  if (missing_pages() > 0) return read_pages(may_use_snapshot, max_pages);
  up_to_date_at_ = std::max(up_to_date_at_, store_.tail_seen_at());
  save_snapshot_if_due();
  end_round();
}

void SharedLog::read_snapshot() {
  node_.log("catches up on " + std::to_string(missing_pages()) + " pages");
  store_.read_snapshot([this](const Json& snapshot) {
    std::int64_t max_pages = read_ahead;
    const bool may_skip_proposal = node_.now() >= proposal_expires_at_;
    try {
      if (state_.restore(snapshot.get<LogSnapshot>(), may_skip_proposal))
        node_.log("loaded the snapshot at page " + std::to_string(state_.open_page()));
      else if (state_.proposal())
        max_pages = pages_to_proposal;
    } catch (const InvariantError&) {
      throw;
    } catch (const std::exception& error) {
      node_.log(std::string("cannot use the snapshot: ") + error.what());
    }
    fetch_missing(/*may_use_snapshot=*/false, max_pages);
  });
}

void SharedLog::read_pages(bool may_use_snapshot, std::int64_t max_pages) {
  const auto on_read = [=, this](const Segment& pages) {
    const bool had_proposal = state_.proposal().has_value();  // it may have ruled out the snapshot
    state_.learn(pages);
    const std::int64_t next_max = max_pages < read_ahead ? read_ahead : max_pages * read_ahead;
    fetch_missing(may_use_snapshot || (had_proposal && !state_.proposal()), next_max);
  };
  store_.read_pages(state_.open_page(), std::min(missing_pages(), max_pages), on_read);
}

/// After a pause, a node may wrongly take itself for the last writer, and must not replace a newer
/// snapshot with its own.
void SharedLog::save_snapshot_if_due() {
  const bool is_writer = state_.last_writer() == node_.index() && store_.is_tail_recent();
  if (!is_writer || !state_.is_snapshot_due()) return;
  node_.log("saves a snapshot at page " + std::to_string(state_.open_page()));
  // If `save` throws, the log goes on without the snapshot.
  node_.run_as_handler(nullptr, [this] { store_.write_snapshot(state_.save()); });
}

}  // namespace glomers

#include "glomers/shared_log/shared_log.hpp"

#include <algorithm>

namespace glomers {

using namespace shared_log;

namespace {

/// A few rounds on a fast network, so that the reads of a busy node are free.
constexpr Time max_staleness = 15ms;
/// A node that has been idle for this long catches up before it proposes a batch. Otherwise the
/// snapshot might include the batch, and the node would have to read every page.
constexpr Time max_idle_time = 10s;
/// A starting node reads the pages after the snapshot, so there should be few of them.
constexpr std::size_t min_bytes_between_snapshots = 8 * page_bytes;

}  // namespace

SharedLog::SharedLog(Node& node, const Options& options)
    : node_(node),
      state_({options.apply, options.check, options.save, options.load},
             std::to_string(node.random().next() >> 16)),
      store_(node, [this](const Page& page) { state_.check(page); }),
      appender_(node, store_, state_, options.linger, [this] { start_round(); }) {}

void SharedLog::submit(Json command, Done done) {
  check_size(command, "the command");
  state_.check_command(command);
  waiting_.push_back({std::move(command), node_.current_request(), std::move(done)});
  start_round();
}

void SharedLog::read(std::function<void()> done) {
  const Time oldest = node_.now() - std::min<Time>(max_staleness + 2 * store_.rtt().srtt(), 1s);
  if (oldest <= up_to_date_at_) return done();
  readers_.emplace(oldest, [this, request = node_.current_request(), done = std::move(done)] {
    node_.run_as_handler(request, done);
  });
  start_round();
}

// Rounds.

/// Starts a round if there is work, and the previous round and the pause after it are over.
void SharedLog::start_round() {
  if (appender_.is_in_round() || (!has_commands() && readers_.empty())) return;
  node_.cancel(round_timer_);
  if (node_.now() < appender_.next_round_at()) {
    round_timer_ =
        node_.after_detached(appender_.next_round_at() - node_.now(), [this] { start_round(); });
    return;
  }
  node_.run_as_handler(nullptr, [this] { run_round(); });  // a round belongs to no request
}

void SharedLog::run_round() {
  appender_.begin_round();
  const bool was_idle = node_.now() > round_ended_at_ + max_idle_time;
  if (was_idle) appender_.seek_leader();
  if (was_idle || !has_commands()) return store_.read_tail([this] { catch_up(); });
  if (!appender_.should_read_tail()) return append();
  store_.read_tail([this] {
    state_.learn(store_.tail());
    // Any missing pages are read afterwards, or another writer would get in between.
    has_commands() && appender_.should_read_tail() ? append() : catch_up();
  });
}

void SharedLog::append() {
  if (!state_.proposal() && (!waiting_.empty() || !readers_.empty())) propose();
  appender_.attempt([this] { catch_up(); });
}

/// All that is in the log now will precede the batch, so even an empty one serves the readers.
void SharedLog::propose() {
  std::vector<Json> commands;
  std::vector<Submission> submissions;
  for (std::size_t bytes = 0; !waiting_.empty() && bytes < max_value_bytes; waiting_.pop_front()) {
    bytes += footprint(commands.emplace_back(std::move(waiting_.front().command)));
    submissions.push_back(std::move(waiting_.front()));
  }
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

void SharedLog::end_round() {
  while (!readers_.empty() && readers_.begin()->first <= up_to_date_at_)
    readers_.extract(readers_.begin()).mapped()();
  appender_.end_round();
  round_ended_at_ = node_.now();
  start_round();
}

// Catching up.

/// Applies the log up to the end of the store's tail, and ends the round.
void SharedLog::catch_up(bool may_use_snapshot, std::int64_t max_pages) {
  state_.learn(store_.tail());
  // Unless the node is this far behind, the snapshot may be older than its own state.
  const std::size_t far_behind = 2 * bytes_between_snapshots() / state_.last_page_bytes();
  if (may_use_snapshot && std::cmp_greater(missing_pages(), far_behind)) return read_snapshot();
  if (missing_pages() > 0) return read_pages(may_use_snapshot, max_pages);
  up_to_date_at_ = std::max(up_to_date_at_, store_.tail_seen_at());
  if (state_.last_writer() == node_.index() &&
      state_.bytes_since_snapshot() >= bytes_between_snapshots()) {
    node_.log("saves a snapshot at page " + std::to_string(state_.open_page()));
    // If `save` throws, the log goes on without the snapshot.
    node_.run_as_handler(nullptr, [this] { store_.write_snapshot(state_.save()); });
  }
  end_round();
}

void SharedLog::read_snapshot() {
  node_.log("catches up on " + std::to_string(missing_pages()) + " pages");
  store_.read_snapshot([this](const Result<LogSnapshot>& snapshot) {
    try {
      if (state_.restore(snapshot.get()))
        node_.log("loaded the snapshot at page " + std::to_string(state_.open_page()));
    } catch (const InvariantError&) {
      throw;
    } catch (const std::exception& error) {
      node_.log(std::string("cannot use the snapshot: ") + error.what());
    }
    catch_up(/*may_use_snapshot=*/false);
  });
}

void SharedLog::read_pages(bool may_use_snapshot, std::int64_t max_pages) {
  const auto on_read = [=, this](const Segment& pages) {
    const bool had_proposal = state_.proposal().has_value();  // it may have ruled out the snapshot
    state_.learn(pages);
    catch_up(may_use_snapshot || (had_proposal && !state_.proposal()), max_pages * read_ahead);
  };
  store_.read_pages(state_.open_page(), std::min(missing_pages(), max_pages), on_read);
}

/// The log grows by the size of a snapshot before the next, so snapshots cost about as many bytes
/// as the log itself.
std::size_t SharedLog::bytes_between_snapshots() const {
  return std::max(min_bytes_between_snapshots, state_.snapshot_bytes());
}

}  // namespace glomers

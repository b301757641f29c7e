#include "glomers/shared_log/shared_log.hpp"

#include <algorithm>

namespace glomers {
namespace {

/// A few rounds on a fast network, so that the reads of a busy node are free.
constexpr Time max_staleness = 15ms;
/// A node that has been idle for this long catches up before it proposes a batch. Otherwise the
/// snapshot might include the batch, and the node would have to read every page.
constexpr Time max_state_age = 10s;
/// A starting node reads the pages after the snapshot, so there should be few of them.
constexpr std::size_t min_bytes_between_snapshots = 8 * page_bytes;
constexpr std::int64_t max_parallel_reads = 64;

std::string new_session(Random random) {
  random.next();  // the node's first msg_id
  return std::to_string(random.next() >> 16);
}

}  // namespace

SharedLog::SharedLog(Node& node, const Options& options)
    : node_(node),
      state_({options.apply, options.check, options.save, options.load},
             new_session(node.random())),
      store_(node, [this](const Page& page) { state_.check(page); }),
      appender_(node, store_, state_, options.linger) {
  appender_.on_batches = [this] { start_round(); };
}

void SharedLog::submit(Json command, Done done) {
  state_.check_command(command);
  commands_.push_back(std::move(command));
  callbacks_.push_back(std::move(done));
  start_round();
}

void SharedLog::read(std::function<void()> done) {
  const Time oldest = node_.now() - max_staleness - 2 * store_.rtt;
  if (oldest <= up_to_date_at_) return done();
  readers_.emplace(oldest, std::move(done));
  start_round();
}

// Rounds.

/// Starts a round if there is work, and the previous round and the pause after it are over.
void SharedLog::start_round() {
  if (appender_.is_in_round() || (!has_commands() && readers_.empty())) return;
  if (has_commands()) appender_.start();
  node_.cancel(round_timer_);
  if (node_.now() < appender_.next_round_at()) {
    round_timer_ = node_.after(appender_.next_round_at() - node_.now(), [this] { start_round(); });
    return;
  }
  appender_.begin_round();
  const auto is_old = [this] { return node_.now() > up_to_date_at_ + max_state_age; };
  if (has_commands() && !is_old() && !appender_.should_read_tail()) return append();
  store_.read_tail([this, is_old] {
    state_.learn(store_.tail());
    const bool needs_snapshot = is_old() && missing_pages() > max_parallel_reads;
    if (has_commands() && appender_.should_read_tail() && !needs_snapshot) return append();
    catch_up();
  });
}

void SharedLog::append() {
  if (!state_.proposal() && (!commands_.empty() || !readers_.empty())) propose();
  appender_.attempt([this](bool has_new_tail) { has_new_tail ? catch_up() : end_round(); });
}

/// All that is in the log now will precede the batch, so even an empty one serves the readers.
void SharedLog::propose() {
  const auto on_applied = [this, callbacks = std::exchange(callbacks_, {}),
                           proposed_at = node_.now()](const StateMachine::Results& results) {
    up_to_date_at_ = std::max(up_to_date_at_, proposed_at);
    for (std::size_t i = 0; i < results.size(); ++i)
      node_.run_as_handler(nullptr, [&] { callbacks[i](results[i]); });
  };
  state_.propose(std::exchange(commands_, {}), on_applied);
}

void SharedLog::end_round() {
  while (!readers_.empty() && readers_.begin()->first <= up_to_date_at_)
    node_.run_as_handler(nullptr, readers_.extract(readers_.begin()).mapped());
  appender_.end_round();
  start_round();
}

// Catching up.

/// Applies the log up to the end of the store's tail, and ends the round.
void SharedLog::catch_up() {
  state_.learn(store_.tail());
  // Unless the node is this far behind, the snapshot may be older than its own state.
  if (std::cmp_greater(missing_pages(), 2 * bytes_between_snapshots() / page_bytes))
    return read_snapshot();
  if (missing_pages() > 0) return read_pages();
  up_to_date_at_ = std::max(up_to_date_at_, store_.tail_seen_at());
  if (store_.tail().writer == node_.index() &&
      state_.bytes_since_snapshot() >= bytes_between_snapshots())
    store_.write_snapshot(state_.save());
  end_round();
}

void SharedLog::read_snapshot() {
  store_.read_snapshot([this](const Result<LogSnapshot>& snapshot) {
    try {
      state_.restore(snapshot.get());
    } catch (const std::exception& error) {
      node_.log(std::string("cannot use the snapshot: ") + error.what());
    }
    read_pages();
  });
}

void SharedLog::read_pages() {
  if (missing_pages() <= 0) return catch_up();
  const auto on_read = [this](const Segment& pages) {
    const bool had_proposal = state_.proposal().has_value();
    state_.learn(pages);
    if (had_proposal && !state_.proposal()) return catch_up();  // the snapshot is now usable
    read_pages();
  };
  store_.read_pages(state_.open_page(), std::min(missing_pages(), max_parallel_reads), on_read);
}

/// The log grows by the size of a snapshot before the next, so snapshots cost about as many bytes
/// as the log itself.
std::size_t SharedLog::bytes_between_snapshots() const {
  return std::max(min_bytes_between_snapshots, state_.snapshot_bytes());
}

}  // namespace glomers

#include "glomers/shared_log/state_machine.hpp"

#include <algorithm>

#include "glomers/ensure.hpp"

namespace glomers::shared_log {
namespace {

/// A starting node reads the pages after the snapshot, so there should be few of them.
constexpr std::size_t min_bytes_between_snapshots = 8 * page_bytes;

std::int64_t last_batch(const Sessions& sessions, const std::string& session) {
  const auto found = sessions.find(session);
  return found == sessions.end() ? 0 : found->second;
}

}  // namespace

StateMachine::StateMachine(Application application, std::string session)
    : application_(std::move(application)), session_(std::move(session)) {
  ensure(application_.apply && application_.save && application_.load,
         "a SharedLog has the options `apply`, `save` and `load`");
}

void StateMachine::propose(std::vector<Json> commands, std::function<void(const Outcomes&)> done) {
  ensure(!proposal_, "S2: a session proposes one batch at a time");
  proposal_ = {session_, last_batch(sessions_, session_) + 1, std::move(commands)};
  on_applied_ = std::move(done);
}

void StateMachine::check(const Page& batches) const {
  for (const CommandBatch& batch : batches) {
    for (const Json& command : batch.commands) check_command(command);
    if (batch.session == session_ && !is_applied(batch) && !is_proposal(batch))
      throw_malformed("batches", "has one in this node's session that this node did not send");
  }
}

void StateMachine::learn(const Segment& segment) {
  if (segment.first_page > open_page()) return;
  Page& applied = open_.pages.back();
  for (std::int64_t number = open_page(); number <= segment.open_page(); ++number) {
    const Page& page = segment.page(number);
    for (std::size_t i = 0; i < std::min(page.size(), applied.size()); ++i)
      ensure(page[i].id() == applied[i].id(), "S1: all copies of a page agree", "page", number);
    for (std::size_t i = applied.size(); i < page.size(); ++i) {
      applied.push_back(page[i]);
      open_.writer = segment.writer;
      if (!is_applied(page[i])) apply(page[i]);
    }
    if (number < segment.open_page()) close_page();
  }
}

void StateMachine::apply(const CommandBatch& batch) {
  ensure(batch.number > sessions_[batch.session], "S2: each batch is applied once");
  sessions_[batch.session] = batch.number;
  Outcomes outcomes;
  for (const Json& command : batch.commands) {
    Outcome outcome = run(command);
    if (batch.session == session_) outcomes.push_back(std::move(outcome));
  }
  if (batch.session != session_) return;
  ensure(is_proposal(batch), "S3: only its own batch completes a proposal");
  proposal_.reset();
  std::exchange(on_applied_, nullptr)(outcomes);
}

/// A command that throws does so on every node, and fails alone. But memory may run out on just
/// one.
StateMachine::Outcome StateMachine::run(const Json& command) {
  try {
    return {application_.apply(command), nullptr};
  } catch (const InvariantError&) {
    throw;
  } catch (const std::bad_alloc&) {
    throw;
  } catch (...) {
    return {nullptr, std::current_exception()};
  }
}

bool StateMachine::is_proposal(const CommandBatch& batch) const {
  return proposal_ && batch.id() == proposal_->id() &&
         batch.commands.size() == proposal_->commands.size();
}

bool StateMachine::is_applied(const CommandBatch& batch) const {
  return batch.number <= last_batch(sessions_, batch.session);
}

bool StateMachine::is_applied(const Page& batches) const {
  return std::ranges::all_of(batches, [this](const CommandBatch& it) { return is_applied(it); });
}

void StateMachine::close_page() {
  recent_.push_back(to_text(std::exchange(open_.pages.back(), {})));
  last_page_bytes_ = recent_.back().size();
  recent_bytes_ += last_page_bytes_;
  bytes_since_snapshot_ += last_page_bytes_;
  ++open_.first_page;
}

void StateMachine::trim_recent_pages(std::size_t max_bytes) {
  for (; recent_bytes_ > max_bytes; recent_.pop_front()) recent_bytes_ -= recent_.front().size();
}

Segment StateMachine::applied_since(std::int64_t page) const {
  const std::int64_t count = open_page() - page;
  if (count < 0 || count > std::ssize(recent_)) return open_;
  Segment segment = {page, {}, open_.writer};
  for (auto text = recent_.end() - count; text != recent_.end(); ++text)
    segment.pages.push_back(read_value<Page>(Json::parse(*text), "page"));
  segment.pages.push_back(open_.pages.back());
  return segment;
}

Json StateMachine::save() {
  bytes_since_snapshot_ = 0;
  Json snapshot = LogSnapshot{open_page(), sessions_, application_.save()};
  snapshot_bytes_ = to_text(snapshot).size();
  return snapshot;
}

/// The snapshot may include a part of its open page. S2 then skips those batches.
bool StateMachine::restore(const LogSnapshot& snapshot, bool may_skip_proposal) {
  snapshot_bytes_ = to_text(snapshot).size();
  if (snapshot.open_page <= open_page()) return false;
  const std::int64_t own_batch = last_batch(snapshot.sessions, session_);
  const bool skips_proposal = may_skip_proposal && proposal_ && own_batch == proposal_->number;
  if (own_batch != last_batch(sessions_, session_) && !skips_proposal) return false;
  application_.load(snapshot.state);
  if (skips_proposal) proposal_.reset();
  sessions_ = snapshot.sessions;
  open_ = {.first_page = snapshot.open_page, .writer = open_.writer};
  recent_.clear();
  recent_bytes_ = bytes_since_snapshot_ = 0;
  return true;
}

/// The log grows by the size of a snapshot before the next, so snapshots cost about as many bytes
/// as the log itself.
std::size_t StateMachine::bytes_between_snapshots() const {
  return std::max(min_bytes_between_snapshots, snapshot_bytes_);
}

/// Unless a node is this far behind, the snapshot may be older than its own state.
bool StateMachine::is_far_behind(std::int64_t missing_pages) const {
  return std::cmp_greater(missing_pages, 2 * bytes_between_snapshots() / last_page_bytes_);
}

}  // namespace glomers::shared_log

#include "tests/eddy/examples/raft/raft.hpp"

#include <algorithm>
#include <functional>

#include "glomers/ensure.hpp"

// Comments in quotation marks are sentences of figure 2, shortened.

namespace raft {
namespace {

/// A follower waits for up to twice as long. Four heartbeats may be lost before it stands for
/// election.
constexpr Time election_timeout = 400ms;
constexpr Time heartbeat_interval = 100ms;

/// Bounds the size of a message to a follower that is far behind.
constexpr Index max_entries_per_message = 8;

/// The greatest value that a majority has reached.
template <class T>
T of_majority(std::vector<T> values) {
  std::sort(values.begin(), values.end(), std::greater());
  return values[values.size() / 2];
}

}  // namespace

Raft::Raft(ServerId self, std::size_t server_count, Random random, Time now)
    : self_(self), server_count_(server_count), random_(random), now_(now) {
  follow(std::nullopt);
}

void Raft::receive(ServerId from, const RaftMessage& message, Time now) {
  now_ = now;
  // Section 6: otherwise a server that does not hear the leader would depose it again and again.
  if (std::holds_alternative<RequestVote>(message) && has_leader()) return;
  std::visit(
      [&](const auto& any) {
        // "If a request or response contains a higher term: set currentTerm to it, convert to
        // follower."
        if (any.term > current_term_) enter_term(any.term);
        handle(from, any);
      },
      message);
}

void Raft::advance(Time now) {
  now_ = now;
  if (now_ < due_) return;
  if (role_ == Role::leader)
    replicate();
  else
    start_election();
}

// Elections (section 5.2). ------------------------------------------------------------------------

bool Raft::has_leader() const {
  return role_ == Role::leader || (leader_ && now_ < leader_heard_at_ + election_timeout);
}

void Raft::follow(std::optional<ServerId> leader) {
  role_ = Role::follower;
  leader_ = leader;
  pending_reads_.clear();
  due_ = now_ + random_.between(election_timeout, 2 * election_timeout);
}

/// A running election timer is not reset. Otherwise a candidate whose log is behind, and which
/// therefore cannot win, would keep the others from standing for election.
void Raft::enter_term(Term term) {
  const bool was_leader = role_ == Role::leader;
  const Time election_due = due_;
  vote(term, std::nullopt);
  follow(std::nullopt);
  if (!was_leader) due_ = election_due;
}

/// "On conversion to candidate: increment currentTerm, vote for self, reset election timer, send
/// RequestVote to all other servers."
void Raft::start_election() {
  follow(std::nullopt);
  role_ = Role::candidate;
  vote(current_term_ + 1, self_);
  votes_ = {self_};
  for (ServerId to = 0; to < server_count_; ++to)
    if (to != self_) send(to, RequestVote{current_term_, last_index(), log_.back().term});
  lead_if_elected();
}

void Raft::handle(ServerId from, const RequestVote& request) {
  // "Reply false if term < currentTerm. If votedFor is null or candidateId, and the candidate's log
  // is at least as up-to-date as the receiver's, grant vote."
  const bool granted = request.term == current_term_ && (!voted_for_ || voted_for_ == from) &&
                       std::pair(request.last_log_term, request.last_log_index) >=
                           std::pair(log_.back().term, last_index());
  if (granted) {
    vote(current_term_, from);
    follow(std::nullopt);
  }
  send(from, Vote{current_term_, granted});
}

void Raft::handle(ServerId from, const Vote& vote) {
  if (role_ != Role::candidate || vote.term != current_term_ || !vote.granted) return;
  votes_.insert(from);
  lead_if_elected();
}

/// "If votes are received from a majority of servers: become leader."
void Raft::lead_if_elected() {
  if (2 * votes_.size() <= server_count_) return;
  role_ = Role::leader;
  leader_ = self_;
  next_index_.assign(server_count_, last_index() + 1);
  match_index_.assign(server_count_, 0);
  heard_at_.assign(server_count_, now_);
  acked_round_.assign(server_count_, 0);
  // Section 8: committing an entry of its own term commits all entries before it.
  append({current_term_, nullptr});
  replicate();
}

// The log (section 5.3). --------------------------------------------------------------------------

bool Raft::propose(Json command, Time now) {
  now_ = now;
  if (role_ != Role::leader) return false;
  append({current_term_, std::move(command)});
  replicate();
  return true;
}

/// Sends each follower its next entries. Without any, this is a heartbeat.
void Raft::replicate() {
  heard_at_[self_] = now_;
  match_index_[self_] = last_index();
  acked_round_[self_] = round_;
  // A leader that no majority replies to would keep clients waiting in vain.
  if (of_majority(heard_at_) + election_timeout < now_) return follow(std::nullopt);
  due_ = now_ + heartbeat_interval;
  for (ServerId to = 0; to < server_count_; ++to)
    if (to != self_) send_entries(to);
  advance_commit_index();
  confirm_reads();
}

/// Does not wait for earlier messages to be acknowledged. If one is lost, the follower rejects the
/// next.
void Raft::send_entries(ServerId to) {
  const Index prev = next_index_[to] - 1;
  const Index last = std::min(prev + max_entries_per_message, last_index());
  send(to, AppendEntries{current_term_, prev, entry(prev).term,
                         std::vector<Entry>(log_.begin() + prev + 1, log_.begin() + last + 1),
                         commit_index_, round_});
  next_index_[to] = last + 1;
}

void Raft::handle(ServerId from, const AppendEntries& request) {
  // "Reply false if term < currentTerm." The sender may lead the current term by now, so the reply
  // must not confirm a round.
  if (request.term < current_term_) return send(from, Appended{current_term_, false, 0, 0});
  ensure(role_ != Role::leader, "a term has one leader", "term", current_term_);
  follow(from);
  leader_heard_at_ = now_;
  // "Reply false if log doesn't contain an entry at prevLogIndex whose term matches prevLogTerm."
  if (request.prev_log_index > last_index())
    return send(from, Appended{current_term_, false, last_index(), request.round});
  if (entry(request.prev_log_index).term != request.prev_log_term)  // committed entries do match
    return send(from, Appended{current_term_, false, commit_index_, request.round});
  Index index = request.prev_log_index;
  for (const Entry& sent : request.entries) {
    ++index;
    if (index <= last_index() && entry(index).term == sent.term) continue;
    // "If an existing entry conflicts with a new one, delete it and all that follow it. Append any
    // new entries not already in the log."
    if (index <= last_index()) delete_from(index);
    append(sent);
  }
  // "If leaderCommit > commitIndex, set commitIndex = min(leaderCommit, index of last new entry)."
  commit_index_ = std::max(commit_index_, std::min(request.leader_commit, index));
  send(from, Appended{current_term_, true, index, request.round});
}

void Raft::handle(ServerId from, const Appended& reply) {
  if (role_ != Role::leader || reply.term != current_term_) return;
  heard_at_[from] = now_;
  acked_round_[from] = std::max(acked_round_[from], reply.round);
  if (reply.success)
    match_index_[from] = std::max(match_index_[from], reply.index);
  else
    next_index_[from] = std::max(match_index_[from], reply.index) + 1;
  if (next_index_[from] <= last_index()) send_entries(from);
  advance_commit_index();
  confirm_reads();
}

/// "If there exists an N such that N > commitIndex, a majority of matchIndex[i] >= N, and
/// log[N].term == currentTerm: set commitIndex = N."
void Raft::advance_commit_index() {
  const Index n = of_majority(match_index_);
  if (n > commit_index_ && entry(n).term == current_term_) commit_index_ = n;
}

// Reads (ReadIndex: section 6.4 of Ongaro's dissertation). ----------------------------------------

bool Raft::read(Json id, Time now) {
  now_ = now;
  if (role_ != Role::leader) return false;
  pending_reads_.emplace_back(++round_, std::move(id));
  replicate();
  return true;
}

/// A read may be served once a majority has replied to a message sent after it began: no newer
/// leader had committed anything by then. The read index is the current commit index, because
/// committed commands are applied before reads are served.
void Raft::confirm_reads() {
  // Until it commits an entry of its own term, a leader does not know what is committed.
  if (entry(commit_index_).term != current_term_) return;
  const Round confirmed = of_majority(acked_round_);
  for (; !pending_reads_.empty() && pending_reads_.front().first <= confirmed;
       pending_reads_.pop_front())
    output_.reads.push_back(std::move(pending_reads_.front().second));
}

// Persistent state, and output. -------------------------------------------------------------------

void Raft::vote(Term term, std::optional<ServerId> candidate) {
  current_term_ = term;
  voted_for_ = candidate;
  is_changed_ = true;
}

void Raft::append(Entry entry) {
  log_.push_back(std::move(entry));
  is_changed_ = true;
}

void Raft::delete_from(Index index) {
  ensure(index > commit_index_, "committed entries are never deleted", "entry", index);
  log_.resize(static_cast<std::size_t>(index));
  unchanged_to_ = std::min(unchanged_to_, index - 1);
}

Raft::Output Raft::take_output() {
  if (std::exchange(is_changed_, false)) {
    output_.record = {
        {"term", current_term_},
        {"vote", voted_for_ ? Json(*voted_for_) : Json()},
        {"after", unchanged_to_},
        {"entries", std::vector<Entry>(log_.begin() + unchanged_to_ + 1, log_.end())}};
    unchanged_to_ = last_index();
  }
  while (last_applied_ < commit_index_) output_.committed.push_back(entry(++last_applied_).command);
  return std::exchange(output_, {});
}

void Raft::restore(const Json& record) {
  current_term_ = record.at("term");
  voted_for_.reset();
  if (!record.at("vote").is_null()) voted_for_ = record.at("vote").get<ServerId>();
  log_.resize(record.at("after").get<std::size_t>() + 1);
  for (const Json& each : record.at("entries")) log_.push_back(each.get<Entry>());
  unchanged_to_ = last_index();
}

}  // namespace raft

#include "glomers/shared_log/appender.hpp"

#include <algorithm>

namespace glomers {
namespace {

/// How many nodes a node without a leader probes at first. If half of the cluster is unreachable,
/// it reaches none of them in 1 case of 16.
constexpr std::size_t first_choices = 4;
/// A leader may answer probes and still be too slow, for example if it is far from lin-kv. After
/// this many failures in a row, a node appends by itself. A few are normal under contention.
constexpr int max_failed_forwards = 5;
/// How often a writer reads the mailbox: rarely on a fast network, and after each append on a slow
/// one, where a node can afford few lost races.
constexpr Time mailbox_interval = 333ms;
constexpr Time max_mailbox_age = 5s;
constexpr Time max_busy_gap = 1s;

void check_sender(const Node& node, const Message& request) {
  if (!node.is_node(request.src) || request.src == node.id())
    throw RpcError(ErrorCode::not_supported, "only other nodes may send this message");
}

}  // namespace

Appender::Appender(Node& node, LogStore& store, StateMachine& state, Time linger)
    : node_(node), store_(store), state_(state), linger_(linger) {
  state.on_batch = [this] { probe(state_.last_writer()); };
  node.on_init([this] { leader_ = node_.index(); });
  node.on("forward", [this](const Message& request) { on_forward(request); });
  node.on("probe", [this](const Message& request) {
    check_sender(node_, request);
    // A node whose round is overdue may be cut off from lin-kv, and must not attract followers.
    if (round_started_at_ < node_.now() - forward_timeout()) return;
    node_.reply(request, {{"type", "probe_ok"}});
  });
}

void Appender::attempt(const std::function<void(bool)>& done) {
  if (role_ == Role::follower) return forward(done);
  store_.append(pending_batches(), [this, done](bool succeeded) {
    succeeded ? on_race_won() : on_race_lost();
    done(true);
  });
}

void Appender::end_round() {
  std::erase_if(adopted_, [this](const auto& entry) { return state_.is_applied(entry.second); });
  answer_forwards();
  round_started_at_ = never;
}

Page Appender::pending_batches() const {
  Page batches;
  if (state_.proposal()) batches.push_back(*state_.proposal());
  for (const auto& [session, batch] : adopted_)
    if (!state_.is_applied(batch)) batches.push_back(batch);
  std::ranges::sort(batches, {}, &CommandBatch::session);
  return batches;
}

void Appender::adopt(const Page& batches) {
  for (const CommandBatch& batch : batches)
    if (!state_.is_proposal(batch) && batch.number > adopted_[batch.session].number)
      adopted_[batch.session] = batch;
}

// Leaders and followers.

void Appender::start() {
  if (role_ != Role::starting) return;
  role_ = Role::candidate;
  seek_leader();
}

void Appender::seek_leader() {
  for (std::size_t index = 0; index < first_choices; ++index) probe(index);
  if (!probed_.empty()) next_round_at_ = node_.now() + linger_;
}

/// Follows the node if it answers. Only a lower index can replace a leader, so two nodes that reach
/// each other never take turns, and forwards never go in circles.
void Appender::probe(std::size_t index) {
  if (index >= leader_ || !probed_.insert(index).second) return;
  const auto on_reply = [this, index](const RpcResult& reply) {
    probed_.erase(index);
    if (!reply.ok()) return;
    role_ = Role::follower;
    leader_ = std::min(leader_, index);
  };
  node_.rpc(node_.ids()[index], {{"type", "probe"}}, on_reply,
            {.timeout = store_.until_reply().timeout});
}

void Appender::forward(const std::function<void(bool)>& done) {
  const Page batches = pending_batches();
  const auto on_reply = [this, batches, done, sent = node_.now()](const RpcResult& reply) {
    Segment segment;
    try {
      read_value(reply.get().at("log"), "log", segment);
      for (const Page& page : segment.pages) state_.check(page);
    } catch (const std::exception& error) {
      on_forward_failed(error.what());
      return done(false);
    }
    failed_forwards_ = 0;
    store_.rtt = std::min(store_.rtt, node_.now() - sent);  // a follower may have no other samples
    next_round_at_ = node_.now() + linger_;
    state_.learn(segment);
    if (state_.is_applied(batches)) return done(false);
    store_.read_tail([done] { done(true); });
  };
  const Json body = {{"type", "forward"}, {"batches", batches}, {"page", state_.open_page()}};
  node_.rpc(node_.ids()[leader_], body, on_reply, {.timeout = forward_timeout()});
}

void Appender::on_forward_failed(const std::string& reason) {
  node_.log("a forward failed: " + reason);
  const std::size_t previous_leader = std::exchange(leader_, node_.index());
  role_ = Role::candidate;
  if (++failed_forwards_ % max_failed_forwards == 0) return;
  probe(previous_leader);  // it may just be slow
  seek_leader();
}

void Appender::on_forward(const Message& request) {
  check_sender(node_, request);
  Forward forward = {request, {}, read_uint53(request.body.at("page"), "page")};
  read_value(request.body.at("batches"), "batches", forward.batches);
  state_.check(forward.batches);
  adopt(forward.batches);
  forwards_[request.src] = std::move(forward);
  answer_forwards();
  on_batches();
}

/// Sends each follower whose batches are applied the pages that it lacks.
void Appender::answer_forwards() {
  std::erase_if(forwards_, [this](const auto& entry) {
    const auto& [request, batches, open_page] = entry.second;
    if (!state_.is_applied(batches)) return false;
    node_.reply(request, {{"type", "forward_ok"}, {"log", state_.applied_since(open_page)}});
    return true;
  });
}

/// A forward takes up to three round trips: its own, the leader's append that is in progress, and
/// the next one. Two more allow for contention. If the timeout is too short, the follower merely
/// finds the same leader again.
Time Appender::forward_timeout() const {
  return 100ms + linger_ + 5 * store_.rtt;
}

// Contention.

void Appender::on_race_won() {
  if (role_ == Role::candidate && !is_contended()) role_ = Role::leader;
  if (node_.ids().size() == 1) return;  // there are no other nodes to wait for
  read_mailbox();
  // The winner's rounds are longer than the loser's, so the loser soon finds a gap between them.
  next_round_at_ = node_.now() + linger_ + (is_contended() ? store_.rtt / 2 : 0s);
}

void Appender::on_race_lost() {
  if (role_ == Role::candidate) {
    // A node that still wins races must not overwrite the batches of one that never does.
    if (node_.now() > appended_at_ + mailbox_interval)
      lin_kv(node_).write("mailbox", pending_batches(), [](const RpcResult&) {});
    for (std::size_t index = 0; index < node_.index(); ++index) probe(index);
  }
  if (role_ == Role::leader) role_ = Role::candidate;
  contended_at_ = node_.now();
  next_round_at_ = node_.now() + linger_;
}

/// Another writer that is still busy shows itself again within a few of its rounds.
bool Appender::is_contended() const {
  return node_.now() < contended_at_ + 2 * forward_timeout();
}

/// A node may lose every race, especially if it is far from lin-kv. So it leaves its batches in the
/// *mailbox*, a key of lin-kv, and a winner appends them.
void Appender::read_mailbox() {
  const Time now = node_.now();
  const bool is_busy = now < std::exchange(appended_at_, now) + max_busy_gap;
  if (!is_busy || now < mailbox_read_at_ + mailbox_interval) return;
  if (now > std::exchange(mailbox_read_at_, now) + max_mailbox_age)
    return lin_kv(node_).write("mailbox", Page(), [](const RpcResult&) {});
  lin_kv(node_).read_or<Page>("mailbox", {}, [this](const Result<Page>& batches) {
    try {
      state_.check(batches.get());
    } catch (const std::exception& error) {
      return node_.log(std::string("cannot use the mailbox: ") + error.what());
    }
    if (state_.is_applied(batches.get())) return;
    contended_at_ = node_.now();
    adopt(batches.get());
    on_batches();
  });
}

}  // namespace glomers

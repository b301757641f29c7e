#include "glomers/causal_broadcast/send_policy.hpp"

#include <algorithm>

namespace glomers::causal_broadcast {
namespace {

using State = Link::State;

/// How long an acknowledgement may wait for a batch that carries it. A busy neighbour sends one
/// within this time, so acknowledgements cost no extra messages.
constexpr Time min_reply_time = 1500ms;
/// More than two round trips of the slowest network in the challenges, so that a busy machine does
/// not look like a broken link.
constexpr Time min_retry_interval = 500ms;

// Maelstrom allows 10 s for recovery after a fault. Replacing a dead hub takes a reply time and two
// retry intervals. Using a healed link again takes a probe interval and a catch-up.
constexpr Time max_retry_interval = 2s;
constexpr Time max_probe_interval = 4s;

/// At most ten years, so that sums do not overflow.
Time from_wire(std::int64_t ms) {
  return std::chrono::milliseconds(std::clamp<std::int64_t>(ms, 0, 315'000'000'000));
}

}  // namespace

SendPolicy::SendPolicy(Node& node, const Logs& logs, LogId own_log, Time latency_budget)
    : node_(node),
      logs_(logs),
      started_at_(node.now()),
      reply_time_(std::max(min_reply_time, latency_budget)),
      ticks_(latency_budget, rtt_) {
  for (NodeIndex index = 0; index < node.ids().size(); ++index) {
    if (index == node.index()) continue;
    Peer& peer = peers_.emplace_back(Peer{index, Link(own_log), is_own_hub()});
    // This may be a restart, so the node probes the neighbours that send it nothing.
    if (is_neighbour(peer))
      peer.deadline = node.now() + min_reply_time;
    else
      peer.link.pause();
  }
  wake_at(node.now());
}

SendPolicy::Peer& SendPolicy::peer(const std::string& id) {
  return *std::ranges::find(peers_, id, [this](const Peer& peer) { return id_of(peer); });
}

void SendPolicy::add_unsent(const Peer* from) {
  for (Peer& peer : peers_)
    if (&peer != from) peer.link.add_unsent();
  wake_at(node_.now());
}

// Receiving. --------------------------------------------------------------------------------------

void SendPolicy::receive(Peer& peer, const Batch& batch, const Status& status,
                         const Link::Entries& entries) {
  const Time now = node_.now();
  wake_at(now);
  Link& link = peer.link;
  const std::int64_t acked = link.acked();
  link.receive(batch, entries);

  if (link.state() != State::probe) {
    if (is_suspected(peer)) node_.log(id_of(peer) + " responds again");
    peer.silent_since = never;
  }
  if (batch.catch_up && !entries.empty())
    node_.log("caught up with " + id_of(peer) + "; entries: " + std::to_string(entries.size()));
  if (batch.entries) peer.reply_due = std::min(peer.reply_due, now + reply_time_);
  if (status.echo && link.is_for_this_incarnation(batch))
    rtt_.add(now - started_at_ - from_wire(*status.echo), is_own_hub() ? std::ssize(peers_) : 1);
  receive_status(peer, status);

  // Progress restarts the timeout. The hub is watched until it is quiet.
  const bool is_settled = peer.index != hub_ || (status.quiet && link.is_in_step(batch));
  if (link.state() == State::probe || (is_settled && !link.has_unacked()))
    peer.deadline = never;
  else if (link.acked() > acked || !link.has_unacked())
    peer.deadline = now + timeout();
}

void SendPolicy::receive_status(Peer& peer, const Status& status) {
  const Time now = node_.now();
  peer.heard_at = now;
  peer.clock = from_wire(status.at);
  peer.is_follower = status.waited && peer.index > node_.index();
  if (peer.is_follower) ticks_.hurry(from_wire(*status.waited), now);
  if (peer.index != hub_ || !status.send_in) return;
  ticks_.set_tick(now + from_wire(*status.send_in));
  const auto unreached = status.unreached.value_or(std::vector<std::int64_t>());
  for (Peer& other : peers_)
    other.is_unreached = std::ranges::binary_search(unreached, std::int64_t(other.index));
}

// Sending. ----------------------------------------------------------------------------------------

void SendPolicy::wake_at(Time time) {
  if (time >= timer_due_) return;
  node_.cancel(timer_);
  timer_due_ = std::max(time, node_.now());
  timer_ = node_.after_detached(std::max(time - node_.now(), Time(0)), [this] {
    timer_due_ = never;
    send_due();
  });
}

void SendPolicy::send_due() {
  const Time now = node_.now();
  for (Peer& peer : peers_) {
    // Only neighbours get new entries from this node. Others get them elsewhere, or by repair().
    if (peer.deadline <= now || (peer.link.has_entries_to_send() && !is_neighbour(peer))) {
      peer.link.pause();
      peer.deadline = never;
    }
    if (probe_due(peer) <= now) probe(peer);
  }
  choose_hub();
  repair();

  ticks_.set_pending(has_entries_to_send(), now);
  const bool is_flush = ticks_.flush_due() <= now;
  if (is_flush) ticks_.flush(now);
  for (Peer& peer : peers_)
    if (peer.link.is_urgent() || peer.reply_due <= now ||
        (is_flush && peer.link.has_entries_to_send()))
      send(peer);
  ticks_.set_pending(has_entries_to_send(), now);

  Time due = std::min(ticks_.flush_due(), repair_due_);
  for (const Peer& peer : peers_)
    due = std::min({due, peer.deadline, peer.reply_due, probe_due(peer)});
  wake_at(due);
}

void SendPolicy::choose_hub() {
  NodeIndex hub = 0;
  while (hub < node_.index() && is_suspected(peers_[hub])) ++hub;
  if (std::exchange(hub_, hub) == hub) return;
  node_.log("the hub is now " + node_.ids()[hub]);
  for (Peer& peer : peers_) {
    if (is_own_hub()) peer.is_follower = peer.index > hub;  // until it says otherwise
    // The new hub must learn of its role. If the first k nodes have failed, the next k may have
    // failed too, so they are all probed at once.
    const bool may_become_hub =
        peer.index >= hub && peer.index <= 2 * hub && peer.index < node_.index();
    if (may_become_hub && is_responsive(peer) && peer.link.state() != State::catch_up) probe(peer);
  }
}

/// Nodes that cannot reach each other may both reach a third, and a better hub may be back. One
/// probe at a time keeps the cost of a partition linear in the number of nodes.
void SendPolicy::repair() {
  const Time now = node_.now();
  Peer* next = nullptr;
  for (Peer& peer : peers_)
    if (!is_neighbour(peer) && peer.link.state() == State::probe &&
        (is_unreached(peer) || peer.index < hub_) && (!next || peer.probed_at < next->probed_at))
      next = &peer;
  if (next && repair_due_ <= now && next->probed_at + probe_interval(*next) <= now) probe(*next);
  if (!next)
    repair_due_ = never;
  else if (repair_due_ <= now || repair_due_ == never)
    repair_due_ = now + node_.random().between(retry_interval() / 2, retry_interval() * 3 / 2);
}

void SendPolicy::probe(Peer& peer) {
  if (!is_responsive(peer) && !is_suspected(peer)) node_.log("suspects " + id_of(peer));
  peer.link.probe();
  peer.silent_since = std::min(peer.silent_since, node_.now());
  peer.probed_at = node_.now();
}

void SendPolicy::send(Peer& peer) {
  const Time now = node_.now();
  const bool had_unacked = peer.link.has_unacked();
  const Batch batch = peer.link.send(logs_);
  // Another follower may have restarted unnoticed, and synchronized with this peer while the peer
  // lacked these entries. An empty batch finds out.
  if (batch.catch_up && !batch.entries->empty())
    for (Peer& other : peers_)
      if (other.is_follower && &other != &peer) other.link.add_unsent();
  const Status status = status_for(peer);
  if (batch.catch_up)
    peer.deadline = now + retry_interval();  // it is acknowledged at once
  else if (batch.entries && !had_unacked)
    peer.deadline = now + timeout();
  // A follower expects to hear from its hub until the hub is quiet, which it may be as soon as the
  // other followers have replied.
  const bool is_watched = peer.is_follower && !is_suspected(peer) && !status.quiet;
  peer.reply_due = is_watched ? now + reply_time_ + retry_interval() / 2 : never;
  Json body = to_body(batch);
  body.update(to_body(status));
  node_.send(id_of(peer), std::move(body));
}

Status SendPolicy::status_for(const Peer& peer) const {
  const Time now = node_.now();
  Status status;
  status.at = (now - started_at_) / 1ms;
  if (now < peer.heard_at + timeout()) status.echo = (peer.clock + now - peer.heard_at) / 1ms;
  if (peer.index == hub_) status.waited = ticks_.waited(now) / 1ms;
  if (!peer.is_follower) return status;
  status.send_in = ticks_.send_in(now) / 1ms;
  if (is_quiet()) status.quiet = true;
  std::vector<std::int64_t> unreached;
  for (const Peer& other : peers_)
    if (is_unreached(other)) unreached.push_back(std::int64_t(other.index));
  if (!unreached.empty()) status.unreached = std::move(unreached);
  return status;
}

/// Whether new entries reach the peer neither from this node nor through its hub.
bool SendPolicy::is_unreached(const Peer& peer) const {
  return is_neighbour(peer) ? is_suspected(peer) : is_own_hub() || peer.is_unreached;
}

bool SendPolicy::has_entries_to_send() const {
  return std::ranges::any_of(peers_, &Link::has_entries_to_send, &Peer::link);
}

/// Whether all nodes but the unreached ones hold what this node holds.
bool SendPolicy::is_quiet() const {
  return std::ranges::all_of(peers_, [this](const Peer& peer) {
    return !is_neighbour(peer) || is_suspected(peer) ||
           (peer.link.is_current() && !peer.is_awaited());
  });
}

/// A neighbour is probed at once, and then until it answers.
Time SendPolicy::probe_due(const Peer& peer) const {
  if (!is_neighbour(peer) || peer.link.state() != State::probe) return never;
  return is_responsive(peer) ? node_.now() : peer.probed_at + probe_interval(peer);
}

/// Exponential back-off, which delays recovery by a sixteenth of the time that a link was down.
/// Followers probe non-neighbours less often, because many of them do so.
Time SendPolicy::probe_interval(const Peer& peer) const {
  const Time silence = peer.probed_at - std::min(peer.silent_since, peer.probed_at);
  const int factor = is_neighbour(peer) || is_own_hub() ? 1 : 4;
  const Time interval = factor * std::max(silence / 16, min_retry_interval);
  return std::max(std::min(interval, max_probe_interval), retry_interval());
}

/// Exceeds the maximum only on a network so slow that every peer would be suspected otherwise.
Time SendPolicy::retry_interval() const {
  return std::clamp(rtt_.rto(), min_retry_interval, std::max(max_retry_interval, 2 * rtt_.srtt()));
}

}  // namespace glomers::causal_broadcast

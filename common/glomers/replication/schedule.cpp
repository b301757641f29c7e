#include "glomers/replication/schedule.hpp"

namespace glomers {
namespace {

/// By then a neighbour usually has entries to send, so that its reply costs no message of its own.
constexpr Time min_reply_time = 1500ms;
constexpr Time min_retry_interval = 500ms;
constexpr Time gossip_time = 2s;  ///< after the last sign of a suspected neighbour

/// At most ten years, so that sums do not overflow.
Time from_us(std::int64_t us) {
  return std::chrono::microseconds(std::clamp<std::int64_t>(us, 0, 315'000'000'000'000));
}

}  // namespace

Schedule::Schedule(Node& node, Time latency_budget, bool needs_prompt_acks,
                   std::function<void(NodeIndex, const Timing&)> send)
    : node_(node),
      latency_budget_(latency_budget),
      needs_prompt_acks_(needs_prompt_acks),
      send_(std::move(send)),
      interval_(compute_interval()) {
  for (NodeIndex peer = 0; peer < node.ids().size(); ++peer)
    links_.push_back({peer, peer != node.index() && (is_hub() || peer == 0)});
}

void Schedule::add_pending(NodeIndex from) {
  for (Link& link : links_) link.has_pending |= link.is_neighbour && link.peer != from;
}

void Schedule::send_due() {
  const Time now = node_.now();
  bool has_pending = false;
  for (const Link& link : links_) {
    if (is_suspected(link)) gossip_until_ = now + gossip_time;
    has_pending |= link.has_pending && !is_suspected(link);
  }
  if (!has_pending) {
    pending_since_.reset();
    overdue_at_ = Time::max();
  }
  if (has_pending && !pending_since_) pending_since_ = now;
  if (flush_due() <= now) flush();
  for (Link& link : links_) {
    if (is_suspected(link) && link.contacted_at + retry_interval() <= now) send(link, Time(0));
    if (link.reply_due <= now) send(link);
  }
  if (gossip_until_ > now && next_gossip_ <= now) gossip();

  node_.cancel(timer_);
  const Time due = next_due();
  if (due != Time::max())
    timer_ = node_.after(std::max(due - now, Time(0)), [this] { send_due(); });
}

Time Schedule::next_due() const {
  Time due = flush_due();
  for (const Link& link : links_) {
    due = std::min(due, link.reply_due);
    due = std::min(due, std::max(suspect_deadline(link), link.contacted_at + retry_interval()));
  }
  return gossip_until_ > node_.now() ? std::min(due, next_gossip_) : due;
}

void Schedule::receive(NodeIndex from, const Timing& timing) {
  Link& link = links_[from];
  const Time now = node_.now();
  if (timing.reply_within) {
    Time due = now + std::max<Time>(from_us(*timing.reply_within), 1ms);
    // A leaf's reply travels with its entries if there is time.
    if (!is_hub() && due >= now + interval_) due = next_tick(due - interval_);
    link.reply_due = std::min(link.reply_due, due);
  }
  if (timing.echo) {
    rtt_.add(now - from_us(*timing.echo) - from_us(timing.echo_delay.value_or(0)));
    while (!link.in_flight.empty() && link.in_flight.front() <= *timing.echo)
      link.in_flight.pop_front();
  }
  if (timing.waited) {  // if it has missed a tick, it may not be able to wait for the next
    const Time rest = interval_ + rtt_.margin() - from_us(*timing.waited);
    overdue_at_ = std::min(overdue_at_, now + std::max(rest, Time(0)));
  }
  if (timing.gossip) gossip_until_ = now + gossip_time;
  if (timing.sent_at <= link.peer_sent_at) return;
  link.peer_sent_at = timing.sent_at;
  link.received_at = now;
  if (timing.send_in && from == 0) {
    tick_ = now + from_us(*timing.send_in);
    interval_ = compute_interval();
  }
}

void Schedule::contact_neighbours() {
  for (Link& link : links_)
    if (link.is_neighbour && link.peer_sent_at == 0 && link.in_flight.empty()) probe(link.peer);
  send_due();
}

/// `reply_within` is empty if no reply is needed. What was pending always needs one.
void Schedule::send(Link& link, std::optional<Time> reply_within) {
  const Time now = node_.now();
  Timing timing;
  timing.sent_at = last_sent_at_ = std::max(last_sent_at_ + 1, to_us(now));
  if (link.peer_sent_at != 0) {
    timing.echo = link.peer_sent_at;
    timing.echo_delay = to_us(now - link.received_at);
  }
  if (link.has_pending && !reply_within) reply_within = reply_time();
  if (reply_within) timing.reply_within = to_us(*reply_within);
  if (reply_within && link.is_neighbour) link.in_flight.push_back(timing.sent_at);
  if (is_hub()) {
    // If the leaf waits this long before it sends, its batch arrives just before a tick.
    const Time travel = rtt_.rto();
    timing.send_in = to_us(next_tick(now + travel) - now - travel);
  } else if (pending_since_) {
    timing.waited = to_us(now - *pending_since_);
  }
  if (std::any_of(links_.begin(), links_.end(), [this](const Link& l) { return is_suspected(l); }))
    timing.gossip = true;
  link.has_pending = false;
  link.contacted_at = now;
  link.reply_due = Time::max();
  send_(link.peer, timing);
}

/// When to send what is pending: at the next tick, or at once if nothing was sent lately.
Time Schedule::flush_due() const {
  if (!pending_since_) return Time::max();
  const bool is_idle = std::max(tick_, last_flush_) + interval_ <= *pending_since_;
  return std::min(is_idle ? *pending_since_ : next_tick(*pending_since_), overdue_at_);
}

void Schedule::flush() {
  last_flush_ = node_.now();
  // An early flush does not shift the ticks.
  if (tick_ + interval_ <= last_flush_) {
    tick_ = last_flush_;
    interval_ = compute_interval();
  }
  for (Link& link : links_)
    if (!is_suspected(link) && (link.has_pending || link.reply_due != Time::max())) send(link);
  pending_since_.reset();
  overdue_at_ = Time::max();
}

/// The first tick after `time`, which is never more than an interval away.
Time Schedule::next_tick(Time time) const {
  if (time < tick_) return std::min(tick_, time + interval_);
  return tick_ + ((time - tick_) / interval_ + 1) * interval_;
}

/// The time between ticks: the latency budget minus the network delay.
Time Schedule::compute_interval() const {
  // Entries wait for a tick, and prompt acknowledgements for the next; a fifth is the margin.
  const Time rest = needs_prompt_acks_ ? latency_budget_ * 2 / 5 : latency_budget_ - rtt_.rto();
  return std::max({rest, rtt_.rto() / 4, Time(1ms)});
}

Time Schedule::reply_time() const {
  return needs_prompt_acks_ ? interval_ : std::max(min_reply_time, latency_budget_);
}

Time Schedule::retry_interval() const {
  return std::max(min_retry_interval, rtt_.rto());
}

/// The deadline after which a silent peer is suspected.
Time Schedule::suspect_deadline(const Link& link) const {
  if (link.in_flight.empty()) return Time::max();
  return from_us(link.in_flight.front()) + reply_time() + retry_interval();
}

/// Nodes that cannot reach each other may both reach a third.
void Schedule::gossip() {
  const Time now = node_.now();
  next_gossip_ = now + node_.random().between(retry_interval() * 3 / 4, retry_interval() * 5 / 4);
  std::vector<NodeIndex> others;
  for (const Link& link : links_)
    if (link.peer != node_.index() && link.contacted_at + retry_interval() <= now)
      others.push_back(link.peer);
  node_.random().shuffle(others);
  if (!is_hub() && others.size() > 2) others.resize(2);
  for (const NodeIndex peer : others) probe(peer);
}

}  // namespace glomers

#include "glomers/shared_log/appender.hpp"

#include <algorithm>

#include "glomers/services.hpp"

namespace glomers::shared_log {
namespace {

/// How many nodes a node without a leader probes at first. If half of the cluster is unreachable,
/// it reaches none of them in 1 case of 16.
constexpr std::size_t first_choices = 4;
/// How long a probe, and the probed node's round, may take even on a fast network. The nodes thus
/// keep their leader when it suddenly slows down.
constexpr Time min_probe_timeout = 1s;
/// A leader may answer probes and still be too slow, for example if it is far from lin-kv. After
/// this many failures in a row, a node appends by itself, and avoids that leader for a while.
constexpr int max_failed_forwards = 5;
constexpr Time avoidance_time = 10s;
/// What a forward's timeout allows for its size. A batch crosses a link about six times, behind the
/// batches of others, and a byte takes 0.8 us at 10 Mbit/s.
constexpr Time forward_time_per_byte = 15us;
/// How often a writer reads the mailbox: rarely on a fast network, and after each append on a slow
/// one, where a node can afford few lost races.
constexpr Time mailbox_interval = 333ms;
/// How much of the log a node keeps in memory for its followers. In a larger cluster, each of them
/// forwards less often, and misses more in between.
constexpr std::size_t recent_bytes_per_node = 256 << 10;

const std::string mailbox_key = log_key_prefix + "mailbox";

}  // namespace

Appender::Appender(Node& node, LogStore& store, StateMachine& state, Driver driver)
    : node_(node), store_(store), state_(state), driver_(std::move(driver)) {
  node.on_init([this] { leader_ = node_.index(); });
  node.on_peer("forward", [this](const Message& request) { on_forward(request); });
  node.on_peer("probe", [this](const Message& request) {
    // A node whose round is overdue may be cut off from lin-kv, and must not attract followers.
    if (driver_.round_age() > probe_timeout()) return;
    node_.reply(request, {{"type", "probe_ok"}});
  });
}

void Appender::attempt(const OnOutcome& done) {
  if (is_follower()) return forward(done);
  store_.append(pending_batches(), [this, done](bool succeeded) {
    if (succeeded) {
      on_race_won();
      done(Outcome::won_race);
    } else {
      on_race_lost();
      done(Outcome::lost_race);
    }
  });
}

void Appender::on_caught_up() {
  std::erase_if(adopted_, [this](const auto& entry) { return state_.is_applied(entry.second); });
  answer_forwards();
  state_.trim_recent_pages(recent_bytes_per_node * node_.ids().size());
}

Page Appender::pending_batches() const {
  Page batches;
  if (state_.proposal()) batches.push_back(*state_.proposal());
  for (const auto& [session, batch] : adopted_)
    if (!state_.is_applied(batch)) batches.push_back(batch);
  return batches;
}

void Appender::adopt(const Page& batches) {
  for (const CommandBatch& batch : batches)
    if (!state_.is_proposal(batch) && batch.number > adopted_[batch.session].number)
      adopted_[batch.session] = batch;
}

// Leaders and followers.

void Appender::seek_leader() {
  for (std::size_t index = 0; index < first_choices; ++index) probe(index);
  sought_leader_at_ = node_.now();
}

/// A node waits a round trip for its probes, or it would start a race or follow a follower.
Time Appender::seeks_leader_until() const {
  if (probed_.empty() || *probed_.begin() > leader_) return long_ago;
  return sought_leader_at_ + store_.rtt().rto();
}

/// Follows the node if it answers. Only a lower index can replace a leader, so two nodes that reach
/// each other never take turns, and forwards never go in circles.
void Appender::probe(std::size_t index) {
  if (index >= leader_ || node_.now() < avoided_until_[index] || !probed_.insert(index).second)
    return;
  const auto on_reply = [this, index](const RpcResult& reply) {
    probed_.erase(index);
    if (!reply.ok() || index >= leader_) return;
    leader_ = index;
    node_.log("the leader is now " + node_.ids()[index]);
    driver_.wake();
  };
  node_.rpc(node_.ids()[index], {{"type", "probe"}}, on_reply, {.timeout = probe_timeout()});
}

void Appender::forward(const OnOutcome& done) {
  probe(state_.last_writer());  // it may be a better leader
  const Page batches = pending_batches();
  const auto on_reply = [this, batches, done, sent = node_.now()](const RpcResult& reply) {
    Segment segment;
    try {
      segment = read_field<Segment>(reply.get(), "log");
      for (const Page& page : segment.pages) state_.check(page);
    } catch (const std::exception& error) {
      on_forward_failed(error.what());
      return done(Outcome::unknown);
    }
    failed_forwards_ = 0;
    // A busy follower has no other way to notice that the network has become faster.
    if (node_.now() - sent < store_.rtt().srtt()) store_.measure_rtt();
    state_.learn(segment);  // which leaves a gap if the leader has forgotten the missing pages
    done(state_.is_applied(batches) ? Outcome::forwarded : Outcome::unknown);
  };
  const Json body = {{"type", "forward"}, {"batches", batches}, {"page", state_.open_page()}};
  const Time transfer =
      std::min<Time>(std::ssize(to_text(body)) * forward_time_per_byte, max_log_timeout);
  node_.rpc(node_.ids()[leader_], body, on_reply, {.timeout = forward_timeout() + transfer});
}

void Appender::on_forward_failed(const std::string& reason) {
  node_.log("suspects its leader: " + reason);
  const std::size_t previous_leader = std::exchange(leader_, node_.index());
  if (++failed_forwards_ >= max_failed_forwards) {
    avoided_until_[previous_leader] = node_.now() + avoidance_time;
    return;
  }
  probe(previous_leader);  // it may just be slow
  seek_leader();
}

void Appender::on_forward(const Message& request) {
  Forward forward = {request, read_field<Page>(request.body, "batches"),
                     read_uint53(read_field(request.body, "page"), "page")};
  state_.check(forward.batches);
  // A follower that needs the snapshot must load it before it includes the follower's batch (S3).
  // But none is turned away twice in a row, or a slow one would starve.
  const bool needs_snapshot = forward.open_page < state_.first_page_in_memory() &&
                              state_.is_far_behind(state_.open_page() - forward.open_page);
  if (needs_snapshot && !turned_away_.contains(request.src)) {
    turned_away_.insert(request.src);
    return send_pages(forward);
  }
  turned_away_.erase(request.src);
  adopt(forward.batches);
  forwards_[request.src] = std::move(forward);
  answer_forwards();
  driver_.wake();
}

/// Sends each follower whose batches are applied the pages that it lacks.
void Appender::answer_forwards() {
  std::erase_if(forwards_, [this](const auto& entry) {
    if (!state_.is_applied(entry.second.batches)) return false;
    send_pages(entry.second);
    return true;
  });
}

void Appender::send_pages(const Forward& forward) {
  node_.reply(forward.request,
              {{"type", "forward_ok"}, {"log", state_.applied_since(forward.open_page)}});
}

/// A forward takes up to three round trips: its own, the leader's append that is in progress, and
/// the next one. Two more allow for contention. If the timeout is too short, the follower merely
/// finds the same leader again.
Time Appender::forward_timeout() const {
  return driver_.linger +
         std::min(timeout_slack + store_.rtt().rto() + 4 * store_.rtt().srtt(), max_log_timeout);
}

Time Appender::probe_timeout() const {
  return std::max(min_probe_timeout, forward_timeout());
}

// Contention.

void Appender::on_race_won() {
  appended_at_ = node_.now();
  if (node_.ids().size() > 1) read_mailbox();
}

void Appender::on_race_lost() {
  // A node that still wins races must not overwrite the batches of one that never does.
  if (is_contended() && node_.now() > appended_at_ + mailbox_interval)
    lin_kv(node_).write(mailbox_key, pending_batches(), [](const RpcResult&) {});
  for (std::size_t index = 0; index < node_.index(); ++index) probe(index);
  contended_at_ = node_.now();
}

/// Another writer that is still busy shows itself again within a few of its rounds.
bool Appender::is_contended() const {
  return node_.now() < contended_at_ + 2 * forward_timeout();
}

/// A node may lose every race, especially if it is far from lin-kv. So it leaves its batches in the
/// *mailbox*, a key of lin-kv, and a winner appends them.
void Appender::read_mailbox() {
  if (node_.now() < mailbox_read_at_ + mailbox_interval) return;
  mailbox_read_at_ = node_.now();
  lin_kv(node_).read_or<Page>(mailbox_key, {}, [this](const Result<Page>& batches) {
    try {
      state_.check(batches.get());
    } catch (const std::exception& error) {
      return node_.log(std::string("cannot use the mailbox: ") + error.what());
    }
    if (state_.is_applied(batches.get())) {
      if (to_text(batches.get()).size() > page_bytes)  // too large to read again and again
        lin_kv(node_).write(mailbox_key, Page(), [](const RpcResult&) {});
      return;
    }
    contended_at_ = node_.now();
    adopt(batches.get());
    driver_.wake();
  });
}

}  // namespace glomers::shared_log

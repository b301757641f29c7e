#include "glomers/replication/shared_log.hpp"

#include <algorithm>

namespace glomers {
namespace {

/// The maximum number of slots that are read or written at the same time.
constexpr std::int64_t max_width = 64;
constexpr std::size_t min_bytes_between_snapshots = 64 * 1024;
constexpr int max_batch_depth = 450;  ///< above that of requests, below what nodes can parse
constexpr Time max_linger = 100ms;
constexpr Time min_pause = 3s;
constexpr Time max_staleness = 100ms;

std::string slot_key(std::int64_t slot) {
  return "log/" + std::to_string(slot);
}

}  // namespace

SharedLog::SharedLog(Node& node, Options options)
    : node_(node), options_(std::move(options)), store_(lin_kv(node)) {
  node.on_ready([this] {
    session_ = std::to_string(node_.random().next() >> 16);
    leader_ = node_.ids().front();
    load_snapshot();
  });
  node.on("forward", [this](const Message& message) { on_forward(message); });
  node.on("group", [this](const Message& message) { on_group(message); });
}

void SharedLog::submit(Json command, Done done) {
  options_.check(command);
  waiting_.emplace_back(std::move(command), std::move(done));
  step();
}

void SharedLog::read(std::function<void()> done) {
  readers_.emplace(oldest_fresh_time(), std::move(done));
  step();
}

// Messages from peers. ----------------------------------------------------------------------------

void SharedLog::on_forward(const Message& message) {
  check_sender(message);
  const Json& batch = message.body.at("batch");
  check_batch(batch);
  if (batch[1] > last_applied(batch[0])) to_write_[batch[0]] = batch;
  step();
}

void SharedLog::on_group(const Message& message) {
  check_sender(message);
  const std::int64_t slot = read_uint53(message.body.at("slot"), "slot");
  const std::int64_t epoch = read_uint53(message.body.at("epoch"), "epoch");
  const Json& batches = message.body.at("batches");
  if (!batches.is_array()) throw_type_error("batches", "an array", batches);
  for (const Json& batch : batches) check_batch(batch);

  suspects_.erase(message.src);
  // After a pause or a restart, the group may have waited for a long time.
  if (slot == length_ && up_to_date_at_ >= oldest_fresh_time()) up_to_date_at_ = node_.now();
  min_length_ = std::max(min_length_, slot + 1);
  learn(slot, {{"leader", message.src}, {"epoch", epoch}, {"batches", batches}});
  step();
}

void SharedLog::check_sender(const Message& message) const {
  if (!node_.is_node(message.src) || message.src == node_.id())
    throw RpcError(ErrorCode::not_supported, "only other nodes may send this message");
}

void SharedLog::check_batch(const Json& batch) const {
  if (!batch.is_array() || batch.size() < 3 || !batch[0].is_string())
    throw_malformed("batch", "must be [session, number, command, ...]");
  if (is_deeper_than(max_batch_depth, batch)) throw_malformed("batch", "is nested too deeply");
  const std::int64_t number = read_uint53(batch[1], "batch");
  if (batch[0] == session_ && number > last_applied(session_) && batch != batch_)
    throw_malformed("batch", "is in this node's session, but this node did not send it");
  std::for_each(batch.begin() + 2, batch.end(), options_.check);
}

// Writing. ----------------------------------------------------------------------------------------

/// Serves the readers that can be served, and starts the next operation on the log.
void SharedLog::step() {
  while (!readers_.empty() && readers_.begin()->first <= up_to_date_at_)
    node_.run_as_handler(nullptr, readers_.extract(readers_.begin()).mapped());
  if (activity_ == Activity::idle && length_ < min_length_)
    fetch(std::min(2 * write_width_, max_width));
  send_commands();
  if (activity_ == Activity::idle && !readers_.empty()) fetch(1);
}

/// Writes or forwards the waiting commands once they have lingered.
void SharedLog::send_commands() {
  const bool has_new_batch = !waiting_.empty() && batch_.is_null();
  if (to_write_.empty()) write_width_ = 1;
  if (!has_new_batch && to_write_.empty()) return;

  const bool writes = leader_ == node_.id() || suspects_.contains(leader_) || !to_write_.empty();
  const bool knows_leader = up_to_date_at_ != long_ago;
  if (writes ? activity_ != Activity::idle : !knows_leader) return;

  // The leader also waits for its last group to reach the followers, and for their next batches.
  const bool has_followers = leader_ == node_.id() && node_.ids().size() > 1;
  send_at_ = std::min(send_at_, applied_at_ + linger() + (has_followers ? rtt_ + 1ms : 0ms));
  node_.cancel(linger_timer_);
  if (node_.now() < send_at_) {
    linger_timer_ = node_.after(send_at_ - node_.now(), [this] { step(); });
    return;
  }
  send_at_ = never;

  if (has_new_batch) {
    batch_ = Json::array({session_, last_applied(session_) + 1});
    for (auto& [command, done] : std::exchange(waiting_, {})) {
      batch_.push_back(std::move(command));
      batch_callbacks_.push_back(std::move(done));
    }
    if (!writes) return forward_batch();
    to_write_[session_] = batch_;
  }
  write_group();
}

void SharedLog::forward_batch() {
  node_.send(leader_, {{"type", "forward"}, {"batch", batch_}});
  forwarded_at_ = node_.now();
  takeover_timer_ = node_.after(100ms + 2 * linger() + 6 * rtt_, [this, leader = leader_] {
    suspects_.insert(leader);
    to_write_[session_] = batch_;
    step();
  });
}

/// Tries to write the next slot. A node that loses the race tries four times as many slots the next
/// time; otherwise a node that is closer to lin-kv could starve it.
///
/// If it crashes meanwhile, it may leave a group behind an empty slot. A node's first write after a
/// pause begins a new epoch, so that such a group does not take effect long after the crash.
void SharedLog::write_group() {
  ensure(activity_ == Activity::idle, "one operation on the log is in progress at a time");
  activity_ = Activity::writing;
  const bool has_paused = std::exchange(wrote_at_, node_.now()) + min_pause < node_.now();
  const std::int64_t epoch = has_paused && write_width_ == 1 ? epoch_ + 1 : epoch_;
  Json group = {{"leader", node_.id()}, {"epoch", epoch}, {"batches", Json::array()}};
  for (const auto& [session, batch] : to_write_) group["batches"].push_back(batch);

  struct Attempt {
    Json group;
    std::int64_t pending_replies;
    bool has_won = false;
  };
  const auto attempt = std::make_shared<Attempt>(Attempt{std::move(group), write_width_});
  for (std::int64_t slot = length_; slot < length_ + write_width_; ++slot) {
    const auto on_reply = [this, attempt, slot, sent = node_.now()](const RpcResult& result) {
      measure_rtt(sent);
      if (result.ok()) {
        attempt->has_won = true;
        if (slot == length_) up_to_date_at_ = std::max(up_to_date_at_, sent);
        announce(slot, attempt->group);
        learn(slot, attempt->group);
      }
      min_length_ = std::max(min_length_, slot + 1);
      if (--attempt->pending_replies > 0) return;
      write_width_ = attempt->has_won ? 1 : std::min(4 * write_width_, max_width);
      if (attempt->has_won) save_snapshot();
      activity_ = Activity::idle;
      step();
    };
    // Compare-and-set from a value to itself creates the key, and fails if it has another value.
    // It is idempotent, so a node whose request is repeated still learns that it has won.
    store_.cas(slot_key(slot), attempt->group, attempt->group, on_reply, until_reply());
  }
}

void SharedLog::announce(std::int64_t slot, Json group) {
  group.erase("leader");
  group.update({{"type", "group"}, {"slot", slot}});
  for (const std::string& id : node_.ids())
    if (id != node_.id()) node_.send(id, group);
}

/// Saves a snapshot if the log has grown by the size of the last one. So snapshots cost about as
/// many bytes as the log itself. A delayed write may replace a newer snapshot, which is harmless.
void SharedLog::save_snapshot() {
  if (bytes_since_snapshot_ < std::max(min_bytes_between_snapshots, snapshot_bytes_)) return;
  const Json snapshot = {{"length", length_},
                         {"epoch", epoch_},
                         {"sessions", last_applied_},
                         {"state", options_.save()}};
  snapshot_bytes_ = to_text(snapshot).size();
  bytes_since_snapshot_ = 0;
  store_.write("snapshot", snapshot, [](const RpcResult&) {});
}

// Reading. ----------------------------------------------------------------------------------------

void SharedLog::load_snapshot() {
  const auto on_reply = [this, sent = node_.now()](const Result<Json>& snapshot) {
    rtt_ = std::min(rtt_, node_.now() - sent);
    if (snapshot.ok() && snapshot.get().at("length") > length_) {
      ensure(batch_.is_null(), "a snapshot skips none of this node's commands");
      length_ = snapshot.get().at("length");
      epoch_ = snapshot.get().at("epoch");
      snapshot.get().at("sessions").get_to(last_applied_);
      options_.load(snapshot.get().at("state"));
      snapshot_bytes_ = to_text(snapshot.get()).size();
      later_groups_.clear();
      to_write_.clear();  // each sender writes its batch itself if the snapshot lacks it
    }
    fetch(1);
  };
  store_.read<Json>("snapshot", on_reply, until_reply());
}

/// Reads the next slots, more in each round, until one does not exist.
void SharedLog::fetch(std::int64_t count) {
  activity_ = Activity::reading;
  min_length_ = 0;  // a writer that crashed may have left a gap, which no fetch can close
  struct Round {
    std::set<std::int64_t> empty_slots;
    bool is_over = false;
  };
  const auto round = std::make_shared<Round>();
  const std::int64_t end = length_ + count;
  for (std::int64_t slot = length_; slot < end; ++slot) {
    const auto on_reply = [=, this, sent = node_.now()](const Result<Json>& group) {
      if (round->is_over) return;
      // The leader's own copy of the group has not arrived, so the leader may be unreachable.
      if (group.ok() && slot >= length_) suspects_.emplace(group.get().at("leader"));
      if (group.ok())
        learn(slot, group.get());
      else
        round->empty_slots.insert(slot);
      round->is_over = length_ >= end || round->empty_slots.contains(length_);
      if (!round->is_over) return;
      measure_rtt(sent);
      if (length_ >= end) return fetch(std::min(4 * count, max_width));
      up_to_date_at_ = std::max(up_to_date_at_, sent);
      activity_ = Activity::idle;
      step();
    };
    store_.read<Json>(slot_key(slot), on_reply, until_reply());
  }
}

// Applying. ---------------------------------------------------------------------------------------

/// Records the content of a slot, and applies all slots up to the first unknown one.
void SharedLog::learn(std::int64_t slot, const Json& group) {
  if (slot >= length_) later_groups_[slot] = group;
  while (const auto next = later_groups_.extract(length_)) {
    ++length_;
    leader_ = next.mapped().at("leader");
    applied_at_ = node_.now();
    bytes_since_snapshot_ += to_text(next.mapped()).size();
    if (next.mapped().at("epoch") < epoch_) continue;
    epoch_ = next.mapped().at("epoch");
    for (const Json& batch : next.mapped().at("batches")) apply_batch(batch);
  }
}

void SharedLog::apply_batch(const Json& batch) {
  const std::string session = batch[0];
  if (batch[1] <= last_applied(session)) return;
  last_applied_[session] = batch[1];
  if (to_write_.contains(session) && to_write_[session][1] <= batch[1]) to_write_.erase(session);

  std::vector<Done> callbacks;
  if (session == session_) {
    ensure(batch.size() == batch_.size() && batch[1] == batch_[1],
           "a node's batches are applied in the order in which it sent them");
    batch_ = nullptr;
    callbacks = std::exchange(batch_callbacks_, {});
    node_.cancel(takeover_timer_);
    // A follower rarely measures lin-kv. The time that its batch took is an upper bound.
    if (const auto sent = std::exchange(forwarded_at_, std::nullopt))
      rtt_ = std::min(rtt_, node_.now() - *sent);
  }
  for (std::size_t i = 2; i < batch.size(); ++i) {
    const Json result = options_.apply(batch[i]);
    if (!callbacks.empty()) node_.run_as_handler(nullptr, [&] { callbacks[i - 2](result); });
  }
}

std::int64_t SharedLog::last_applied(const std::string& session) const {
  const auto found = last_applied_.find(session);
  return found == last_applied_.end() ? 0 : found->second;
}

Time SharedLog::oldest_fresh_time() const {
  return node_.now() - max_staleness - 2 * rtt_;
}

Time SharedLog::linger() const {
  return std::min(options_.linger_per_peer * (std::ssize(node_.ids()) - 1), max_linger);
}

/// The request may have been retried, so one sample raises the estimate only a little.
void SharedLog::measure_rtt(Time sent) {
  rtt_ += (std::min(node_.now() - sent, rtt_ * 3 / 2 + 10ms) - rtt_) / 8;
}

/// Retries are safe, because a slot is written at most once.
RetryPolicy SharedLog::until_reply() const {
  return {.attempts = RetryPolicy::unlimited, .timeout = 100ms + 4 * rtt_};
}

}  // namespace glomers

#include "tests/eddy/cluster/network.hpp"

#include <algorithm>
#include <utility>

namespace eddy {

Json Traffic::to_json() const {
  Json json = {{"clients", {{"msg-count", client_messages}}},
               {"servers", {{"msg-count", server_messages}, {"bytes", server_bytes}}}};
  if (operation_count > 0) {
    json["servers"]["msgs-per-op"] = messages_per_operation();
    json["servers"]["bytes-per-op"] = bytes_per_operation();
  }
  return json;
}

void Network::add(const std::string& id, Role role, OnReceive on_receive) {
  receivers_[id] = {.role = role, .on_receive = std::move(on_receive)};
}

void Network::set_status(const std::string& id, Status status) {
  Receiver& receiver = receivers_.at(id);
  receiver.status = status;
  receiver.bytes_in_pause = receiver.beyond_pipe = 0;
  if (status != Status::crash_stopped) return;
  for (const Envelope& envelope : std::exchange(receiver.backlog, {}))
    report(NetworkEvent::Kind::lost, envelope);
}

void Network::deliver_backlog(const std::string& id) {
  Receiver& receiver = receivers_.at(id);
  // Time in the backlog is not latency, so it does not excuse a late reply.
  for (Envelope& envelope : receiver.backlog) envelope.sent_at = loop_.now();
  requeue(receiver, std::exchange(receiver.backlog, {}));
}

std::optional<Time> Network::removed_at(const std::string& id) const {
  const auto receiver = receivers_.find(id);
  return receiver == receivers_.end() ? std::nullopt : receiver->second.removed_at;
}

void Network::reseed(Random random) {
  random_ = random;
  is_reseeded_ = true;
}

void Network::send(Message sent) {
  const Role from = receivers_.at(sent.src).role;
  const Role to = receivers_.at(sent.dest).role;
  const bool involves_client = from == Role::client || to == Role::client;
  if (is_reseeded_ && from != Role::client) random_ = receivers_.at(sent.src).send_random.split();
  sent.id = static_cast<std::int64_t>(next_message_id_);
  const Envelope envelope = {
      .id = next_message_id_++,
      .sent_at = loop_.now(),
      .kind = involves_client ? Traffic::Kind::client : Traffic::Kind::server,
      .between_nodes = from == Role::node && to == Role::node,
      .seed = is_reseeded_ ? random_.next() : 0,
      .message = std::make_shared<const Message>(std::move(sent))};
  const Message& message = *envelope.message;
  report(NetworkEvent::Kind::sent, envelope);
  if (envelope.between_nodes) traffic_.uses_node_links = true;
  if (to == Role::service) traffic_.uses_services = true;
  if (involves_client) {
    ++traffic_.client_messages;
    return enqueue(envelope, Time(0));
  }
  ++traffic_.server_messages;
  traffic_.server_bytes += serialized_size(message.body);
  const double loss = std::max(faults_.loss, envelope.between_nodes ? 0 : faults_.service_loss);
  if (random_.chance(loss)) return report(NetworkEvent::Kind::lost, envelope);
  transmit(envelope);
  if (!envelope.between_nodes) return;
  if (random_.chance(faults_.duplicate)) transmit(envelope);
  if (!awaiting_request_.empty()) release_awaiting({message.dest, message.src});
}

/// Sends one copy of a message between servers.
void Network::transmit(const Envelope& envelope) {
  const Message& message = *envelope.message;
  if (!stalled_links_.empty() && stalled_links_.contains({message.src, message.dest}))
    stalled_.push_back(envelope);
  else if (envelope.between_nodes && faults_.hold > 0 && random_.chance(faults_.hold))
    hold_back(envelope);
  else
    enqueue(envelope, draw_latency(envelope));
}

Time Network::draw_latency(const Envelope& envelope) {
  const std::string& from = envelope.message->src;
  const std::string& to = envelope.message->dest;
  Time latency = options_.latency.draw(random_);
  if (faults_.slow_nodes.contains(from) || faults_.slow_nodes.contains(to) ||
      faults_.slow_links.contains({from, to}))
    latency = std::max<Time>(10 * latency, 20ms);
  if (faults_.slow_services && !envelope.between_nodes) latency += random_.between(Time(0), 1s);
  if (random_.chance(faults_.reorder)) latency += random_.between(Time(0), 1s);
  return latency;
}

/// Delays a message by up to a few seconds. Half of these then also wait until the receiver sends
/// something to their sender, so that they arrive just when a reply is expected.
void Network::hold_back(const Envelope& envelope) {
  static constexpr Time max_wait_for_request = 2s;
  const Time delay = log_uniform(32ms, 4s, random_);
  const bool awaits_request = random_.chance(0.5);
  loop_.after(delay, [=, this] {
    if (!awaits_request) return enqueue(envelope, Time(0));
    const Link link = {envelope.message->src, envelope.message->dest};
    awaiting_request_[link].push_back(envelope);
    loop_.after(max_wait_for_request, [this, link] { release_awaiting(link); });
  });
}

void Network::release_awaiting(const Link& link) {
  if (const auto late = awaiting_request_.extract(link))
    for (const Envelope& envelope : late.mapped()) enqueue(envelope, Time(0));
}

void Network::end_stall() {
  stalled_links_.clear();
  for (const Envelope& envelope : std::exchange(stalled_, {})) enqueue(envelope, Time(0));
}

void Network::enqueue(const Envelope& envelope, Time latency) {
  Receiver& receiver = receivers_.at(envelope.message->dest);
  receiver.queue.emplace(std::pair(loop_.now() + latency, next_arrival_++), envelope);
  take_next(receiver, /*is_awake=*/false);
}

/// Starts the delivery of the next message, unless the receiver is busy. `is_awake` is true if it
/// has just handled a message, and so needs no wake-up for one that is already due.
void Network::take_next(Receiver& receiver, bool is_awake) {
  while (!receiver.busy && !receiver.queue.empty()) {
    const Time now = loop_.now();
    const Time due = receiver.queue.begin()->first.first;
    if (options_.delivery == Delivery::ideal && due > now) {
      loop_.cancel(receiver.wake_up);
      receiver.wake_up =
          loop_.at(due, [this, &receiver] { take_next(receiver, /*is_awake=*/false); });
      return;
    }
    Envelope envelope = receiver.queue.extract(receiver.queue.begin()).mapped();
    const Message& message = *envelope.message;
    // As in Maelstrom, partitions apply when a message is dequeued, not when it is due.
    if (faults_.cut.contains({message.src, message.dest})) {
      report(NetworkEvent::Kind::lost, envelope);
      continue;
    }
    receiver.busy = true;
    if (scheduler_) scheduler_->on_dequeue(message);
    if (is_reseeded_) random_ = Random(~envelope.seed);
    Time delay = random_.between(Time(0), options_.max_processing_delay);
    if (!is_awake || due > now) delay += options_.lateness.draw(random_);
    loop_.at(std::max(due, now) + delay,
             [this, &receiver, envelope = std::move(envelope)] { hand_over(receiver, envelope); });
  }
}

void Network::hand_over(Receiver& receiver, const Envelope& envelope) {
  using Action = Scheduler::Action;
  receiver.busy = false;
  const bool involves_client = envelope.kind == Traffic::Kind::client;
  const Action action = scheduler_ ? scheduler_->before_delivery(*envelope.message, involves_client)
                                   : Action::deliver;
  if (action == Action::deliver || action == Action::duplicate) deliver(receiver, envelope);
  if (action == Action::duplicate) deliver(receiver, envelope);
  if (action == Action::drop) report(NetworkEvent::Kind::lost, envelope);
  if (action == Action::defer)
    receiver.deferred.push_back(envelope);
  else if (scheduler_)
    scheduler_->after_delivery(*envelope.message);
  take_next(receiver, /*is_awake=*/true);
}

void Network::deliver(Receiver& receiver, const Envelope& envelope) {
  if (receiver.status == Status::dead && receiver.backlog.size() < max_backlog)
    return receiver.backlog.push_back(envelope);
  bool accepts = receiver.status == Status::up;
  if (receiver.status == Status::paused) {
    constexpr std::size_t header_bytes = 42;  // {"id":1234,"src":"n0","dest":"n1","body":}
    receiver.bytes_in_pause += header_bytes + serialized_size(envelope.message->body);
    accepts = receiver.bytes_in_pause <= pipe_bytes || receiver.beyond_pipe++ <= max_backlog;
  }
  if (receiver.removed_at || !accepts) return report(NetworkEvent::Kind::lost, envelope);
  if (envelope.kind == Traffic::Kind::client)
    receivers_.at(envelope.message->src).last_latency = loop_.now() - envelope.sent_at;
  report(NetworkEvent::Kind::received, envelope);
  receiver.send_random = Random(envelope.seed);
  receiver.on_receive(*envelope.message);
}

void Network::release_deferred(const std::string& id) {
  Receiver& receiver = receivers_.at(id);
  requeue(receiver, std::exchange(receiver.deferred, {}));
}

/// Puts the messages at the front of the receiver's queue.
void Network::requeue(Receiver& receiver, const std::vector<Envelope>& envelopes) {
  Time before_all = Time::min();
  for (const Envelope& envelope : envelopes)
    receiver.queue.emplace(std::pair(before_all++, envelope.id), envelope);
  take_next(receiver, /*is_awake=*/true);
}

void Network::report(NetworkEvent::Kind kind, const Envelope& envelope) const {
  if (observer_) observer_({kind, envelope.kind, loop_.now(), envelope.id, *envelope.message});
}

}  // namespace eddy

#include "tests/eddy/cluster/network.hpp"

namespace eddy {

double Traffic::messages_per_operation() const {
  return operations == 0 ? 0 : static_cast<double>(servers.sent) / static_cast<double>(operations);
}

double Traffic::bytes_per_operation() const {
  return operations == 0 ? 0 : static_cast<double>(server_bytes) / static_cast<double>(operations);
}

Json Traffic::to_json() const {
  const auto counts_json = [](const Counts& counts) -> Json {
    return {
        {"send-count", counts.sent}, {"recv-count", counts.received}, {"msg-count", counts.sent}};
  };
  const Counts all = {clients.sent + servers.sent, clients.received + servers.received};
  Json json = {{"all", counts_json(all)},
               {"clients", counts_json(clients)},
               {"servers", counts_json(servers)},
               {"services", services}};
  json["servers"]["bytes"] = server_bytes;
  if (operations > 0) {
    json["all"]["msgs-per-op"] = static_cast<double>(all.sent) / static_cast<double>(operations);
    json["servers"]["msgs-per-op"] = messages_per_operation();
    json["servers"]["bytes-per-op"] = bytes_per_operation();
  }
  return json;
}

void Network::add(const std::string& id, Role role, OnReceive on_receive) {
  receivers_[id] = {.role = role, .on_receive = std::move(on_receive)};
}

void Network::remove(const std::string& id) {
  Receiver& receiver = receivers_.at(id);
  receiver.on_receive = nullptr;
  receiver.removed_at = loop_.now();
}

void Network::set_status(const std::string& id, Status status) {
  Receiver& receiver = receivers_.at(id);
  receiver.status = status;
  receiver.received_in_pause = 0;
  if (status != Status::crashed) return;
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

void Network::send(Message sent) {
  const Role from = receivers_.at(sent.src).role;
  const Role to = receivers_.at(sent.dest).role;
  const bool involves_client = from == Role::client || to == Role::client;
  sent.id = static_cast<std::int64_t>(next_message_id_);
  const Envelope envelope = {
      .id = next_message_id_++,
      .sent_at = loop_.now(),
      .kind = involves_client ? Traffic::Kind::client : Traffic::Kind::server,
      .between_nodes = from == Role::node && to == Role::node,
      .message = std::make_shared<const Message>(std::move(sent))};
  const Message& message = *envelope.message;
  ++traffic_.of(envelope.kind).sent;
  if (!involves_client) traffic_.server_bytes += text_size(message.body);
  if (to == Role::service) traffic_.services.insert(message.dest);
  report(NetworkEvent::Kind::sent, envelope);
  if (!involves_client && scheduler_->is_lost(faults_, envelope.between_nodes))
    return report(NetworkEvent::Kind::lost, envelope);
  transmit(envelope);
  if (!envelope.between_nodes) return;
  if (scheduler_->is_duplicated(faults_)) transmit(envelope);
  if (!awaiting_request_.empty()) release_awaiting({message.dest, message.src});
}

void Network::transmit(const Envelope& envelope) {
  static constexpr Time max_wait_for_request = 2s;
  const Message& message = *envelope.message;
  if (envelope.kind == Traffic::Kind::client) return enqueue(envelope, Time(0));
  if (!stalled_links_.empty() && stalled_links_.contains({message.src, message.dest}))
    return stalled_.push_back(envelope);
  const Holdback holdback = envelope.between_nodes ? scheduler_->holdback(faults_) : Holdback();
  if (holdback.duration == Time(0))
    return enqueue(envelope, scheduler_->latency(faults_, message, envelope.between_nodes));
  loop_.after(holdback.duration, [=, this] {
    if (!holdback.awaits_request) return enqueue(envelope, Time(0));
    const LinkFaults::Link link = {envelope.message->src, envelope.message->dest};
    awaiting_request_[link].push_back(envelope);
    loop_.after(max_wait_for_request, [this, link] { release_awaiting(link); });
  });
}

void Network::release_awaiting(const LinkFaults::Link& link) {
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
  take_next(receiver, false);
}

/// Starts the delivery of the next message, unless the receiver is busy. `is_awake` is true if it
/// has just handled a message, and so needs no wake-up for one that is already due.
void Network::take_next(Receiver& receiver, bool is_awake) {
  while (!receiver.busy && !receiver.queue.empty()) {
    const Time now = loop_.now();
    const Time due = receiver.queue.begin()->first.first;
    if (delivery_ == Delivery::ideal && due > now) {
      loop_.cancel(receiver.wake_up);
      receiver.wake_up = loop_.at(due, [this, &receiver] { take_next(receiver, false); });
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
    const Time processing_delay = scheduler_->processing_delay(message, !is_awake || due > now);
    loop_.at(std::max(due, now) + processing_delay,
             [this, &receiver, envelope = std::move(envelope)] { hand_over(receiver, envelope); });
  }
}

void Network::hand_over(Receiver& receiver, const Envelope& envelope) {
  receiver.busy = false;
  switch (scheduler_->before_delivery(*envelope.message, envelope.kind == Traffic::Kind::client)) {
    case Scheduler::Action::hold:
      receiver.held.push_back(envelope);
      return take_next(receiver, true);
    case Scheduler::Action::drop:
      report(NetworkEvent::Kind::lost, envelope);
      break;
    case Scheduler::Action::duplicate:
      deliver(receiver, envelope);
      [[fallthrough]];
    case Scheduler::Action::deliver:
      deliver(receiver, envelope);
  }
  scheduler_->after_delivery(*envelope.message);
  take_next(receiver, true);
}

void Network::deliver(Receiver& receiver, const Envelope& envelope) {
  if (receiver.status == Status::dead && receiver.backlog.size() < max_backlog)
    return receiver.backlog.push_back(envelope);
  const bool accepts =
      receiver.status == Status::up ||
      (receiver.status == Status::paused && receiver.received_in_pause++ < max_backlog);
  if (!receiver.on_receive || !accepts) return report(NetworkEvent::Kind::lost, envelope);
  ++traffic_.of(envelope.kind).received;
  if (envelope.kind == Traffic::Kind::client)
    receivers_.at(envelope.message->src).last_latency = loop_.now() - envelope.sent_at;
  report(NetworkEvent::Kind::received, envelope);
  const OnReceive on_receive = receiver.on_receive;  // a copy, as a client may remove itself
  on_receive(*envelope.message);
}

void Network::release(const std::string& id) {
  Receiver& receiver = receivers_.at(id);
  requeue(receiver, std::exchange(receiver.held, {}));
}

/// Puts the messages at the front of the receiver's queue.
void Network::requeue(Receiver& receiver, const std::vector<Envelope>& envelopes) {
  Time before_all = Time::min();
  for (const Envelope& envelope : envelopes)
    receiver.queue.emplace(std::pair(before_all++, envelope.id), envelope);
  take_next(receiver, true);
}

void Network::report(NetworkEvent::Kind kind, const Envelope& envelope) const {
  if (observer_) observer_({kind, envelope.kind, loop_.now(), envelope.id, *envelope.message});
}

}  // namespace eddy

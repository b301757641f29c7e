#include "glomers/causal_broadcast/causal_broadcast.hpp"

namespace glomers {

using namespace causal_broadcast;

CausalBroadcast::CausalBroadcast(Node& node, Options options)
    : node_(node), options_(std::move(options)) {
  ensure(options_.deliver != nullptr, "a CausalBroadcast has the option `deliver`");
  node_.on_ready([this] {
    const std::uint64_t incarnation = node_.random().below(std::uint64_t{1} << 32);
    own_log_ = static_cast<LogId>(incarnation * node_.ids().size() + node_.index());
    logs_[own_log_] = {};
    policy_.emplace(node_, logs_, own_log_, options_.latency_budget);
  });
  node_.on_peer(Batch::type, [this](const Message& message) { receive(message); });
}

void CausalBroadcast::append(const Json& value) {
  ensure(policy_.has_value(), "entries are appended once the node is ready: see on_ready()");
  policy_->add_unsent(nullptr);
  add({own_log_, logs_[own_log_].last + 1}, value);
}

void CausalBroadcast::erase(const EntryId& id) {
  if (const auto log = logs_.find(id.log); log != logs_.end())
    log->second.entries.erase(id.position);
}

void CausalBroadcast::receive(const Message& message) {
  // Nothing changes until the whole message has been checked.
  SendPolicy::Peer& peer = policy_->peer(message.src);
  const auto batch = from_body<Batch>(message.body);
  const auto status = from_body<Status>(message.body);
  const Link::Entries entries = peer.link.decode(batch);
  if (batch.versions)
    for (const auto& pair : *batch.versions) check_position({pair[0], pair[1]});
  for (const auto& [id, value] : entries) {
    check_position(id);
    if (options_.check_entry) options_.check_entry(value);
  }

  policy_->receive(peer, batch, status, entries);
  bool has_new_entries = false;
  for (const auto& [id, value] : entries) {
    if (id.position <= logs_[id.log].last) continue;  // it has arrived by another path
    has_new_entries = true;
    add(id, value);
  }
  if (has_new_entries) policy_->add_unsent(&peer);
}

void CausalBroadcast::check_position(const EntryId& id) const {
  if (id.log == own_log_ && id.position > logs_.at(own_log_).last)
    throw RpcError(ErrorCode::malformed_request, "refers to an entry that this node never wrote");
}

void CausalBroadcast::add(const EntryId& id, const Json& value) {
  Log& log = logs_[id.log];
  ensure(id.position > log.last, "each log's entries are delivered once, and in order");
  log.last = id.position;
  log.entries.emplace_hint(log.entries.end(), id.position, value);
  // The entry is in the log, so an exception must neither skip others nor become a definite error.
  node_.run_as_handler(node_.current_request(), [&] {
    try {
      options_.deliver({id, value});
    } catch (const RpcError& error) {
      throw error.as_indefinite();
    }
  });
}

}  // namespace glomers

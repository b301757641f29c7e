#include "tests/eddy/examples/raft/replicated_state.hpp"

#include <algorithm>

namespace raft {
namespace {

/// The leader is asked again, or the next one, if it has not replied by then.
constexpr Time leader_timeout = 200ms;

Json order_ok(const Json& reply) {
  return {{"type", "order_ok"}, {"reply", reply}};
}

template <class Body>
Json to_typed_json(const Body& body) {
  Json json = body;
  json["type"] = Body::type;
  return json;
}

}  // namespace

ReplicatedState::ReplicatedState(Node& node, Time timeout, Execute execute)
    : node_(node), timeout_(timeout), execute_(std::move(execute)), storage_(node) {
  node_.set_reply_limit(timeout);
  node_.on_init([this] { storage_.open([this](const auto& records) { start(records); }); });
  node_.on("order", [this](const Message& order) { propose(order); });
  pass_to_raft<RequestVote>();
  pass_to_raft<Vote>();
  pass_to_raft<AppendEntries>();
  pass_to_raft<Appended>();
}

template <class Body>
void ReplicatedState::pass_to_raft() {
  node_.on_peer(Body::type, [this](const Message& message) {
    const auto body = read_value<Body>(message.body, "body");
    const auto from = std::find(node_.ids().begin(), node_.ids().end(), message.src);
    if (!raft_) return;
    raft_->receive(static_cast<ServerId>(from - node_.ids().begin()), body, node_.now());
    act();
  });
}

void ReplicatedState::start(const std::vector<Json>& records) {
  raft_.emplace(node_.index(), node_.ids().size(), node_.random().split(), node_.now());
  for (const Json& record : records) raft_->restore(record);
  act();
}

// Requests. ---------------------------------------------------------------------------------------

void ReplicatedState::on(const std::string& type) {
  node_.on(type, [this](const Message& request) {
    if (!raft_ || !raft_->leader())
      throw RpcError(ErrorCode::temporarily_unavailable, "no leader is known");
    ask_leader(request, node_.now() + timeout_);
  });
}

void ReplicatedState::on_read(const std::string& type) {
  read_types_.insert(type);
  on(type);
}

/// Nobody knows what has become of a request without a reply, so the error is `timeout`.
void ReplicatedState::ask_leader(const Message& request, Time deadline) {
  const Json order = {
      {"type", "order"}, {"id", {request.src, request.msg_id()}}, {"request", request.body}};
  const auto on_reply = [=, this](const RpcResult& result) {
    if (result.ok())
      node_.reply(request, result.get().at("reply"));
    else if (node_.now() + leader_timeout < deadline)
      ask_leader(request, deadline);
    else
      node_.reply(request, result.error().to_body());
  };
  node_.rpc(node_.ids()[raft_->leader().value_or(node_.index())], order, on_reply,
            {.timeout = leader_timeout});
}

/// Only the leader replies. If it loses its place, its successor will be asked.
void ReplicatedState::propose(const Message& order) {
  const Json& id = order.body.at("id");
  const auto known = replies_.find(id);
  if (known != replies_.end()) return node_.reply(order, order_ok(known->second));
  if (!raft_ || raft_->role() != Raft::Role::leader) return;
  const Json& request = order.body.at("request");
  if (read_types_.contains(request.at("type")))
    raft_->read(id, node_.now());
  else
    raft_->propose({{"id", id}, {"request", request}}, node_.now());
  orders_[id] = order;
  act();
}

void ReplicatedState::apply(const Json& command) {
  if (command.is_null()) return;
  const Json& id = command["id"];
  if (!replies_.contains(id)) replies_[id] = run(command["request"]);
  if (const auto order = orders_.extract(id)) node_.reply(order.mapped(), order_ok(replies_[id]));
}

void ReplicatedState::serve_read(const Json& id) {
  if (const auto order = orders_.extract(id))
    node_.reply(order.mapped(), order_ok(run(order.mapped().body["request"])));
}

Json ReplicatedState::run(const Json& request) const {
  try {
    return execute_(request);
  } catch (const RpcError& error) {
    return error.to_body();
  } catch (const Json::exception& error) {
    return RpcError(ErrorCode::malformed_request, error.what()).to_body();
  }
}

// Raft. -------------------------------------------------------------------------------------------

/// Carries out what Raft has decided, once its record is stored.
void ReplicatedState::act() {
  const auto output = std::make_shared<const Raft::Output>(raft_->take_output());
  const auto carry_out = [this, output] {
    for (const auto& [to, message] : output->messages) {
      const std::string& peer = node_.ids()[to];
      std::visit([&](const auto& body) { node_.send(peer, to_typed_json(body)); }, message);
    }
    for (const Json& command : output->committed) apply(command);
    for (const Json& id : output->reads) serve_read(id);
  };
  // A deposed leader cannot tell whether its successor will commit its entries, so it stays silent.
  if (raft_->role() != Raft::Role::leader) orders_.clear();
  storage_.append(output->record, carry_out);
  node_.cancel(timer_);
  timer_ = node_.after_detached(std::max(raft_->next_due() - node_.now(), Time(0)), [this] {
    raft_->advance(node_.now());
    act();
  });
}

}  // namespace raft

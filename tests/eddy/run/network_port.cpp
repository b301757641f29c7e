#include "tests/eddy/run/network_port.hpp"

#include <fmt/format.h>

namespace eddy {

NetworkPort::NetworkPort(EventLoop& loop, Network& network, std::string client, std::string node,
                         Time reply_timeout, std::string* stray_reply)
    : loop_(loop),
      network_(network),
      client_(std::move(client)),
      node_(std::move(node)),
      reply_timeout_(reply_timeout),
      stray_reply_(stray_reply) {
  network_.add(client_, Network::Role::client, [this](const Message& message) { handle(message); });
}

NetworkPort::~NetworkPort() {
  network_.remove(client_);
  for (const auto& [msg_id, call] : calls_) loop_.cancel(call.timeout);
}

void NetworkPort::rpc(Json body, std::function<void(RpcResult)> callback) {
  uncorrelated_reply_.clear();
  const std::int64_t msg_id = ++last_msg_id_;
  const TimerId timeout = loop_.after(reply_timeout_, [this, msg_id] {
    const std::string& type = calls_.at(msg_id).type;
    std::string text = uncorrelated_reply_;
    if (text.empty())
      text = fmt::format("no reply to `{}` within {} ms; expected {}", type, reply_timeout_ / 1ms,
                         dump_json({{"type", type + "_ok"}, {"in_reply_to", msg_id}}));
    last_timeout_ = msg_id;
    finish(msg_id, glomers::RpcError(glomers::ErrorCode::timeout, text));
  });
  calls_.emplace(msg_id, Call{std::string(type_of(body)), std::move(callback), timeout});
  body["msg_id"] = msg_id;
  network_.send({client_, node_, std::move(body)});
}

/// Accepts any body, as a node may send anything.
void NetworkPort::handle(const Message& message) {
  const Json& reply = message.body;
  const Json* const in_reply_to = find_ptr(reply, "in_reply_to");
  const std::int64_t msg_id =
      in_reply_to && is_int64(*in_reply_to) ? in_reply_to->get<std::int64_t>() : 0;
  if (calls_.contains(msg_id)) {
    uncorrelated_reply_.clear();
    return finish(msg_id, reply);
  }
  const bool is_late = 0 < msg_id && msg_id <= (stray_reply_ ? last_timeout_ : last_msg_id_);
  if (is_late) return;
  if (calls_.empty()) {
    if (stray_reply_ && stray_reply_->empty())
      *stray_reply_ = fmt::format("{} replied to {}, which was not waiting for a reply: {}",
                                  message.src, client_, short_json(reply));
    return;
  }
  const auto& [expected, call] = *calls_.begin();
  std::string found = "without `in_reply_to`";
  if (in_reply_to) found = fmt::format("with `in_reply_to: {}`", short_json(*in_reply_to));
  uncorrelated_reply_ = fmt::format("{} replied to `{}` {}; expected the number {}", node_,
                                    call.type, found, expected);
}

void NetworkPort::finish(std::int64_t msg_id, RpcResult result) {
  auto call = calls_.extract(msg_id);
  loop_.cancel(call.mapped().timeout);
  call.mapped().callback(std::move(result));
}

}  // namespace eddy

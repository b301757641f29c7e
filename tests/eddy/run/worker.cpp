#include "tests/eddy/run/worker.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace eddy {

using glomers::ErrorCode;
using glomers::RpcError;

NetworkPort::NetworkPort(EventLoop& loop, Network& network, std::string client, std::string node,
                         Time reply_timeout, StrayReplies* stray_replies)
    : loop_(loop),
      network_(network),
      client_(std::move(client)),
      node_(std::move(node)),
      reply_timeout_(reply_timeout),
      stray_replies_(stray_replies) {
  network_.add(client_, Network::Role::client, [this](const Message& message) { handle(message); });
}

NetworkPort::~NetworkPort() {
  network_.remove(client_);
  for (const auto& [msg_id, call] : calls_) loop_.cancel(call.timeout);
}

void NetworkPort::rpc(Json body, std::function<void(RpcResult)> callback) {
  const std::int64_t msg_id = ++last_msg_id_;
  const TimerId timeout = loop_.after(reply_timeout_, [this, msg_id] {
    const std::string& type = calls_.at(msg_id).type;
    const std::string text =
        fmt::format("no reply to `{}` within {} ms; expected {}", type, reply_timeout_ / 1ms,
                    dump_json({{"type", type + "_ok"}, {"in_reply_to", msg_id}}));
    last_timeout_ = msg_id;
    finish(msg_id, {{},
                    RpcError(ErrorCode::timeout,
                             uncorrelated_reply_.empty() ? text : uncorrelated_reply_)});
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
    RpcResult result = {reply, std::nullopt};
    if (type_of(reply) == "error") result.error = RpcError::from_body(reply);
    return finish(msg_id, std::move(result));
  }
  const bool is_late = 0 < msg_id && msg_id <= (stray_replies_ ? last_timeout_ : last_msg_id_);
  if (is_late) return;
  if (calls_.empty()) {
    if (stray_replies_ && !stray_replies_->contains(message.src))
      (*stray_replies_)[message.src] =
          fmt::format("{} replied to {}, which was not waiting for a reply: {}", message.src,
                      client_, short_json(reply));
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

std::string TrialContext::client_of_process(std::int64_t process) const {
  return fmt::format("c{}", 1 + process + (process < concurrency ? 0 : node_count));
}

std::string TrialContext::set_up_client(std::size_t node) const {
  return fmt::format("c{}", 1 + static_cast<std::size_t>(concurrency) + node);
}

Worker::Worker(const TrialContext& context, int thread, std::string node)
    : context_(context), process_(thread), node_(std::move(node)) {
  open_client();
}

void Worker::open_client() {
  client_id_ = context_.client_of_process(process_);
  port_ = std::make_unique<NetworkPort>(context_.loop, context_.network, client_id_, node_,
                                        context_.workload.reply_timeout, context_.stray_replies);
  client_ = context_.workload.client;
  needs_client_ = false;
}

void Worker::fail_over() {
  const Strings& nodes = context_.cluster.ids();
  auto position = static_cast<std::size_t>(std::ranges::find(nodes, node_) - nodes.begin());
  while (context_.cluster.has_crashed(node_)) node_ = nodes[++position % nodes.size()];
  if (std::exchange(needs_client_, true)) return;
  process_ += context_.concurrency;
  // The client stays in the network, as a survivor may still reply to a forwarded request.
  old_ports_.push_back(std::move(port_));
}

void Worker::perform(const Invocation& invocation, std::function<void()> done) {
  if (context_.cluster.has_crashed(node_)) fail_over();
  // As in Jepsen, a client whose operation timed out stays until its thread begins the next one.
  if (needs_client_) open_client();
  is_idle_ = false;
  invocation_ = invocation;
  context_.workload.observe(context_.recorder.record(make_op(OpType::invoke, invocation.value)));
  client_(invocation, *port_, [this, done = std::move(done)](Completion completion) {
    // Defer this, because complete() may destroy the client that is calling.
    context_.loop.after(Time(0), [this, done, ended = std::move(completion)]() mutable {
      complete(std::move(ended));
      done();
    });
  });
}

Op Worker::make_op(OpType type, Json value) const {
  return {.type = type,
          .process = process_,
          .f = invocation_.f,
          .value = std::move(value),
          .final = invocation_.final,
          .extra = invocation_.extra,
          .client = client_id_,
          .node = node_};
}

void Worker::complete(Completion completion) {
  Op op = make_op(completion.type, std::move(completion.value));
  op.error = std::move(completion.error);
  if (op.error == net_timeout && !port_->uncorrelated_reply().empty())
    op.error = {op.error, port_->uncorrelated_reply()};
  if (!completion.extra.is_null()) op.extra = std::move(completion.extra);
  context_.workload.observe(context_.recorder.record(std::move(op)));
  if (completion.type == OpType::info) {
    process_ += context_.concurrency;
    needs_client_ = !context_.workload.reusable_clients;
  }
  is_idle_ = true;
}

}  // namespace eddy

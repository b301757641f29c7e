#include <algorithm>

#include "glomers/testing.hpp"

namespace glomers {
namespace {

/// The node's wall clock starts at the beginning of 2024.
constexpr Time wall_clock_offset = 1704067200s;

}  // namespace

TestNode::TestNode(const Install& install, std::uint64_t seed)
    : node_(Host::make_node({seed, wall_clock_offset,
                             [this](const std::string& line) { log_lines_.push_back(line); }})) {
  application_ = install(*node_);
}

Json TestNode::init(const std::string& id, const std::vector<std::string>& ids) {
  id_ = id;
  return request({{"type", "init"}, {"node_id", id}, {"node_ids", ids}}, "c0");
}

std::int64_t TestNode::ask(Json body, const std::string& client) {
  const std::int64_t msg_id = std::ssize(clients_) + 1;
  clients_[msg_id] = client;
  body["msg_id"] = msg_id;
  deliver(client, std::move(body));
  return msg_id;
}

Json TestNode::reply_to(std::int64_t msg_id) const {
  if (!clients_.contains(msg_id)) return nullptr;
  for (auto message = sent_.rbegin(); message != sent_.rend(); ++message) {
    if (message->in_reply_to() != msg_id || message->dest != clients_.at(msg_id)) continue;
    Json body = message->body;
    body.erase("in_reply_to");
    return body;
  }
  return nullptr;
}

Json TestNode::request(Json body, const std::string& client) {
  return reply_to(ask(std::move(body), client));
}

void TestNode::deliver(const std::string& src, Json body) {
  host_.deliver({src, id_, std::move(body)}, now_, now_);
  collect();
}

void TestNode::reply(const Message& request, Json body) {
  body["in_reply_to"] = request.body.at("msg_id");
  deliver(request.dest, std::move(body));
}

void TestNode::advance(Time span) {
  if (span < 0s || span == never) throw std::invalid_argument("advance: the span is out of range");
  collect();
  const Time end = now_ + span;
  for (auto due = host_.next_due(); due && *due <= end; due = host_.next_due()) {
    now_ = std::max(now_, *due);
    host_.advance(now_);
    collect();
  }
  now_ = end;
  host_.advance(now_);
}

std::vector<Message> TestNode::take_sent_to(const std::string& dest) {
  collect();
  const auto rest = std::stable_partition(sent_.begin(), sent_.end(),
                                          [&](const Message& m) { return m.dest != dest; });
  std::vector<Message> taken(std::make_move_iterator(rest), std::make_move_iterator(sent_.end()));
  sent_.erase(rest, sent_.end());
  return taken;
}

void TestNode::collect() {
  for (Message& message : host_.take_output()) {
    const auto service = services_.find(message.dest);
    if (service == services_.end())
      sent_.push_back(std::move(message));
    else if (std::optional<Json> body = service->second(message))
      reply(message, *std::move(body));
  }
}

}  // namespace glomers

#include <algorithm>
#include <stdexcept>

#include "glomers/exponential.hpp"
#include "glomers/kv_models.hpp"
#include "glomers/testing.hpp"

namespace glomers {
namespace {

constexpr const char* client_id = "c1";
constexpr Time start_of_2026 = 1767225600s;

}  // namespace

TestCluster::TestCluster(std::size_t node_count, const Install& install, std::uint64_t seed)
    : install_(install),
      random_(seed),
      services_({{"lin-kv", lin_kv_model()},
                 {"seq-kv", seq_kv_model(random_.split())},
                 {"lww-kv", lww_kv_model(Random(~seed))}}) {
  set_latency(1ms);
  for (std::size_t i = 0; i < node_count; ++i) ids_.push_back('n' + std::to_string(i));
  for (const std::string& id : ids_) members_[id] = {};  // a node may send as soon as it starts
  for (const std::string& id : ids_) start(id, 0s);
}

// Clients and time.

std::int64_t TestCluster::ask(const std::string& node, Json body) {
  body["msg_id"] = ++last_msg_id_;
  deliver({client_id, node, std::move(body)});
  run_for(0s);
  return last_msg_id_;
}

Json TestCluster::reply_to(std::int64_t id) const {
  const auto it = replies_.find(id);
  return it == replies_.end() ? Json() : it->second;
}

Json TestCluster::request(const std::string& node, Json body) {
  const Time deadline = now_ + 5s;
  const std::int64_t id = ask(node, std::move(body));
  while (!replies_.contains(id) && run_next_event(deadline)) continue;
  return reply_to(id);
}

void TestCluster::run_for(Time span) {
  if (span < 0s || span == never) throw std::invalid_argument("run_for: the span is out of range");
  const Time deadline = now_ + span;
  while (run_next_event(deadline)) continue;
}

/// Runs one event. If no event is due by the deadline, moves the clock there and returns false.
bool TestCluster::run_next_event(Time deadline) {
  now_ = std::clamp(events_.next_due().value_or(never), now_, deadline);
  const auto event = events_.pop_due(now_);
  if (event) event();
  return event != nullptr;
}

// The network.

void TestCluster::set_latency(Time latency) {
  set_latency([latency](const Message&) { return latency; });
}

void TestCluster::set_latency(std::function<Time(const Message&)> latency) {
  latency_ = std::move(latency);
  fault_probability_ = 0;
}

void TestCluster::make_flaky(Time mean_latency, double probability) {
  latency_ = [this, mean_latency](const Message&) {
    return from_ms(to_ms(mean_latency) * exponential(random_));
  };
  fault_probability_ = probability;
}

void TestCluster::cut(const std::string& a, const std::string& b) {
  cut_one_way(a, b);
  cut_one_way(b, a);
}

void TestCluster::cut_one_way(const std::string& src, const std::string& dest) {
  for (const std::string& end : {src, dest})
    if (!members_.contains(end) && !services_.contains(end))
      throw std::invalid_argument("cut: there is no '" + end + "'");
  cut_links_.emplace(src, dest);
}

void TestCluster::isolate(const std::string& id) {
  for (const std::string& other : ids_) cut(id, other);
}

void TestCluster::split(const std::vector<std::string>& side) {
  for (const std::string& id : side)
    for (const std::string& other : ids_)
      if (std::ranges::count(side, other) == 0) cut(id, other);
}

void TestCluster::send(Message message) {
  if (message.dest == client_id) {
    if (message.in_reply_to().is_null())
      throw std::invalid_argument("a client takes only replies, but got " + to_line(message));
    const std::int64_t id = message.in_reply_to();
    message.body.erase("in_reply_to");
    replies_[id] = std::move(message.body);
    return;
  }
  if (!members_.contains(message.dest) && !services_.contains(message.dest))
    throw std::invalid_argument("unknown destination '" + message.dest + "' in " +
                                to_line(message));
  ++message_count_;
  if (random_.chance(fault_probability_)) return;
  const bool is_between_nodes = members_.contains(message.src) && members_.contains(message.dest);
  const bool may_duplicate = is_between_nodes || duplicates_service_messages_;
  const int copies = may_duplicate && random_.chance(fault_probability_) ? 2 : 1;
  const auto sent = std::make_shared<Message>(std::move(message));
  for (int i = 0; i < copies; ++i)
    events_.at(add_delay(now_, latency_(*sent)), [this, sent] { deliver(*sent); });
}

void TestCluster::deliver(const Message& message) {
  if (cut_links_.contains({message.src, message.dest})) return;
  if (services_.contains(message.dest)) {
    std::optional<Json> reply = services_.at(message.dest)(message);
    if (!reply) throw std::invalid_argument("unknown request to a service: " + to_line(message));
    (*reply)["in_reply_to"] = message.msg_id();
    return send({message.dest, message.src, *std::move(reply)});
  }
  Member& member = member_of(message.dest);
  if (!member.node) return;
  if (member.paused_at) return member.inbox.push_back(message);
  Host(*member.node).deliver(message, now_, now_);
  finish_step(member);
}

// The nodes.

TestCluster::Member& TestCluster::member_of(const std::string& id) {
  if (!members_.contains(id)) throw std::invalid_argument("there is no node '" + id + "'");
  return members_.at(id);
}

/// Sends the node's output, and schedules its next timer.
void TestCluster::finish_step(Member& member) {
  for (Message& message : Host(*member.node).take_output()) send(std::move(message));
  events_.cancel(member.wake_up_timer);
  member.wake_up_timer = events_.at(Host(*member.node).next_due().value_or(never), [this, &member] {
    Host(*member.node).advance(now_);
    finish_step(member);
  });
}

void TestCluster::start(const std::string& id, Time clock_error) {
  Member& member = member_of(id);
  const auto log = [this](const std::string& line) { log_ += line + '\n'; };
  member.node = Host::make_node({random_.next(), start_of_2026 + clock_error, log});
  member.application = install_(*member.node);
  ask(id, {{"type", "init"}, {"node_id", id}, {"node_ids", ids_}});
}

void TestCluster::kill(const std::string& id) {
  events_.cancel(member_of(id).wake_up_timer);
  member_of(id).application.reset();  // before the node, which its destructor may use
  member_of(id) = {};
}

void TestCluster::restart(const std::string& id) {
  kill(id);
  start(id, random_.between(-10s, 10s));
}

void TestCluster::restart_all() {
  for (const std::string& id : ids_) restart(id);
}

void TestCluster::pause(const std::string& id) {
  Member& member = member_of(id);
  if (!member.node || member.paused_at) return;
  member.paused_at = now_;
  events_.cancel(member.wake_up_timer);
}

void TestCluster::resume(const std::string& id) {
  Member& member = member_of(id);
  if (!member.paused_at) return;
  // Like a real process, the node cannot tell when a message arrived during the pause.
  for (const Message& message : std::exchange(member.inbox, {}))
    Host(*member.node).deliver(message, now_, *member.paused_at);
  member.paused_at.reset();
  finish_step(member);
}

}  // namespace glomers

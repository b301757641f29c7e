#include "tests/eddy/cluster/cluster.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace eddy {
namespace {

/// As in Maelstrom, the client that sends `init` stays connected briefly after the reply.
constexpr Time init_client_linger = 20ms;

constexpr const char* duplicate_init_ok_advice =
    "Remove the `init_ok` from your own handler: the library already sends one";

/// The maximum number of messages that may be queued for one receiver.
constexpr std::size_t max_queued = 250'000;

/// A much shorter queue also counts as a flood if one message is repeated `max_repeats` times among
/// `max_flood_sample` new ones.
constexpr std::size_t suspicious_queued = 5000;
constexpr std::size_t max_repeats = 500;
constexpr std::size_t max_flood_sample = 5000;

}  // namespace

Cluster::Cluster(EventLoop& loop, Network& network, Strings ids, const MakeHost& make_host)
    : loop_(loop), network_(network), ids_(std::move(ids)) {
  network_.add(init_client, Network::Role::client,
               [this](const Message& reply) { handle_init_reply(reply); });
  for (const std::string& id : ids_) {
    Member& member = members_[id];
    network_.add(id, Network::Role::node,
                 [this, &member](const Message& message) { handle_input(member, message); });
    network_.set_status(id, Network::Status::dead);
    member.host = make_host(
        id, [this, &member](Message message) { handle_output(member, std::move(message)); });
  }
}

void Cluster::start(std::function<void()> on_ready) {
  on_ready_ = std::move(on_ready);
  for (const std::string& id : ids_) restart(id);
}

void Cluster::kill(const std::string& id) {
  Member& member = members_.at(id);
  if (member.state == NodeState::dead) return;
  member.host->kill();
  member.state = NodeState::dead;
  network_.set_status(id, Network::Status::dead);
  member.waiting.clear();
  loop_.cancel(member.init_timeout);
}

void Cluster::crash_stop(const std::string& id) {
  kill(id);
  members_.at(id).is_crash_stopped = true;
  network_.set_status(id, Network::Status::crash_stopped);
}

void Cluster::restart(const std::string& id) {
  Member& member = members_.at(id);
  if (member.state != NodeState::dead || member.is_crash_stopped) return;
  member.host->start();
  member.state = NodeState::starting;
  member.silenced = false;
  member.wrong_reply.clear();
  network_.set_status(id, Network::Status::up);
  set_init_timeout(member);
  network_.send(
      {init_client, id, {{"type", "init"}, {"msg_id", 1}, {"node_id", id}, {"node_ids", ids_}}});
}

void Cluster::set_init_timeout(Member& member) {
  loop_.cancel(member.init_timeout);
  member.init_timeout = loop_.after(10s, [&member] {
    std::string hint = "does it flush its output, and end each message with a newline?";
    if (!member.wrong_reply.empty()) hint = "in_reply_to must be 1, and src the node's own id";
    member.host->fail(fmt::format("did not reply to init within 10 s\n  ({})", hint),
                      member.wrong_reply);
  });
}

void Cluster::pause(const std::string& id) {
  Member& member = members_.at(id);
  if (member.state == NodeState::dead) return;
  member.host->pause();
  // A paused node may lose messages, so keep its status `up` until `init` has been delivered.
  if (member.state != NodeState::starting) network_.set_status(id, Network::Status::paused);
  loop_.cancel(member.init_timeout);
}

void Cluster::resume(const std::string& id) {
  Member& member = members_.at(id);
  if (member.state == NodeState::dead) return;
  network_.set_status(id, Network::Status::up);
  member.host->resume();
  if (member.awaits_init_ok()) set_init_timeout(member);
}

Strings Cluster::survivors() const {
  Strings alive = ids_;
  std::erase_if(alive, [this](const std::string& id) { return is_crash_stopped(id); });
  return alive;
}

bool Cluster::all_are_up() const {
  return std::ranges::all_of(members_, [](const auto& member) {
    return member.second.state >= NodeState::replied || member.second.is_crash_stopped;
  });
}

Violations Cluster::violations() const {
  Violations all = violations_;
  for (const auto& [id, member] : members_)
    if (const std::string report = member.host->log().sanitizer_report(); !report.empty())
      all.sanitizer_reports[id] = report;
  return all;
}

Strings Cluster::notes() const {
  Strings notes;
  std::set<std::string> seen;  // all nodes run the same program, so skip repeats
  bool has_exception = false;
  for (const auto& [id, member] : members_) {
    const std::string& exception = member.host->log().first_exception();
    if (!exception.empty() && !std::exchange(has_exception, true))
      notes.push_back(id + " logged an " + abbreviate(exception));
    const std::string note = member.host->note();
    if (!note.empty() && seen.insert(note).second) notes.push_back(id + ' ' + note);
    if (member.sent_init_ok_twice)
      notes.push_back(id +
                      " replied to `init` twice. Maelstrom may ignore all its further output. " +
                      duplicate_init_ok_advice);
  }
  return notes;
}

void Cluster::handle_input(Member& member, const Message& message) {
  const bool is_init = message.src == init_client;
  // After two quick restarts, the `init` of the process that was killed may arrive as well.
  if (is_init && member.state != NodeState::starting) return;
  if (!is_init && (member.state == NodeState::starting || member.state == NodeState::replied))
    return member.waiting.push_back(message);
  member.host->deliver(message);
  if (!is_init || member.state != NodeState::starting) return;  // it may have replied already
  member.state = NodeState::initializing;
  deliver_waiting(member);  // the node may need replies from others before it can reply
}

void Cluster::handle_output(Member& member, Message message) {
  if (drops_late_replies_ && network_.removed_at(message.dest)) return;
  NodeHost& sender = *member.host;
  if (!member.silenced) silence_if_misbehaving(member, message);
  if (member.silenced) return;
  if (!member.awaits_init_ok() && message.dest == init_client) {
    member.sent_init_ok_twice = true;
    return;
  }
  if (message.dest == init_client) {
    const Json* const request_id = find_ptr(message.body, "in_reply_to");
    if (message.src == sender.id() && request_id && is_integer(*request_id) && *request_id == 1) {
      member.state = NodeState::replied;
      member.initialized = loop_.now();
      loop_.cancel(member.init_timeout);
    } else {
      member.wrong_reply = dump_json(message);
    }
  }
  for (const std::string& name : {message.src, message.dest})
    if (!network_.has_endpoint(name))
      sender.fail(fmt::format("sent a message with an unknown `{}`: '{}'{}",
                              name == message.src ? "src" : "dest", name, maelstrom_continues),
                  dump_json(message));
  if (message.src != sender.id()) violations_.spoofed_senders.try_emplace(sender.id(), message);
  check_for_flood(sender, message);
  network_.send(std::move(message));
}

void Cluster::check_for_flood(NodeHost& sender, const Message& message) {
  const std::string& dest = message.dest;
  std::size_t waiting = network_.queued_for(dest);
  const auto fail = [&](const std::string& details) {
    const std::string queue = fmt::format("{} messages are queued for {}", waiting, dest);
    sender.fail("flooded the network: " + queue + details, dump_json(message), FailureKind::flood);
  };
  if (waiting > max_queued) fail("");
  if (const auto receiver = members_.find(dest); receiver != members_.end())
    waiting += receiver->second.host->unread_messages();
  if (waiting < suspicious_queued) return;
  Json body = message.body;
  if (body.is_object()) body.erase("msg_id");
  if (++flood_sample_[dest + dump_json(body)] == max_repeats)
    fail(
        fmt::format(", and it has just been sent the same `{}` {} times\n"
                    "  (forward each message only once, and wait before you retry)",
                    abbreviate(std::string(type_of(body))), max_repeats));
  if (++flood_sample_size_ < max_flood_sample) return;
  flood_sample_.clear();
  flood_sample_size_ = 0;
}

/// Silences the node if Maelstrom would stop listening to it after this message.
void Cluster::silence_if_misbehaving(Member& member, const Message& message) {
  const Time now = loop_.now();
  const auto silence = [&](const std::string& mistake, const std::string& advice) {
    const std::string reason = mistake + ", so it was ignored from then on, as in Maelstrom. ";
    violations_.silenced.push_back({member.host->id(), now, reason + advice});
    member.silenced = true;
  };
  const bool is_empty_line = message.src.empty() && message.dest.empty();
  if (is_empty_line && member.awaits_init_ok())
    member.host->fail("printed an empty line before it replied to `init`" + maelstrom_continues);
  if (is_empty_line)
    return silence("printed an empty line", "End each message with one newline, not two");
  if (message.dest == init_client && !member.awaits_init_ok() &&
      now - member.initialized > init_client_linger)
    return silence("replied to `init` a second time", duplicate_init_ok_advice);
  for (const std::string& name : {message.src, message.dest}) {
    const auto left_at = network_.removed_at(name);
    if (!left_at) continue;
    const Time late = now - *left_at;
    // The node is not to blame if the network had delayed the request.
    if (name == message.dest && late < network_.last_latency_of(name)) return;
    const char* const advice =
        *left_at < member.initialized
            ? "The request had waited while the node was dead. Ignore a client's request if its "
              "top-level `id` is lower than that of `init`: "
            : "Reply to each request within 5 s, and at most once: ";
    return silence(fmt::format("{} {} {:.1f} ms after that client had left",
                               name == message.src ? "sent a message in the name of" : "replied to",
                               name, glomers::to_ms(late)),
                   advice + abbreviate(dump_json(message)));
  }
}

void Cluster::handle_init_reply(const Message& reply) {
  const auto entry = members_.find(reply.src);
  if (entry == members_.end() || entry->second.state != NodeState::replied) return;
  if (type_of(reply.body) != "init_ok")
    entry->second.host->fail("did not reply to init with init_ok", dump_json(reply));
  entry->second.state = NodeState::up;
  deliver_waiting(entry->second);
  network_.deliver_backlog(entry->first);
  const auto is_up = [](const auto& member) { return member.second.state == NodeState::up; };
  if (!on_ready_ || !std::ranges::all_of(members_, is_up)) return;
  std::exchange(on_ready_, nullptr)();
}

void Cluster::deliver_waiting(Member& member) {
  for (const Message& message : std::exchange(member.waiting, {})) member.host->deliver(message);
}

}  // namespace eddy

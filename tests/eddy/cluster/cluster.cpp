#include "tests/eddy/cluster/cluster.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace eddy {
namespace {

/// As in Maelstrom, the client that sends `init` stays connected briefly after the reply.
constexpr Time init_client_linger = 20ms;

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
  member.last_output.clear();
  network_.set_status(id, Network::Status::up);
  set_init_timeout(member);
  network_.send(
      {init_client, id, {{"type", "init"}, {"msg_id", 1}, {"node_id", id}, {"node_ids", ids_}}});
}

void Cluster::set_init_timeout(Member& member) {
  loop_.cancel(member.init_timeout);
  member.init_timeout = loop_.after(10s, [&member] {
    const std::string sent = member.last_output.empty()
                                 ? "printed no complete line"
                                 : "last sent " + escape_controls(abbreviate(member.last_output));
    member.host->fail(
        fmt::format("did not reply to init within 10 s: it {}{}\n  (a reply has the node's "
                    "own `src` and `in_reply_to: 1`, ends with a newline, and must be flushed)",
                    sent,
                    member.host->has_read_all() ? "" : ", and has input that it has not read"),
        "", FailureKind::bad_start);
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

Notes Cluster::notes() const {
  Notes notes = notes_;  // all nodes run the same program, so one note on each topic is enough
  for (const auto& [id, member] : members_) {
    if (const std::string& line = member.host->log().exception(); !line.empty())
      notes.emplace("exception", id + " logged: " + escape_controls(abbreviate(line)));
    if (const std::string note = member.host->note(); !note.empty())
      notes.emplace("host", id + ' ' + note);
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
  NodeHost& sender = *member.host;
  if (drops_late_replies_ &&
      (network_.removed_at(message.dest) || network_.removed_at(message.src))) {
    notes_.emplace(
        "late-reply",
        sender.id() +
            " served a client that had left. Maelstrom would ignore all its further output");
    return;
  }
  if (!member.silenced) silence_if_misbehaving(member, message);
  if (member.silenced) return;
  if (!member.awaits_init_ok() && message.dest == init_client) {
    notes_.emplace(
        "init-ok-twice",
        sender.id() + " replied to `init` twice. Maelstrom may ignore all its further output");
    return;
  }
  if (message.dest == init_client) {
    const Json* const request_id = find_ptr(message.body, "in_reply_to");
    if (message.src == sender.id() && request_id && is_integer(*request_id) && *request_id == 1) {
      member.state = NodeState::replied;
      member.initialized = loop_.now();
      loop_.cancel(member.init_timeout);
    }
  }
  if (member.awaits_init_ok()) member.last_output = dump_json(message);
  for (const std::string& name : {message.src, message.dest})
    if (!network_.has_endpoint(name))
      sender.fail(fmt::format("sent a message with an unknown `{}`: '{}'{}",
                              name == message.src ? "src" : "dest", name, maelstrom_continues),
                  dump_json(message), FailureKind::bad_address);
  network_.send(std::move(message));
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
    member.host->fail("printed an empty line before it replied to `init`" + maelstrom_continues, "",
                      FailureKind::bad_output);
  if (is_empty_line)
    return silence("printed an empty line", "End each message with one newline, not two");
  if (message.dest == init_client && !member.awaits_init_ok() &&
      now - member.initialized > init_client_linger)
    return silence("replied to `init` a second time", "Send `init_ok` only once");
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
    entry->second.host->fail("did not reply to init with init_ok", dump_json(reply),
                             FailureKind::bad_start);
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

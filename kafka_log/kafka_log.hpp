#pragma once

// Challenge 5: append-only logs by key.

#include <algorithm>

#include "kafka_log/commands.hpp"
#include "kafka_log/shared_log/shared_log.hpp"

namespace glomers {
namespace kafka {

/// A state machine on a SharedLog. The offset of a message is the number of earlier messages with
/// its key.
class KafkaLog {
 public:
  /// A poll stops once its reply reaches this size. It may overshoot, so that any message fits.
  static constexpr std::size_t max_poll_bytes = max_value_bytes;

  explicit KafkaLog(Node& node, Time linger = SharedLog::Options().linger)
      : node_(node),
        log_(node, {.apply = [this](const Json& command) { return apply(parse_command(command)); },
                    .validate = parse_command,
                    .save = [this] { return save(); },
                    .load = [this](const Json& snapshot) { load(snapshot); },
                    .linger = linger}) {
    node.on("send", [this](const Message& request) { send(request); });
    node.on("poll", [this](const Message& request) { poll(request); });
    node.on("commit_offsets", [this](const Message& request) { commit(request); });
    node.on("list_committed_offsets", [this](const Message& request) { list_committed(request); });
  }

 private:
  using Messages = std::map<std::string, std::vector<Json>>;  ///< by key and offset

  // Requests.

  void send(const Message& request) {
    const Send command = {.key = read_field<std::string>(request.body, "key"),
                          .message = read_field(request.body, "msg")};
    log_.submit(command, [this, request](const Result<Json>& offset) {
      if (!offset.ok()) return node_.reply(request, offset.error().to_body());
      node_.reply(request, {{"type", "send_ok"}, {"offset", offset.get()}});
    });
  }

  void poll(const Message& request) {
    const auto offsets = read_field<Offsets>(request.body, "offsets");
    const auto reply = [this, request, offsets] {
      node_.reply(request, {{"type", "poll_ok"}, {"msgs", messages_from(offsets)}});
    };
    // Consumers without keys are common, and their polls need no fresh state.
    if (offsets.empty()) return reply();
    log_.stale_read(reply);
  }

  void commit(const Message& request) {
    Commit command = parse_commit(read_field(request.body, "offsets"));
    std::erase_if(command.offsets,
                  [this](const auto& it) { return is_committed(it.first, it.second); });
    const auto reply = [this, request](const Result<Json>& outcome) {
      if (!outcome.ok()) return node_.reply(request, outcome.error().to_body());
      node_.reply(request, {{"type", "commit_offsets_ok"}});
    };
    if (command.offsets.empty()) return reply(Json());
    log_.submit(command, reply);
  }

  /// A consumer that moves to another node must see its own commits, so this read is linearizable.
  void list_committed(const Message& request) {
    const auto keys = read_field<std::vector<std::string>>(request.body, "keys");
    log_.linearizable_read([this, request, keys] {
      Offsets offsets;
      for (const std::string& key : keys)
        if (committed_.contains(key)) offsets[key] = committed_[key];
      node_.reply(request, {{"type", "list_committed_offsets_ok"}, {"offsets", offsets}});
    });
  }

  /// Omits the keys that have no new messages, as Maelstrom's checker expects.
  Json messages_from(const Offsets& offsets) const {
    Json polled = Json::object();
    std::size_t bytes = 0;
    for (const auto& [key, first] : offsets) {
      if (!messages_.contains(key)) continue;
      const std::vector<Json>& log = messages_.at(key);
      for (Offset offset = std::max<Offset>(first, 0); offset < std::ssize(log); ++offset) {
        bytes += to_text(polled[key].emplace_back(Json{offset, log[offset]})).size();
        if (bytes >= max_poll_bytes) return polled;
      }
    }
    return polled;
  }

  // The state machine.

  Json apply(const Command& command) {
    return std::visit([this](const auto& it) { return execute(it); }, command);
  }

  /// Returns the message's offset.
  Json execute(const Send& command) {
    std::vector<Json>& log = messages_[command.key];
    log.push_back(command.message);
    return log.size() - 1;
  }

  Json execute(const Commit& command) {
    for (const auto& [key, offset] : command.offsets)
      if (!is_committed(key, offset)) committed_[key] = offset;
    return nullptr;
  }

  bool is_committed(const std::string& key, Offset offset) const {
    return committed_.contains(key) && committed_.at(key) >= offset;
  }

  Json save() const { return {{"messages", messages_}, {"committed", committed_}}; }

  void load(const Json& snapshot) {
    auto messages = read_field<Messages>(snapshot, "messages");
    committed_ = read_field<Offsets>(snapshot, "committed");
    messages_ = std::move(messages);
  }

  Node& node_;
  Messages messages_;
  Offsets committed_;
  SharedLog log_;
};

}  // namespace kafka

using kafka::KafkaLog;

}  // namespace glomers

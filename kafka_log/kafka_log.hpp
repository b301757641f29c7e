#pragma once

// Challenge 5: append-only logs by key.

#include <algorithm>

#include "kafka_log/shared_log/shared_log.hpp"

namespace glomers {

/// A state machine on a SharedLog. A command is ["send", key, message] or ["commit", offsets].
/// The offset of a message is the number of earlier messages with its key.
class KafkaLog {
 public:
  /// A poll stops once its reply reaches this size. It may overshoot, so that any message fits.
  static constexpr std::size_t max_poll_bytes = max_value_bytes;

  explicit KafkaLog(Node& node, Time linger = SharedLog::Options().linger)
      : node_(node),
        log_(node, {.apply = [this](const Json& command) { return apply(command); },
                    .validate = validate,
                    .save = [this] { return save(); },
                    .load = [this](const Json& snapshot) { load(snapshot); },
                    .linger = linger}) {
    node.on("send", [this](const Message& request) { send(request); });
    node.on("poll", [this](const Message& request) { poll(request); });
    node.on("commit_offsets", [this](const Message& request) { commit(request); });
    node.on("list_committed_offsets", [this](const Message& request) { list_committed(request); });
  }

 private:
  using Offset = std::int64_t;
  using Offsets = std::map<std::string, Offset>;              ///< by key
  using Messages = std::map<std::string, std::vector<Json>>;  ///< by key and offset

  // Requests.

  void send(const Message& request) {
    const auto key = read_field<std::string>(request.body, "key");
    const Json command = Json::array({"send", key, read_field(request.body, "msg")});
    log_.submit(command, [this, request](const Json& offset) {
      node_.reply(request, {{"type", "send_ok"}, {"offset", offset}});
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
    auto offsets = read_field<Offsets>(request.body, "offsets");
    validate_offsets(offsets);
    std::erase_if(offsets, [this](const auto& it) { return is_committed(it.first, it.second); });
    const auto reply = [this, request](const Json&) {
      node_.reply(request, {{"type", "commit_offsets_ok"}});
    };
    if (offsets.empty()) return reply({});
    log_.submit(Json::array({"commit", offsets}), reply);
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

  static void validate(const Json& command) {
    const auto is = [&](const char* kind, std::size_t size) {
      return command.is_array() && command.size() == size && command[0] == kind;
    };
    if (is("send", 3) && command[1].is_string()) return;
    if (is("commit", 2) && command[1].is_object()) return validate_offsets(command[1]);
    throw_type_error("command", R"(["send", key, message] or ["commit", offsets])", command);
  }

  static void validate_offsets(const Json& offsets) {
    for (const auto& [key, offset] : offsets.items()) read_uint53(offset, "offsets." + key);
  }

  Json apply(const Json& command) {
    if (command[0] == "send") return apply_send(command[1], command[2]);
    apply_commit(command[1]);
    return nullptr;
  }

  /// Returns the message's offset.
  std::size_t apply_send(const std::string& key, const Json& message) {
    std::vector<Json>& log = messages_[key];
    log.push_back(message);
    return log.size() - 1;
  }

  void apply_commit(const Json& offsets) {
    for (const auto& [key, offset] : offsets.items())
      if (!is_committed(key, offset)) committed_[key] = offset;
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

}  // namespace glomers

#pragma once

// An application, a store and some messages for the tests of SharedLog.

#include "glomers/kv_models.hpp"
#include "glomers/testing.hpp"
#include "kafka_log/shared_log/shared_log.hpp"
#include "tests/testing/catch.hpp"
#include "tests/testing/errors.hpp"
#include "tests/testing/waiting.hpp"

namespace glomers::shared_log {

/// A list of strings on a SharedLog. `push` returns the position of its value.
class List {
 public:
  explicit List(Node& node)
      : log_(node, {.apply = [this](const Json& value) { return apply(value); },
                    .validate = [](const Json& value) { read_value<std::string>(value, "value"); },
                    .save = [this] { return values_; },
                    .load = [this](const Json& state) { state.get_to(values_); }}) {
    node.on("push", [this, &node](const Message& request) {
      log_.submit(request.body.at("value"), [&node, request](const Result<Json>& position) {
        if (!position.ok()) return node.reply(request, position.error().to_body());
        if (request.body.at("value") == "throw") throw RpcError(ErrorCode::abort, "as requested");
        node.reply(request, {{"type", "push_ok"}, {"position", position.get()}});
      });
    });
    node.on("list", [this, &node](const Message& request) {
      const auto reply = [=, this, &node] {
        if (request.body.contains("throw")) throw RpcError(ErrorCode::abort, "as requested");
        node.reply(request, {{"type", "list_ok"}, {"list", values_}});
      };
      request.body.contains("linearizable") ? log_.linearizable_read(reply)
                                            : log_.stale_read(reply);
    });
  }

 private:
  std::size_t apply(const Json& value) {
    if (value == "reject") throw RpcError(ErrorCode::abort, "as requested");
    values_.push_back(value);
    return values_.size() - 1;
  }

  std::vector<std::string> values_;
  SharedLog log_;
};

inline Json push(const std::string& value) {
  return {{"type", "push"}, {"value", value}};
}

inline const Json get_list = {{"type", "list"}};
inline const Json get_latest_list = {{"type", "list"}, {"linearizable", true}};

/// A lin-kv that the test can also read and write directly.
class Store {
 public:
  Json serve(const Message& request) {
    REQUIRE(request.body.at("key").get<std::string>().starts_with(log_key_prefix));
    return model_(request).value();
  }
  /// Returns null if the key does not exist.
  Json read(const std::string& key) {
    return call({{"type", "read"}, {"key", log_key_prefix + key}}).value("value", Json());
  }
  void write(const std::string& key, const Json& value) {
    call({{"type", "write"}, {"key", log_key_prefix + key}, {"value", value}});
  }

 private:
  Json call(const Json& body) { return serve({"test", "lin-kv", body}); }

  TestNode::Service model_ = lin_kv_model();
};

inline Json list_of(const Json& element) {
  return Json::array({element});
}

/// Returns a slot with one batch of one command.
inline Json slot_of(const std::string& session, std::int64_t seq, const Json& command) {
  return list_of(CommandBatch{session, seq, std::vector<Json>(1, command)});
}

/// Returns a slot whose JSON text has exactly this many bytes.
inline Json slot_with_size(std::int64_t seq, std::size_t bytes) {
  const std::size_t overhead = to_text(slot_of("s", seq, "")).size();
  return slot_of("s", seq, std::string(bytes - overhead, 'x'));
}

}  // namespace glomers::shared_log

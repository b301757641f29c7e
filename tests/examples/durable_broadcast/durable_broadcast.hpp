#pragma once

#include <set>

#include "kafka_log/shared_log/shared_log.hpp"

namespace glomers {

/// Challenge 3 on a SharedLog. Each value is a command, so no crash loses an acknowledged value.
class DurableBroadcast {
 public:
  explicit DurableBroadcast(Node& node)
      : log_(node, {.apply = [this](const Json& value) { return insert(value); },
                    .save = [this] { return values_; },
                    .load = [this](const Json& snapshot) { load(snapshot); }}) {
    node.on("broadcast", [this, &node](const Message& request) {
      const auto acknowledge = [&node, request](const Result<Json>& outcome) {
        if (!outcome.ok()) return node.reply(request, outcome.error().to_body());
        node.reply(request, {{"type", "broadcast_ok"}});
      };
      log_.submit(read_field(request.body, "message"), acknowledge);
    });
    node.on("read", [this, &node](const Message& request) {
      log_.stale_read([this, &node, request] {
        node.reply(request, {{"type", "read_ok"}, {"messages", values_}});
      });
    });
    node.on("topology", [&node](const Message& request) {
      node.reply(request, {{"type", "topology_ok"}});
    });
  }

 private:
  bool insert(const Json& value) {
    const bool is_new = texts_.insert(to_text(value)).second;
    if (is_new) values_.push_back(value);
    return is_new;
  }

  /// Values are never removed, so a snapshot includes every value that this node already has.
  void load(const Json& snapshot) {
    for (const Json& value : snapshot.get<std::vector<Json>>()) insert(value);
  }

  std::vector<Json> values_;     ///< in the order of the log
  std::set<std::string> texts_;  ///< Json's own comparison would confuse -1 with 2^64 - 1
  SharedLog log_;
};

}  // namespace glomers

#pragma once

// Challenge 3: every value that a node receives can soon be read on all nodes.

#include <optional>
#include <set>

#include "glomers/causal_broadcast/causal_broadcast.hpp"
#include "glomers/shared_log/shared_log.hpp"

namespace glomers {

/// Each value is an entry of a CausalBroadcast or, if durable, a command of a SharedLog. Both
/// choose their own routes, so `topology` is acknowledged and ignored.
class Broadcast {
 public:
  /// Part 3d allows 600 ms. The rest is for delays that the nodes cannot plan for.
  static constexpr Time default_latency_budget = 450ms;

  Broadcast(Node& node, bool is_durable, Time latency_budget) {
    if (is_durable)
      log_.emplace(node, SharedLog::Options{.apply = [this](const Json& v) { return insert(v); },

                                            .save = [this] { return values_; },
                                            .load = [this](const Json& state) { load(state); }});
    else
      broadcast_.emplace(
          node, CausalBroadcast::Options{.deliver = [this](const auto& it) { insert(it.value); },
                                         .latency_budget = latency_budget});

    node.on("broadcast", [this, &node](const Message& request) {
      const Json value = read_field(request.body, "message");
      check_size(value, "field 'message'");
      add(value, [&node, request] { node.reply(request, {{"type", "broadcast_ok"}}); });
    });
    node.on("read", [this, &node](const Message& request) {
      const auto reply = [this, &node, request] {
        node.reply(request, {{"type", "read_ok"}, {"messages", values_}});
      };
      log_ ? log_->read(reply) : reply();
    });
    node.on("topology", [&node](const Message& request) {
      node.reply(request, {{"type", "topology_ok"}});
    });
  }

 private:
  void add(const Json& value, const std::function<void()>& done) {
    if (texts_.contains(to_text(value))) return done();
    if (log_) return log_->submit(value, [done](const Json&) { done(); });
    broadcast_->append(value);
    done();
  }

  bool insert(const Json& value) {
    const bool is_new = texts_.insert(to_text(value)).second;
    if (is_new) values_.push_back(value);
    return is_new;
  }

  /// Values are never removed, so a snapshot has all that this node has.
  void load(const Json& snapshot) {
    for (const Json& value : snapshot.get<std::vector<Json>>()) insert(value);
  }

  std::vector<Json> values_;     ///< in the order of arrival
  std::set<std::string> texts_;  ///< Json's own comparison would confuse -1 with 2^64 - 1
  std::optional<CausalBroadcast> broadcast_;
  std::optional<SharedLog> log_;
};

}  // namespace glomers

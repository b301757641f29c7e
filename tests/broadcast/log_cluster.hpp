#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "broadcast/causal_broadcast/causal_broadcast.hpp"
#include "glomers/testing.hpp"
#include "tests/testing/catch.hpp"

namespace glomers {

/// A CausalBroadcast with nothing on top. `append` appends a value, and `read` returns all values.
/// Each entry records what its origin held, so that every node can check the engine's guarantees. A
/// violation ends the test with an InvariantError.
class LogNode {
 public:
  /// Receives each value that a node holds.
  using OnValue = std::function<void(const std::string& node, const Json& value)>;

  LogNode(Node& node, Time interval, OnValue on_value)
      : node_(node),
        on_value_(std::move(on_value)),
        broadcast_(node,
                   {.deliver = [this](const CausalBroadcast::Entry& entry) { deliver(entry); },
                    .interval = interval}) {
    node.on("append", [this, &node](const Message& request) {
      broadcast_.append({{"value", request.body.at("value")}, {"after", lengths_}});
      node.reply(request, {{"type", "append_ok"}});
    });
    node.on("read", [this, &node](const Message& request) {
      for (const auto& [log, length] : required_)
        ensure(lengths_[log] >= length, "a node that holds an entry holds what its origin held");
      node.reply(request, {{"type", "read_ok"}, {"values", values_}});
    });
  }

 private:
  using Lengths = std::map<causal_broadcast::IncarnationId, causal_broadcast::Position>;

  void deliver(const CausalBroadcast::Entry& entry) {
    ensure(entry.id.position == ++lengths_[entry.id.origin], "entries arrive once, and in order");
    values_.push_back(entry.value["value"]);
    on_value_(node_.id(), entry.value["value"]);
    for (const auto& [log, length] : entry.value["after"].get<Lengths>())
      required_[log] = std::max(required_[log], length);
  }

  Node& node_;
  const OnValue on_value_;
  Lengths lengths_;   ///< what this node holds
  Lengths required_;  ///< what the origins of its entries held
  std::vector<Json> values_;
  CausalBroadcast broadcast_;
};

class LogCluster : public TestCluster {
 public:
  LogCluster(std::size_t node_count, std::uint64_t seed = 1, Time interval = 250ms)
      : TestCluster(
            node_count,
            [this, interval](Node& node) {
              const auto on_value = [this](const auto& id, const auto& v) { held_[id].insert(v); };
              return std::make_shared<LogNode>(node, interval, on_value);
            },
            seed) {
    run_for(10s);
  }

  void kill(const std::string& id) {
    held_.erase(id);
    TestCluster::kill(id);
  }

  void restart(const std::string& id) {
    held_.erase(id);
    TestCluster::restart(id);
  }

  void append(const std::string& id, const Json& value) {
    REQUIRE(request(id, {{"type", "append"}, {"value", value}}).at("type") == "append_ok");
    appended_.insert(value);
  }

  /// What a node holds. The node also checks that it holds their causes.
  std::set<Json> values(const std::string& id) {
    return request(id, {{"type", "read"}}).at("values");
  }

  bool holds(const std::string& id, const Json& value) { return values(id).contains(value); }

  /// The same, but faster, and without that check.
  bool has_delivered(const std::string& id, const Json& value) { return held_[id].contains(value); }

  /// The values that at least one running node holds.
  std::set<Json> surviving_values() const {
    std::set<Json> all;
    for (const auto& [id, values] : held_) all.insert(values.begin(), values.end());
    return all;
  }

  /// Checks that all nodes hold everything that was appended, and have nothing left to send.
  void check_converged() {
    for (const std::string& id : ids()) {
      INFO(id);
      CHECK(values(id) == appended_);
    }
    check_quiescent();
  }

  void check_quiescent() {
    run_for(15s);
    const auto messages = message_count();
    run_for(60s);
    CHECK(message_count() == messages);
  }

 private:
  std::set<Json> appended_;
  std::map<std::string, std::set<Json>> held_;  ///< by running node
};

}  // namespace glomers

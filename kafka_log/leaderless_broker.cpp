// The broker of --acks local: every node assigns offsets by itself.

#include <algorithm>
#include <set>

#include "glomers/causal_broadcast/causal_broadcast.hpp"
#include "kafka_log/broker.hpp"

namespace kafka {
namespace {

using namespace glomers;

/// How soon polls return a message. That takes two deliveries: the message reaches every node, and
/// their promises come back. The challenge sets no limit, so this is a choice: a delay that a
/// person barely notices. In part 5c, it lets about 30 operations share a message.
constexpr Time max_lag = 130ms;

/// Lamport's total order (1978), for each key. Node i of n assigns the offsets that are congruent
/// to i modulo n and greater than all that it has seen. Whenever it sees an offset, it promises to
/// assign only greater ones. The messages below the least promise are final.
///
/// A restarted node has forgotten its promises. So a node assigns and promises nothing until all
/// nodes have welcomed it. Delivery is causal, so it then holds everything that they held.
///
/// An entry is one of
///
///   {"key": "k", "offset": 7, "msg": 42}   {"key": "k", "promise": 8}   {"key": "k", "commit": 7}
///   {"start": true}                        {"welcome": the log that has started}
class LeaderlessBroker : public Broker {
 public:
  explicit LeaderlessBroker(Node& node)
      : node_(node),
        broadcast_(node, {.deliver = [this](const CausalBroadcast::Entry& entry) { apply(entry); },
                          .check_entry = check_entry,
                          .latency_budget = max_lag / 2}) {
    node.pause_requests();
    node.on_ready([this] { broadcast_.append({{"start", true}}); });
  }

  void send(const std::string& key, const Json& msg, std::function<void(Offset)> done) override {
    const auto nodes = static_cast<Offset>(node_.ids().size());
    const auto index = static_cast<Offset>(node_.index());
    const Offset end = keys_[key].end;
    const Offset offset = end + (index - end % nodes + nodes) % nodes;
    broadcast_.append({{"key", key}, {"offset", offset}, {"msg", msg}});
    done(offset);
  }

  void commit(Offsets offsets, std::function<void()> done) override {
    for (const auto& [key, offset] : offsets)
      if (!is_committed(key, offset)) broadcast_.append({{"key", key}, {"commit", offset}});
    done();
  }

  void read(std::function<void(const BrokerState&)> done) override { done(state_); }

 private:
  struct Key {
    Offset end = 0;  ///< greater than all offsets that this node has seen
    std::map<NodeIndex, MaxRegister<Offset>> promises;  ///< the node assigns no offset below it
    MaxRegister<Offset> committed;
  };

  static void check_entry(const Json& entry) {
    if (entry.contains("start") || entry.contains("welcome")) return;
    if (!entry.at("key").is_string()) throw_type_error("key", "a string", entry["key"]);
    const char* const number = entry.contains("msg")       ? "offset"
                               : entry.contains("promise") ? "promise"
                                                           : "commit";
    read_uint53(entry.at(number), number);
  }

  void apply(const CausalBroadcast::Entry& entry) {
    const Json& value = entry.value;
    if (value.contains("start")) {
      // A delayed batch of the node's previous process could contain offsets that it reassigns.
      if (!started_.insert(entry.author).second) broadcast_.fence(entry.author);
      broadcast_.append({{"welcome", entry.id.log}});
    } else if (value.contains("welcome")) {
      // Each process of a node welcomes every log, but one welcome is enough.
      welcomes_[{entry.author, value["welcome"]}].merge(entry.id, entry.id, broadcast_);
      if (value["welcome"] == broadcast_.own_log()) on_welcome(entry.author);
    } else if (value.contains("msg")) {
      state_.partitions[value["key"]].messages.emplace(value["offset"], value["msg"]);
      promise(value["key"], value["offset"].get<Offset>() + 1);
    } else if (value.contains("promise")) {
      on_promise(value["key"], value["promise"], entry);
    } else {
      MaxRegister<Offset>& committed = keys_[value["key"]].committed;
      committed.merge(value["commit"], entry.id, broadcast_);
      state_.committed[value["key"]] = committed.value();
    }
  }

  void on_welcome(NodeIndex author) {
    if (welcomed_by_.insert(author).second && welcomed_by_.size() == node_.ids().size())
      node_.after(0s, [this] { begin_serving(); });  // after the rest of the batch
  }

  void on_promise(const std::string& name, Offset promised, const CausalBroadcast::Entry& entry) {
    Key& key = keys_[name];
    key.promises[entry.author].merge(promised, entry.id, broadcast_);
    if (key.promises.size() < node_.ids().size()) return;
    const auto value_of = [](const auto& promise) { return promise.second.value(); };
    state_.partitions[name].high_watermark =
        value_of(*std::ranges::min_element(key.promises, {}, value_of));
  }

  void promise(const std::string& name, Offset end) {
    Key& key = keys_[name];
    key.end = std::max(key.end, end);
    if (is_serving_ && key.promises[node_.index()].value() < key.end)
      broadcast_.append({{"key", name}, {"promise", key.end}});
  }

  void begin_serving() {
    is_serving_ = true;
    for (const auto& [name, key] : keys_) promise(name, key.end);
    node_.resume_requests();
  }

  Node& node_;
  std::map<std::string, Key> keys_;
  std::set<NodeIndex> started_;
  std::map<std::pair<NodeIndex, Json>, MaxRegister<EntryId>> welcomes_;  ///< by author and log
  std::set<NodeIndex> welcomed_by_;
  bool is_serving_ = false;
  CausalBroadcast broadcast_;
};

}  // namespace

std::shared_ptr<Broker> make_leaderless_broker(Node& node) {
  return std::make_shared<LeaderlessBroker>(node);
}

}  // namespace kafka

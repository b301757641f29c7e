#pragma once

// The simulated network that connects nodes, services and clients, with its faults and statistics.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "tests/eddy/check/json.hpp"
#include "tests/eddy/cluster/event_loop.hpp"
#include "tests/eddy/cluster/latency.hpp"

namespace eddy {

/// Counts messages as Maelstrom does: those from and to clients, and those between nodes and
/// services. Lost messages count as sent.
struct Traffic {
  enum class Kind { client, server };

  std::uint64_t client_messages = 0;
  std::uint64_t server_messages = 0;
  std::uint64_t server_bytes = 0;   ///< total size of server bodies, as compact JSON
  bool uses_node_links = false;     ///< whether any message was sent from node to node
  bool uses_services = false;       ///< whether any request was sent to a service
  std::size_t operation_count = 0;  ///< client operations; set by the caller

  /// Returns 0 if there were no operations.
  double per_operation(std::uint64_t total) const {
    return operation_count ? static_cast<double>(total) / static_cast<double>(operation_count) : 0;
  }
  double messages_per_operation() const { return per_operation(server_messages); }
  double bytes_per_operation() const { return per_operation(server_bytes); }

  /// Returns {"clients", "servers"}, with the field names of Maelstrom's results.
  Json to_json() const;
};

/// An event in the life of a message.
struct NetworkEvent {
  enum class Kind { sent, received, lost };
  Kind kind;
  Traffic::Kind traffic;
  Time time;
  std::uint64_t message_id;  ///< from 0, in the order of sending
  const Message& message;
};

using Link = std::pair<std::string, std::string>;  ///< from, to

/// The network's active faults. Messages from and to clients are never affected.
struct LinkFaults {
  // Between nodes. `cut` may also name a service.
  std::multiset<Link> cut;  ///< links that lose every message; one entry per fault
  double duplicate = 0;     ///< probability that a message arrives twice
  double hold = 0;          ///< probability that a message is held back for up to a few seconds

  // Between nodes, and between nodes and services.
  double loss = 0;                   ///< probability that a message is lost
  double reorder = 0;                ///< probability that a message takes up to a second longer
  std::set<Link> slow_links;         ///< links that are ten times slower
  std::set<std::string> slow_nodes;  ///< nodes whose links are all slow

  // Between nodes and services.
  bool slow_services = false;      ///< each message takes up to a second longer
  bool refusing_services = false;  ///< services reply with temporarily-unavailable
  double service_loss = 0;         ///< probability that a message is lost

  void add_cut(const std::set<Link>& links) { cut.insert(links.begin(), links.end()); }
  void remove_cut(const std::set<Link>& links) {
    for (const Link& link : links) cut.erase(cut.find(link));
  }
};

/// Lets the explorer control the order of events. The network calls it around each delivery, and a
/// SteppedHost around a node's timers.
class Scheduler {
 public:
  /// The fate of a message that its receiver is ready to handle.
  enum class Action { deliver, drop, duplicate, defer };

  virtual ~Scheduler() = default;

  /// Called when a receiver takes the message from its queue. before_delivery() follows later.
  virtual void on_dequeue(const Message& message) = 0;
  /// A deferred message waits for Network::release_deferred(), and skips after_delivery().
  virtual Action before_delivery(const Message& message, bool involves_client) = 0;
  virtual void after_delivery(const Message& message) = 0;

  /// Called when a node's timers are due. They do not run if it returns false.
  virtual bool before_timers(const std::string& node) = 0;
  virtual void after_timers(const std::string& node) = 0;
};

/// Maelstrom's network. Each receiver handles one message at a time, from a queue sorted by time.
class Network {
 public:
  enum class Role { node, service, client };

  /// As in Maelstrom, `max_backlog` messages for a dead node wait until deliver_backlog(). A paused
  /// node receives those that fit into its input pipe, one whose write blocks, and `max_backlog`
  /// more. Any others are lost, as are all messages for a crash-stopped node.
  enum class Status { up, paused, dead, crash_stopped };
  static constexpr std::size_t max_backlog = 10;
  static constexpr std::size_t pipe_bytes = 1 << 16;

  /// head_of_line: as in Maelstrom, a receiver dequeues a message and sleeps until it is due,
  /// blocking later arrivals. ideal: messages are delivered in order of due time.
  enum class Delivery { head_of_line, ideal };

  struct Options {
    Latency latency = {};  ///< does not apply to client messages
    Delivery delivery = Delivery::head_of_line;
    /// A receiver spends a random time up to this on each message. Without it, all consequences of
    /// a message would happen at the same virtual time, in a fixed order.
    Time max_processing_delay{0};
    Latency lateness = {};  ///< wake-up delay of an idle receiver, as on a busy machine
  };

  using OnReceive = std::function<void(const Message&)>;
  using Observer = std::function<void(const NetworkEvent&)>;

  /// `scheduler` may be null.
  Network(EventLoop& loop, Random random, Options options, Scheduler* scheduler = nullptr)
      : loop_(loop), random_(random), options_(options), scheduler_(scheduler) {}

  void add(const std::string& id, Role role, OnReceive on_receive);
  /// Removes a client. Later messages to it are lost, which is not an error.
  void remove(const std::string& id) { receivers_.at(id).removed_at = loop_.now(); }
  void set_status(const std::string& id, Status status);
  /// Delivers the messages that arrived while the node was dead, before all others.
  void deliver_backlog(const std::string& id);

  /// Returns whether `id` was ever added, even if it has been removed since.
  bool has_endpoint(const std::string& id) const { return receivers_.contains(id); }
  std::optional<Time> removed_at(const std::string& id) const;
  /// Returns the latency of the last message from this client.
  Time last_latency_of(const std::string& client) const {
    return receivers_.at(client).last_latency;
  }

  /// Throws std::out_of_range if the sender or the receiver was never added.
  void send(Message message);

  /// Delivers the receiver's deferred messages (Action::defer) ahead of its queue.
  void release_deferred(const std::string& id);

  /// Buffers the messages sent on these links until end_stall(), which delivers them in order, as
  /// TCP does when a link recovers.
  void stall(std::set<Link> links) { stalled_links_ = std::move(links); }
  void end_stall();

  /// Seeds the next client request. From then on, each message is seeded from the last message that
  /// its sender received, so removing one request rarely changes the delays of others.
  void reseed(Random random);

  LinkFaults& faults() { return faults_; }
  const Traffic& traffic() const { return traffic_; }
  void observe(Observer observer) { observer_ = std::move(observer); }

 private:
  struct Envelope {
    std::uint64_t id;
    Time sent_at;
    Traffic::Kind kind;
    bool between_nodes;
    std::uint64_t seed;  ///< see reseed()
    std::shared_ptr<const Message> message;
  };

  struct Receiver {
    Role role = Role::client;
    OnReceive on_receive = nullptr;
    std::map<std::pair<Time, std::uint64_t>, Envelope> queue = {};  ///< by due time, then arrival
    std::vector<Envelope> deferred = {};
    bool busy = false;     ///< has taken a message from the queue
    TimerId wake_up = {};  ///< ideal delivery: when the first message is due
    Status status = Status::up;
    std::vector<Envelope> backlog = {};
    std::size_t bytes_in_pause = 0;
    std::size_t beyond_pipe = 0;  ///< messages in this pause that did not fit
    std::optional<Time> removed_at = std::nullopt;
    Time last_latency{0};
    Random send_random{0};  ///< seeded by the last message that it received
  };

  void transmit(const Envelope& envelope);
  Time draw_latency(const Envelope& envelope);
  void hold_back(const Envelope& envelope);
  void release_awaiting(const Link& link);
  void enqueue(const Envelope& envelope, Time latency);
  void requeue(Receiver& receiver, const std::vector<Envelope>& envelopes);
  void take_next(Receiver& receiver, bool is_awake);
  void hand_over(Receiver& receiver, const Envelope& envelope);
  void deliver(Receiver& receiver, const Envelope& envelope);
  void report(NetworkEvent::Kind kind, const Envelope& envelope) const;

  EventLoop& loop_;
  Random random_;
  Options options_;
  Scheduler* scheduler_;
  LinkFaults faults_;
  Traffic traffic_;
  Observer observer_;
  std::unordered_map<std::string, Receiver> receivers_;
  std::set<Link> stalled_links_;
  std::vector<Envelope> stalled_;
  std::map<Link, std::vector<Envelope>> awaiting_request_;  ///< see hold_back()
  bool is_reseeded_ = false;
  std::uint64_t next_message_id_ = 0;
  std::uint64_t next_arrival_ = 0;
};

}  // namespace eddy

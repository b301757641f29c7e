#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tests/eddy/check/json.hpp"
#include "tests/eddy/cluster/choices.hpp"

namespace eddy {

/// Counts messages as Maelstrom does: those from and to clients, and those between nodes and
/// services. Lost messages count as sent.
struct Traffic {
  enum class Kind { client, server };

  struct Counts {
    std::uint64_t sent = 0;
    std::uint64_t received = 0;
  };

  Counts clients;
  Counts servers;
  std::uint64_t server_bytes = 0;  ///< of the bodies sent between servers, as compact JSON
  std::set<std::string> services;  ///< that got requests
  std::size_t operations = 0;      ///< of clients; the network does not count them

  Counts& of(Kind kind) { return kind == Kind::client ? clients : servers; }

  /// Messages between servers. Without operations it is 0.
  double messages_per_operation() const;
  double bytes_per_operation() const;

  /// {"all", "clients", "servers"}, with the fields of Maelstrom's results, and "services".
  /// "servers" also has "bytes" and "bytes-per-op".
  Json to_json() const;
};

/// What happened to a message.
struct NetworkEvent {
  enum class Kind { sent, received, lost };
  Kind kind;
  Traffic::Kind traffic;
  Time time;
  std::uint64_t message_id;  ///< from 0, in the order of sending
  const Message& message;
};

/// Maelstrom's network. Each receiver has a queue in the order of delivery time, and handles one
/// message after the other.
class Network {
 public:
  enum class Role { node, service, client };

  /// As in Maelstrom, only the first `max_backlog` messages for a paused or dead node are kept. A
  /// paused one receives them as usual; for a dead one they wait until deliver_backlog(). All
  /// messages for a crashed node are lost.
  enum class Status { up, paused, dead, crashed };
  static constexpr std::size_t max_backlog = 10;

  /// Maelstrom's receiver takes the first message from its queue and sleeps until that is due;
  /// whatever arrives in the meantime waits behind it (head_of_line). An ideal receiver handles
  /// messages in the order in which they are due.
  enum class Delivery { head_of_line, ideal };

  struct Options {
    Latency latency = {};  ///< except for messages from and to clients, which have none
    Delivery delivery = Delivery::head_of_line;
    /// A receiver takes a random time up to this for each message. Virtual time needs it: otherwise
    /// everything that follows from a message would happen at the same time, in a fixed order.
    Time max_handover{0};
    Latency lateness = {};  ///< how late a receiver that sleeps wakes up, as on a busy machine
  };

  using OnReceive = std::function<void(const Message&)>;
  using Observer = std::function<void(const NetworkEvent&)>;

  Network(EventLoop& loop, Random random, Options options)
      : Network(loop,
                std::make_shared<RandomChoices>(random, options.latency, options.max_handover,
                                                options.lateness),
                options.delivery) {}
  Network(EventLoop& loop, std::shared_ptr<Choices> choices, Delivery delivery)
      : loop_(loop), choices_(std::move(choices)), delivery_(delivery) {}

  void add(const std::string& id, Role role, OnReceive on_receive);
  /// Removes a client that leaves. Messages to it are lost from now on, but not an error.
  void remove(const std::string& id);
  void set_status(const std::string& id, Status status);
  /// Delivers the messages that arrived while the node was dead, before all others.
  void deliver_backlog(const std::string& id);

  /// Whether there is or was such a receiver.
  bool has_endpoint(const std::string& id) const { return receivers_.contains(id); }
  std::optional<Time> removed_at(const std::string& id) const;
  /// How many messages are on their way to this receiver.
  std::size_t queued_for(const std::string& id) const { return receivers_.at(id).queue.size(); }
  /// The latency of the last message from this client.
  Time last_latency_of(const std::string& client) const {
    return receivers_.at(client).last_latency;
  }

  /// Throws std::out_of_range unless the network has_endpoint() its sender and its receiver.
  void send(Message message);

  /// Delivers the messages to this receiver that Choices held, before all others.
  void release(const std::string& id);

  /// Keeps the messages that are sent on these links until end_stall(), which delivers them in
  /// order, as TCP does when a link recovers.
  void stall(std::set<LinkFaults::Link> links) { stalled_links_ = std::move(links); }
  void end_stall();

  LinkFaults& faults() { return faults_; }
  const Traffic& traffic() const { return traffic_; }
  void observe(Observer observer) { observer_ = std::move(observer); }

 private:
  struct Envelope {
    std::uint64_t id;
    Time sent_at;
    Traffic::Kind kind;
    bool between_nodes;
    std::shared_ptr<const Message> message;
  };

  struct Receiver {
    Role role = Role::client;
    OnReceive on_receive = nullptr;                                 ///< null: removed
    std::map<std::pair<Time, std::uint64_t>, Envelope> queue = {};  ///< by due time, then arrival
    std::vector<Envelope> held = {};
    bool busy = false;     ///< has taken a message from the queue
    TimerId wake_up = {};  ///< ideal delivery: when the first message is due
    Status status = Status::up;
    std::vector<Envelope> backlog = {};
    std::size_t received_in_pause = 0;
    std::optional<Time> removed_at = std::nullopt;
    Time last_latency{0};
  };

  void transmit(const Envelope& envelope);
  void release_awaiting(const LinkFaults::Link& link);
  void enqueue(const Envelope& envelope, Time latency);
  void requeue(Receiver& receiver, const std::vector<Envelope>& envelopes);
  void take_next(Receiver& receiver, bool is_awake);
  void hand_over(Receiver& receiver, const Envelope& envelope);
  void deliver(Receiver& receiver, const Envelope& envelope);
  void report(NetworkEvent::Kind kind, const Envelope& envelope) const;

  EventLoop& loop_;
  std::shared_ptr<Choices> choices_;
  Delivery delivery_;
  LinkFaults faults_;
  Traffic traffic_;
  Observer observer_;
  std::map<std::string, Receiver> receivers_;
  std::set<LinkFaults::Link> stalled_links_;
  std::vector<Envelope> stalled_;
  std::map<LinkFaults::Link, std::vector<Envelope>>
      awaiting_request_;  ///< see Hold::awaits_request
  std::uint64_t next_message_id_ = 0;
  std::uint64_t next_arrival_ = 0;
};

}  // namespace eddy

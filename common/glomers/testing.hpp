#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "glomers/node.hpp"

namespace glomers {

/// Sets up an application on a new node. Node::keep() can own its objects.
using Install = std::function<void(Node&)>;

/// One node under test; link glomers::testing. The test acts as its clock, its clients, the other
/// nodes and the services.
///
///   TestNode t;
///   Counter counter(t.node());
///   t.init("n0", {"n0", "n1"});
///   REQUIRE(t.request({{"type", "read"}}) == Json{{"type", "read_ok"}, {"value", 0}});
///
/// The clock stands still until advance().
class TestNode {
 public:
  explicit TestNode(const Install& install = nullptr, std::uint64_t seed = 1);

  /// Sends `init` and returns the reply's body.
  Json init(const std::string& id, const std::vector<std::string>& ids);

  /// Returns the body of the reply, without in_reply_to, or nothing if there is none.
  using Service = std::function<std::optional<Json>(const Message& request)>;

  /// From now on, the service replies at once to the node's requests to this name.
  void use(const std::string& name, Service service) { services_[name] = std::move(service); }

  /// Sends a client's request. Returns its msg_id.
  std::int64_t ask(Json body, const std::string& client = "c1");

  /// The body of the reply to an ask(), without in_reply_to; null if there is none yet.
  Json reply_to(std::int64_t msg_id) const;

  /// Sends a client's request and returns the reply, which must come at once.
  Json request(Json body, const std::string& client = "c1");

  /// Delivers a message from a node, a service or a client.
  void deliver(const std::string& src, Json body);

  /// Replies to a request that the node has sent.
  void reply(const Message& request, Json body);

  /// Moves the clock, and runs the timers that become due.
  void advance(Time span);

  /// Returns what the node has sent to `dest` since the last call with this `dest`, in order.
  std::vector<Message> take_sent_to(const std::string& dest);

  const std::vector<std::string>& log_lines() const { return log_lines_; }
  Time now() const { return now_; }

  Node& node() { return node_; }

 private:
  void collect();

  std::string id_;
  std::vector<std::string> log_lines_;
  Node node_;
  std::map<std::string, Service> services_;
  Time now_{0};
  std::int64_t last_msg_id_ = 0;
  std::vector<Message> sent_;
};

}  // namespace glomers

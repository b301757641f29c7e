#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "glomers/testing.hpp"
#include "tests/exponential.hpp"
#include "tests/solutions.hpp"

namespace glomers {

/// Nodes n0, n1, ... and Maelstrom's services in a simulated network, for tests that say what
/// happens when. The same calls with the same seed give the same run. Throws InvariantError if a
/// node breaks an invariant.
///
///   TestCluster c(3, solution("broadcast"));
///   c.cut("n0", "n1");
///   c.request("n0", {{"type", "broadcast"}, {"message", 1}});
///   c.run_for(2s);
class TestCluster {
 public:
  /// Starts and initializes the nodes. Messages take a millisecond.
  TestCluster(std::size_t node_count, const Install& install, std::uint64_t seed = 1);

  /// Sends a client's request, which reaches the node at once. Returns an id for reply_to().
  std::int64_t ask(const std::string& node, Json body);

  /// The body of the reply to an ask(), without in_reply_to; null if there is none yet.
  Json reply_to(std::int64_t id) const;

  /// Sends a request, and runs until its reply or for five seconds. Returns the reply_to().
  Json request(const std::string& node, Json body);

  void run_for(Time span);

  /// Messages that are sent from now on take this time.
  void set_latency(Time latency);
  /// The function is called once for each message.
  void set_latency(std::function<Time(const Message&)> latency);

  /// They take a random time, and are lost or (between nodes) arrive twice, each with this
  /// probability.
  void disturb_links(Time mean_latency, double probability);

  /// Cuts the link between two nodes, or a node and a service, until heal(). Messages that are
  /// under way get lost, too.
  void cut(const std::string& a, const std::string& b);
  void cut_one_way(const std::string& src, const std::string& dest);
  void isolate(const std::string& id);  ///< from all other nodes
  void heal() { cut_links_.clear(); }

  void kill(const std::string& id);

  /// Replaces the node with a new one that knows nothing, and whose wall clock may be wrong by ten
  /// seconds. Messages under way to it will arrive.
  void restart(const std::string& id);
  void restart_all();

  /// A paused node runs no timers, and its messages wait.
  void pause(const std::string& id);
  void resume(const std::string& id);

  /// The number of messages sent so far between nodes, and between nodes and services.
  std::uint64_t message_count() const { return message_count_; }

  /// What all nodes have logged.
  const std::string& log() const { return log_; }

  const std::vector<std::string>& ids() const { return ids_; }
  Time now() const { return now_; }

 private:
  struct Host {
    std::unique_ptr<Node> node;  ///< null while it is dead
    std::optional<Time> paused_at;
    std::vector<Message> waiting;  ///< for the end of the pause
    TimerId alarm;                 ///< for the node's next timer
  };

  void start(const std::string& id, Time clock_error);
  bool run_next_event(Time deadline);
  void send(Message message);
  void deliver(const Message& message);
  void finish_step(Host& host);

  Install install_;
  Random random_;
  Time now_{0};
  Timers events_;
  std::vector<std::string> ids_;
  std::map<std::string, Host> hosts_;
  std::map<std::string, TestNode::Service> services_;
  std::string log_;

  std::function<Time(const Message&)> latency_;
  double fault_probability_ = 0;
  std::set<std::pair<std::string, std::string>> cut_links_;
  std::uint64_t message_count_ = 0;

  std::int64_t last_ask_ = 0;
  std::map<std::int64_t, Json> replies_;
};

}  // namespace glomers

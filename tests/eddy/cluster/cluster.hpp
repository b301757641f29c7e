#pragma once

// The nodes under test, and the rules of Maelstrom's protocol that they must follow.

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "tests/eddy/check/findings.hpp"
#include "tests/eddy/cluster/network.hpp"
#include "tests/eddy/cluster/node_host.hpp"

namespace eddy {

/// The client that sends `init`.
inline const std::string init_client = "c0";

/// A node whose output is ignored, as in Maelstrom. Usually it replied to a disconnected client.
struct SilencedNode {
  std::string node;
  Time time;           ///< by the event loop's clock
  std::string reason;  ///< printed after the node's name
};

/// Violations of the protocol that do not end a test.
struct Violations {
  std::vector<SilencedNode> silenced;
  std::map<std::string, std::string> sanitizer_reports;  ///< by node
};

/// Starts the nodes, sends `init`, and connects them to the network. The loop's run() throws
/// NodeFailure if a node violates the protocol.
class Cluster {
 public:
  Cluster(EventLoop& loop, Network& network, Strings ids, const MakeHost& make_host);

  /// Starts all nodes, and calls back when all have replied to `init`.
  void start(std::function<void()> on_ready);

  /// Kills the node. restart() starts it again.
  void kill(const std::string& id);
  /// Kills the node permanently.
  void crash_stop(const std::string& id);
  /// Starts a dead node again. Does nothing if it is running or crash-stopped.
  void restart(const std::string& id);
  void pause(const std::string& id);
  void resume(const std::string& id);
  /// From now on, drops a reply to a client that has left, instead of silencing its sender.
  void drop_late_replies() { drops_late_replies_ = true; }

  NodeHost& host(const std::string& id) const { return *members_.at(id).host; }
  const Strings& ids() const { return ids_; }
  bool is_crash_stopped(const std::string& id) const { return members_.at(id).is_crash_stopped; }
  /// Returns the nodes that are not crash-stopped.
  Strings survivors() const;
  /// Whether all survivors are alive and have replied to `init`.
  bool all_are_up() const;
  Violations violations() const;
  /// Returns warnings about the nodes for the user.
  Notes notes() const;

 private:
  enum class NodeState {  // in the order of a start
    dead,
    starting,      ///< has not received `init`
    initializing,  ///< has received it
    replied,       ///< has replied, and the reply is in flight
    up
  };

  struct Member {
    std::unique_ptr<NodeHost> host;
    NodeState state = NodeState::dead;
    bool is_crash_stopped = false;  ///< it stays dead
    bool silenced = false;          ///< its output is ignored
    std::vector<Message> waiting;   ///< buffered until the node can handle them
    std::string last_output;        ///< the last message that it sent while `init_ok` was due
    Time initialized{0};            ///< when it replied to `init`
    TimerId init_timeout = {};

    bool awaits_init_ok() const {
      return state == NodeState::starting || state == NodeState::initializing;
    }
  };

  void set_init_timeout(Member& member);
  void handle_input(Member& member, const Message& message);
  void handle_output(Member& member, Message message);
  void silence_if_misbehaving(Member& member, const Message& message);
  void handle_init_reply(const Message& reply);
  void deliver_waiting(Member& member);

  EventLoop& loop_;
  Network& network_;
  Strings ids_;
  std::map<std::string, Member> members_;
  Violations violations_;
  bool drops_late_replies_ = false;
  Notes notes_;
  std::function<void()> on_ready_;
};

}  // namespace eddy

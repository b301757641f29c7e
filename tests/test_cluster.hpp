#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "glomers/testing.hpp"
#include "tests/eddy/cluster/cluster.hpp"
#include "tests/eddy/cluster/event_loop.hpp"
#include "tests/eddy/cluster/network.hpp"
#include "tests/solutions.hpp"

namespace glomers {

/// Nodes n0, n1, ... and Maelstrom's services in eddy's simulated network, for tests that say what
/// happens when. The same calls with the same seed give the same run. Throws eddy::NodeFailure if a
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
  void set_latency(Time latency) { set_links({latency}, 0); }
  /// They take a random time, and are lost or arrive twice, each with this probability.
  void disturb_links(Time mean_latency, double probability) {
    set_links({mean_latency, eddy::Latency::Distribution::exponential}, probability);
  }

  /// Cuts the link between two nodes, or a node and a service, until heal(). Messages that are
  /// under way get lost, too.
  void cut(const std::string& a, const std::string& b);
  void cut_one_way(const std::string& src, const std::string& dest);
  void heal() { network_.faults().cut.clear(); }
  eddy::LinkFaults& faults() { return network_.faults(); }

  void kill(const std::string& id) { cluster_.kill(id); }

  /// Replaces the node with a new one that knows nothing, and whose wall clock may be wrong by ten
  /// seconds. Messages under way to it will arrive.
  void restart(const std::string& id);
  void restart_all();
  void pause(const std::string& id) { cluster_.pause(id); }
  void resume(const std::string& id) { cluster_.resume(id); }

  /// The number of messages sent so far between nodes, and between nodes and services.
  std::uint64_t message_count() const { return network_.traffic().server_messages; }

  const std::vector<std::string>& ids() const { return cluster_.ids(); }
  Time now() const { return loop_.now(); }

 private:
  void set_links(eddy::Latency latency, double fault_probability);
  void receive(const Message& reply);

  Random random_;
  eddy::VirtualLoop loop_;
  eddy::Network network_;
  eddy::Cluster cluster_;
  std::int64_t last_ask_ = 0;
  std::int64_t awaited_ = 0;  ///< its reply ends the loop
  std::map<std::int64_t, Json> replies_;
};

}  // namespace glomers

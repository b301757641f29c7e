#pragma once

// Workers perform the operations of a trial, and record them in its history.

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tests/eddy/run/network_port.hpp"
#include "tests/eddy/run/trial.hpp"

namespace eddy {

using Ports = std::vector<std::unique_ptr<NetworkPort>>;

/// The parts of a running trial, which its workers and its phases share.
struct TrialContext {
  const Test& test;
  Trial& trial;
  EventLoop& loop;
  Network& network;
  Cluster& cluster;
  Workload& workload;
  std::string& stray_reply;  ///< see NetworkPort

  /// Adds the op to the history with its index and time. The result is valid until the next call.
  const Op& record(Op op) const;
  const Op& record_invocation(const Invocation& invocation, std::int64_t process,
                              const NetworkPort& port) const;
  const Op& record_completion(Op op, Completion completion, const NetworkPort& port) const;
  void record_fault(const std::string& f, const Json& value) const;

  /// Runs the event loop, which must not be running already.
  void run_for(Time duration) const;

  /// Connects a new client to the node. As in Maelstrom, its name is `c` and this number. c0 sends
  /// `init`. Then come each worker's first client, each node's setup client, and all later ones.
  /// The report's page relies on this order.
  std::unique_ptr<NetworkPort> connect(std::int64_t number, const std::string& node,
                                       Time reply_timeout) const;
};

/// Jepsen's client thread. A worker runs one operation at a time, always with the same node, and
/// gets a new process number after an operation whose outcome is unknown. If its node crashes
/// permanently, it continues as a new process with the next node that is alive.
class Worker {
 public:
  Worker(const TrialContext& context, int number, std::string node);

  /// Begins an operation. The worker must be idle.
  void perform(const Invocation& invocation, std::function<void()> done);

  bool is_idle() const { return !invocation_; }
  const std::string& node() const { return node_; }
  int number() const { return static_cast<int>(process_ % context_.test.worker_count); }

 private:
  void open_client();
  void fail_over();
  void complete(Completion completion);

  const TrialContext& context_;
  std::int64_t process_;
  std::string node_;
  std::unique_ptr<NetworkPort> port_;
  Ports old_ports_;  ///< to crashed nodes
  Client client_;
  bool needs_client_ = false;     ///< the next operation needs a new client
  std::optional<Op> invocation_;  ///< of the operation in flight
};

using Workers = std::deque<Worker>;

}  // namespace eddy

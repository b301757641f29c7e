#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "tests/eddy/cluster/cluster.hpp"
#include "tests/eddy/cluster/event_loop.hpp"
#include "tests/eddy/cluster/network.hpp"
#include "tests/eddy/workloads/workload.hpp"

namespace eddy {

/// For each node, describes the first message that it sent to a client that was not waiting.
using StrayReplies = std::map<std::string, std::string>;

/// The connection of a client to its node. The client joins the network when this is constructed,
/// and leaves it when this is destroyed. If `stray_replies` is null, duplicate replies are ignored.
class NetworkPort : public ClientPort {
 public:
  NetworkPort(EventLoop& loop, Network& network, std::string client, std::string node,
              Time reply_timeout = default_reply_timeout, StrayReplies* stray_replies = nullptr);
  ~NetworkPort() override;
  NetworkPort(const NetworkPort&) = delete;
  NetworkPort& operator=(const NetworkPort&) = delete;

  /// Describes a reply that matched no request, if no other reply came; otherwise empty.
  const std::string& uncorrelated_reply() const { return uncorrelated_reply_; }

  const std::string& node() const { return node_; }

  void rpc(Json body, std::function<void(RpcResult)> callback) override;

 private:
  struct Call {
    std::string type;
    std::function<void(RpcResult)> callback;
    TimerId timeout;
  };

  void handle(const Message& message);
  void finish(std::int64_t msg_id, RpcResult result);

  EventLoop& loop_;
  Network& network_;
  std::string client_;
  std::string node_;
  Time reply_timeout_;
  StrayReplies* stray_replies_;         ///< may be null
  std::map<std::int64_t, Call> calls_;  ///< by msg_id
  std::int64_t last_msg_id_ = 0;
  std::int64_t last_timeout_ = 0;  ///< the msg_id of the last request that timed out
  std::string uncorrelated_reply_;
};

/// Records the history of a test: assigns each event its index and time.
class Recorder {
 public:
  Recorder(EventLoop& loop, History& history) : loop_(loop), history_(history) {}

  /// Makes the current time the origin of the history, and returns it.
  Time start() { return origin_ = loop_.now(); }

  /// Returns the event as it is in the history, valid until the next call.
  const Op& record(Op op) {
    op.index = static_cast<std::int64_t>(history_.size());
    op.time_ns = (loop_.now() - origin_).count();
    if (op.process != nemesis_process && op.type == OpType::invoke) ++invocations_;
    return history_.emplace_back(std::move(op));
  }

  void record_fault(const std::string& f, const Json& value) {
    record({.type = OpType::info, .process = nemesis_process, .f = f, .value = value});
  }

  std::size_t invocations() const { return invocations_; }

 private:
  EventLoop& loop_;
  History& history_;
  Time origin_{0};
  std::size_t invocations_ = 0;
};

/// What the workers of a test share.
struct TrialContext {
  EventLoop& loop;
  Network& network;
  Cluster& cluster;
  Recorder& recorder;
  Workload& workload;
  int concurrency;
  int node_count = 0;
  StrayReplies* stray_replies = nullptr;

  // Clients' names are a `c` and a number without leading zeros, as in Maelstrom. c0 sends `init`.
  // Then come the first client of each thread, the set-up client of each node, and all later ones.
  // The report's page relies on this order.
  std::string client_of_process(std::int64_t process) const;
  std::string set_up_client(std::size_t node) const;
};

/// One of the test's threads. As in Jepsen it runs one operation at a time, always with the same
/// node, and gets a new process number after an operation whose outcome is unknown. If its node
/// crashes permanently, it continues as a new process with the next node that is alive.
class Worker {
 public:
  Worker(const TrialContext& context, int thread, std::string node);

  /// Begins an operation. The worker must be idle.
  void perform(const Invocation& invocation, std::function<void()> done);

  bool is_idle() const { return is_idle_; }
  const std::string& node() const { return node_; }
  int thread() const { return static_cast<int>(process_ % context_.concurrency); }

 private:
  void open_client();
  void fail_over();
  void complete(Completion completion);
  Op make_op(OpType type, Json value) const;

  TrialContext context_;
  std::int64_t process_;
  std::string node_;
  std::string client_id_;
  std::unique_ptr<NetworkPort> port_;
  std::vector<std::unique_ptr<NetworkPort>> old_ports_;  ///< to crashed nodes
  Client client_;
  bool needs_client_ = false;  ///< the next operation needs a new client
  Invocation invocation_;      ///< of the current or last operation
  bool is_idle_ = true;
};

using Workers = std::deque<Worker>;

}  // namespace eddy

#pragma once

// Connects a client to its node: matches replies to requests, and times out.

#include <functional>
#include <map>
#include <string>

#include "tests/eddy/cluster/network.hpp"
#include "tests/eddy/workloads/client.hpp"

namespace eddy {

/// The client joins the network when its port is constructed, and leaves it when the port is
/// destroyed. The first unexpected reply is described in `*stray_reply`. Pass null to ignore
/// duplicate replies.
class NetworkPort : public ClientPort {
 public:
  NetworkPort(EventLoop& loop, Network& network, std::string client, std::string node,
              Time reply_timeout = default_reply_timeout, std::string* stray_reply = nullptr);
  ~NetworkPort() override;
  NetworkPort(const NetworkPort&) = delete;
  NetworkPort& operator=(const NetworkPort&) = delete;

  /// Describes a reply that matched no request, if no other reply came; otherwise empty.
  const std::string& uncorrelated_reply() const { return uncorrelated_reply_; }

  const std::string& client() const { return client_; }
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
  std::string* stray_reply_;            ///< may be null
  std::map<std::int64_t, Call> calls_;  ///< by msg_id
  std::int64_t last_msg_id_ = 0;
  std::int64_t last_timeout_ = 0;  ///< the msg_id of the last request that timed out
  std::string uncorrelated_reply_;
};

}  // namespace eddy

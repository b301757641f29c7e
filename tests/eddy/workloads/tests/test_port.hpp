#pragma once

#include <deque>
#include <string>
#include <utility>
#include <vector>

#include "tests/catch.hpp"
#include "tests/eddy/workloads/workload.hpp"

namespace eddy {

/// A connection whose replies are set beforehand, in order.
class FakePort final : public ClientPort {
 public:
  void reply(Json body) { replies_.emplace_back(std::move(body)); }
  void fail(glomers::ErrorCode code, const std::string& text) {
    const glomers::RpcError error(code, text);
    replies_.push_back(code == glomers::ErrorCode::timeout ? RpcResult(error)
                                                           : RpcResult(error.to_body()));
  }

  void rpc(Json body, std::function<void(RpcResult)> callback) override {
    REQUIRE(!replies_.empty());
    requests.push_back(std::move(body));
    const RpcResult reply = replies_.front();
    replies_.pop_front();
    callback(reply);
  }

  std::vector<Json> requests;

 private:
  std::deque<RpcResult> replies_;
};

/// Carries out the operation, which must end exactly once.
inline Completion run(const Client& client, FakePort& port, const Invocation& invocation) {
  std::vector<Completion> completions;
  client(invocation, port, [&](const Completion& c) { completions.push_back(c); });
  REQUIRE(completions.size() == 1);
  return completions.front();
}

}  // namespace eddy

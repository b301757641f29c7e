#pragma once

// Registers by key, on a replicated state: read, write, and compare-and-set.

#include "tests/eddy/examples/raft/replicated_state.hpp"

namespace glomers {

class LinKv {
 public:
  explicit LinKv(Node& node)
      : state_(node, timeout, [this](const Json& request) { return run(request); }) {
    state_.on_read("read");
    state_.on("write");
    state_.on("cas");
  }

 private:
  static constexpr Time timeout = 650ms;  // clients of this workload give up after 1 s

  Json run(const Json& request) {
    const Json& type = request.at("type");
    const Json& key = request.at("key");
    if (type == "write") {
      values_[key] = request.at("value");
      return {{"type", "write_ok"}};
    }
    const auto found = values_.find(key);
    if (found == values_.end())
      throw RpcError(ErrorCode::key_does_not_exist, "no key " + truncated(key));
    Json& value = found->second;
    if (type == "read") return {{"type", "read_ok"}, {"value", value}};
    if (value != request.at("from"))
      throw RpcError(ErrorCode::precondition_failed, "the value is " + truncated(value));
    value = request.at("to");
    return {{"type", "cas_ok"}};
  }

  std::map<Json, Json> values_;
  raft::ReplicatedState state_;
};

}  // namespace glomers

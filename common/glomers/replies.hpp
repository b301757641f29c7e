#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "glomers/message.hpp"

namespace glomers {

/// Waits for the results of several requests, to nodes or to services:
///
///   Replies<Json> replies;
///   for (const std::string& peer : node.peers()) node.rpc(peer, body, replies.expect(peer));
///   replies.then([](const std::map<std::string, Result<Json>>& results) { ... });
///
/// T is Json for Node::rpc(), and the type of the value for Kv::read(). This object may be
/// destroyed before the results arrive.
template <class T = Json>
class Replies {
 public:
  using Results = std::map<std::string, Result<T>>;

  /// Returns the callback for one request, which stores its result under this name. If several
  /// requests share a name, an error is kept rather than a value.
  std::function<void(const Result<T>&)> expect(const std::string& name) {
    ++state_->pending;
    return [state = state_, name](const Result<T>& result) {
      if (!result.ok()) state->results.erase(name);
      state->results.emplace(name, result);
      if (--state->pending == 0 && state->done) state->done(state->results);
    };
  }

  /// Calls back once every request has succeeded, failed or timed out; at once if there are none.
  /// Call it after the last expect().
  void then(std::function<void(const Results&)> done) {
    if (state_->pending == 0) return done(state_->results);
    state_->done = std::move(done);
  }

 private:
  struct State {
    Results results;
    std::size_t pending = 0;
    std::function<void(const Results&)> done;
  };

  std::shared_ptr<State> state_ = std::make_shared<State>();
};

}  // namespace glomers

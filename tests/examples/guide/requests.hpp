#pragma once

// Requests to one other node, and to all of them.

#include <set>

#include "glomers/node.hpp"

namespace glomers {

/// Lets another node answer a request.
inline void forward_to(const std::string& dest, Node& node, const Message& request) {
  node.rpc(dest, request.body, [&node, request](const RpcResult& result) {
    // This node has changed nothing, so a definite error is still definite.
    node.reply(request, result.ok() ? result.get() : result.error().to_body());
  });
}

inline void install_roll_call(Node& node) {
  node.on_peer("ping", [&](const Message& request) { node.reply(request, {{"type", "ping_ok"}}); });
  node.on("roll_call", [&](const Message& request) {
    Replies<Json> replies;
    for (const std::string& peer : node.peers())
      node.rpc(peer, {{"type", "ping"}}, replies.expect(peer), {.attempts = 2, .timeout = 500ms});
    replies.then([&, request](const std::map<std::string, Result<Json>>& results) {
      std::vector<std::string> absent;
      for (const auto& [peer, result] : results)
        if (!result.ok()) absent.push_back(peer);
      node.reply(request, {{"type", "roll_call_ok"}, {"absent", absent}});
    });
  });
}

inline void install_notices(Node& node, std::set<std::string>& notices) {
  node.on("announce", [&](const Message& request) {
    const auto text = read_field<std::string>(request.body, "text");
    for (const std::string& peer : node.peers()) {
      const auto on_reply = [&node, peer, text](const RpcResult& result) {
        if (result.ok()) node.log(peer + " has acknowledged " + text);
      };
      node.rpc(peer, {{"type", "notice"}, {"text", text}}, on_reply,
               {.attempts = RetryPolicy::unlimited, .timeout = 300ms});
    }
    node.reply(request, {{"type", "announce_ok"}});
  });
  node.on_peer("notice", [&](const Message& request) {
    notices.insert(read_field<std::string>(request.body, "text"));
    node.reply(request, {{"type", "notice_ok"}});
  });
}

}  // namespace glomers

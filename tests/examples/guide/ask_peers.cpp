// A grow-only set in which each node keeps its own elements, and a read asks all nodes.

#include <set>

#include "glomers/node.hpp"

using namespace glomers;

int main() {
  Node node;
  std::set<int> own;
  node.on("add", [&](const Message& request) {
    own.insert(read_field<int>(request.body, "element"));
    node.reply(request, {{"type", "add_ok"}});
  });

  node.on_peer("list", [&](const Message& request) {
    node.reply(request, {{"type", "list_ok"}, {"elements", own}});
  });
  node.on("read", [&](const Message& request) {
    Replies<Json> replies;
    for (const std::string& peer : node.peers())
      node.rpc(peer, {{"type", "list"}}, replies.expect(peer), {.attempts = 3, .timeout = 500ms});
    replies.then([&, request](const std::map<std::string, Result<Json>>& results) {
      std::set<int> all = own;
      for (const auto& [peer, result] : results)
        all.merge(read_field<std::set<int>>(result.get(), "elements"));
      node.reply(request, {{"type", "read_ok"}, {"value", all}});
    });
  });
  return node.run();
}

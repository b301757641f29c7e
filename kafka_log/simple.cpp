// A simple solution: lin-kv stores everything, and the nodes never talk to each other. Each log is
// one value, an array whose indices are the offsets. A node appends by reading the array and
// replacing it with compare-and-set, so two messages cannot get the same offset.

#include "glomers/services.hpp"

using namespace glomers;

using Offsets = std::map<std::string, std::size_t>;  ///< by key

/// Reads a value (null at first), lets `change` modify it, writes it back, and replies with what
/// `change` returned. Starts again if another write came in between, until the client has left.
void update(Node& node, const Message& request, const std::string& key,
            const std::function<Json(Json&)>& change) {
  if (node.has_expired(request)) return;
  lin_kv(node).read_or<Json>(key, nullptr, [=, &node](const Result<Json>& current) {
    Json next = current.get();
    const Json reply = change(next);
    if (next == current.get()) return node.reply(request, reply);
    const auto on_cas = [=, &node](const RpcResult& result) {
      if (result.failed_with(ErrorCode::precondition_failed))
        return update(node, request, key, change);
      result
          .throw_if_failed();  // after a timeout, the write may have happened, so do not repeat it
      node.reply(request, reply);
    };
    lin_kv(node).cas(key, current.get(), next, IfMissing::create, on_cas);
  });
}

int main(int argc, char** argv) {
  parse_options(argc, argv, "Keeps each log in lin-kv.");
  Node node;

  node.on("send", [&](const Message& request) {
    const auto key = read_field<std::string>(request.body, "key");
    const Json msg = read_field(request.body, "msg");
    update(node, request, "log/" + key, [msg](Json& log) {
      log.push_back(msg);
      return Json{{"type", "send_ok"}, {"offset", log.size() - 1}};
    });
  });
  node.on("poll", [&](const Message& request) {
    const auto offsets = read_field<Offsets>(request.body, "offsets");
    Replies<Json> replies;
    for (const auto& [key, offset] : offsets)
      lin_kv(node).read_or<Json>("log/" + key, nullptr, replies.expect(key));
    replies.then([&, request, offsets](const auto& logs) {
      Json msgs = Json::object();
      for (const auto& [key, log] : logs)
        for (std::size_t offset = offsets.at(key); offset < log.get().size(); ++offset)
          msgs[key].push_back({offset, log.get()[offset]});
      node.reply(request, {{"type", "poll_ok"}, {"msgs", msgs}});
    });
  });
  node.on("commit_offsets", [&](const Message& request) {
    const auto offsets = read_field<Offsets>(request.body, "offsets");
    update(node, request, "committed", [offsets](Json& committed) {
      for (const auto& [key, offset] : offsets)
        if (!committed.contains(key) || committed[key] < offset) committed[key] = offset;
      return Json{{"type", "commit_offsets_ok"}};
    });
  });
  node.on("list_committed_offsets", [&](const Message& request) {
    const auto keys = read_field<std::vector<std::string>>(request.body, "keys");
    lin_kv(node).read_or<Json>("committed", nullptr, [=, &node](const Result<Json>& committed) {
      Json offsets = Json::object();
      for (const std::string& key : keys)
        if (committed.get().contains(key)) offsets[key] = committed.get()[key];
      node.reply(request, {{"type", "list_committed_offsets_ok"}, {"offsets", offsets}});
    });
  });
  return node.run();
}

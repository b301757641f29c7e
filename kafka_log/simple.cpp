// A simple solution: lin-kv stores everything, and the nodes never talk to each other. Each log is
// one value, an array whose indices are the offsets. A node appends with Kv::update(), which reads
// the array and replaces it with compare-and-set, so two messages cannot get the same offset.

#include <algorithm>

#include "glomers/services.hpp"

using namespace glomers;

using Offsets = std::map<std::string, std::size_t>;  ///< by key

void handle_send(Node& node, const Message& request) {
  const auto key = read_field<std::string>(request.body, "key");
  const Json msg = read_field(request.body, "msg");
  const auto append = [msg](Json log) {
    log.push_back(msg);
    return log;
  };
  const auto reply = [&node, request](const Result<Json>& log) {
    node.reply(request, {{"type", "send_ok"}, {"offset", log.get().size() - 1}});
  };
  lin_kv(node).update<Json>("log/" + key, Json::array(), append, reply);
}

void handle_poll(Node& node, const Message& request) {
  const auto offsets = read_field<Offsets>(request.body, "offsets");
  Replies<Json> replies;
  for (const auto& [key, offset] : offsets)
    lin_kv(node).read_or<Json>("log/" + key, Json::array(), replies.expect(key));
  replies.then([&node, request, offsets](const auto& logs) {
    Json msgs = Json::object();
    for (const auto& [key, log] : logs)
      for (std::size_t offset = offsets.at(key); offset < log.get().size(); ++offset)
        msgs[key].push_back({offset, log.get()[offset]});
    node.reply(request, {{"type", "poll_ok"}, {"msgs", msgs}});
  });
}

void handle_commit(Node& node, const Message& request) {
  const auto offsets = read_field<Offsets>(request.body, "offsets");
  const auto advance = [offsets](Offsets committed) {
    for (const auto& [key, offset] : offsets) committed[key] = std::max(committed[key], offset);
    return committed;
  };
  const auto reply = [&node, request](const Result<Offsets>& committed) {
    committed.throw_if_failed();
    node.reply(request, {{"type", "commit_offsets_ok"}});
  };
  lin_kv(node).update<Offsets>("committed", {}, advance, reply);
}

void handle_list(Node& node, const Message& request) {
  const auto keys = read_field<std::vector<std::string>>(request.body, "keys");
  const auto reply = [&node, request, keys](const Result<Offsets>& committed) {
    Offsets offsets;
    for (const std::string& key : keys)
      if (committed.get().contains(key)) offsets[key] = committed.get().at(key);
    node.reply(request, {{"type", "list_committed_offsets_ok"}, {"offsets", offsets}});
  };
  lin_kv(node).read_or<Offsets>("committed", {}, reply);
}

int main(int argc, char** argv) {
  parse_options(argc, argv, "Keeps each log in lin-kv.");
  Node node;
  node.on("send", [&](const Message& request) { handle_send(node, request); });
  node.on("poll", [&](const Message& request) { handle_poll(node, request); });
  node.on("commit_offsets", [&](const Message& request) { handle_commit(node, request); });
  node.on("list_committed_offsets", [&](const Message& request) { handle_list(node, request); });
  return node.run();
}

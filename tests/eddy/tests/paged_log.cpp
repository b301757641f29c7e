// A Kafka log that makes the final polls hard. n0 has all the messages, and returns only one per
// key in each poll. The other nodes forward their requests to n0, but first delay each poll. With
// an argument, the first request after an idle period gets an indefinite error.

#include <algorithm>
#include <cstddef>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "glomers/node.hpp"
#include "tests/examples/guide/requests.hpp"

using namespace glomers;

namespace {

using Offsets = std::map<std::string, std::size_t>;

struct PagedLog {
  Json reply_to(const Message& request) {
    Json reply = {{"type", request.type() + "_ok"}};
    const auto offsets = request.body.value("offsets", Offsets());
    if (request.type() == "send") {
      std::vector<Json>& log = logs[read_field<std::string>(request.body, "key")];
      reply["offset"] = log.size();
      log.push_back(request.body.at("msg"));
    } else if (request.type() == "poll") {
      reply["msgs"] = Json::object();
      for (const auto& [key, offset] : offsets)
        if (offset < logs[key].size()) reply["msgs"][key].push_back({offset, logs[key][offset]});
    } else if (request.type() == "commit_offsets") {
      for (const auto& [key, offset] : offsets) committed[key] = std::max(committed[key], offset);
    } else {
      reply["offsets"] = committed;
    }
    return reply;
  }

  std::map<std::string, std::vector<Json>> logs;
  Offsets committed;
};

}  // namespace

int main(int argc, char**) {
  Node node;
  PagedLog log;
  Time last_request_at{0};
  const auto handle = [&](const Message& request) {
    const Time idle_for = node.now() - std::exchange(last_request_at, node.now());
    if (argc > 1 && idle_for > 5s) throw RpcError(ErrorCode::crash, "reconnecting");
    if (node.id() == "n0") return node.reply(request, log.reply_to(request));
    node.after(request.type() == "poll" ? 1500ms : 0ms,
               [&node, request] { forward_to("n0", node, request); });
  };
  for (const char* type : {"send", "poll", "commit_offsets", "list_committed_offsets"})
    node.on(type, handle);
  return node.run();
}

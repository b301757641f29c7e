// A simple solution: lin-kv stores everything, and the nodes never talk to each other. Each log is
// one value, an array whose indices are the offsets. A node appends by reading the array and
// replacing it with compare-and-set, so two messages cannot get the same offset.

#include "glomers/services.hpp"

using namespace glomers;

namespace {

using Offsets = std::map<std::string, std::int64_t>;  ///< by key

Offsets read_offsets(const Message& request) {
  Offsets offsets;
  read_value(request.body.at("offsets"), "offsets", offsets);
  for (const auto& [key, offset] : offsets) read_uint53(offset, "offsets." + key);
  return offsets;
}

class Kafka {
 public:
  explicit Kafka(Node& node) : node_(node), store_(lin_kv(node)) {
    node.on("send", [this](const Message& request) {
      const std::string key = request.body.at("key");
      update(request, "log/" + key, [msg = request.body.at("msg")](Json& log) {
        log.push_back(msg);
        return Json{{"type", "send_ok"}, {"offset", log.size() - 1}};
      });
    });
    node.on("poll", [this](const Message& request) { poll(request, read_offsets(request)); });
    node.on("commit_offsets", [this](const Message& request) {
      update(request, "committed", [offsets = read_offsets(request)](Json& committed) {
        for (const auto& [key, offset] : offsets)
          if (!committed.contains(key) || committed[key] < offset) committed[key] = offset;
        return Json{{"type", "commit_offsets_ok"}};
      });
    });
    node.on("list_committed_offsets", [this](const Message& request) {
      const std::vector<std::string> keys = request.body.at("keys");
      update(request, "committed", [keys](Json& committed) {
        Json offsets = Json::object();
        for (const std::string& key : keys)
          if (committed.contains(key)) offsets[key] = committed[key];
        return Json{{"type", "list_committed_offsets_ok"}, {"offsets", offsets}};
      });
    });
  }

 private:
  /// Reads a value (null at first), lets `change` modify it, writes it back, and replies with what
  /// `change` returned. Starts again if another write came in between.
  void update(const Message& request, const std::string& key, std::function<Json(Json&)> change) {
    store_.read_or<Json>(key, nullptr, [=, this](const Result<Json>& current) {
      Json next = current.get();
      const Json reply = change(next);
      if (next == current.get()) return node_.reply(request, reply);
      store_.cas(key, current.get(), next, [=, this](const RpcResult& result) {
        if (!result.ok() && result.error->code == ErrorCode::precondition_failed)
          return update(request, key, change);
        result.get();  // throws after a timeout: the write may have happened, so do not repeat it
        node_.reply(request, reply);
      });
    });
  }

  /// Reads all requested logs at the same time, and replies when the last one has arrived.
  void poll(const Message& request, const Offsets& offsets) {
    const auto msgs = std::make_shared<Json>(Json::object());
    const auto pending = std::make_shared<std::size_t>(offsets.size());
    const auto reply_if_done = [=, this] {
      if (*pending == 0) node_.reply(request, {{"type", "poll_ok"}, {"msgs", *msgs}});
    };
    for (const auto& [key, first] : offsets) {
      const auto on_read = [=, key = key, first = first](const Result<Json>& log) {
        for (auto offset = static_cast<std::size_t>(first); offset < log.get().size(); ++offset)
          (*msgs)[key].push_back({offset, log.get()[offset]});
        --*pending;
        reply_if_done();
      };
      store_.read_or<Json>("log/" + key, nullptr, on_read);
    }
    reply_if_done();
  }

  Node& node_;
  Kv store_;
};

}  // namespace

int main(int argc, char** argv) {
  parse_options(argc, argv, "Keeps each log in lin-kv.");
  Node node;
  Kafka kafka(node);
  return node.run({.guarantees = Guarantees{CrashTolerance::durable}, .becomes_quiescent = true});
}

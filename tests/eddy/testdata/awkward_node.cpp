// Correct nodes that use every freedom that their workloads allow. The argument names the workload,
// or is `seq-kv`. No check of eddy may fail them, as long as no node crashes.

#include <map>
#include <memory>
#include <set>

#include "glomers/node.hpp"

using namespace glomers;

namespace {

using Done = std::function<void(Json reply)>;
using Operation = std::function<void(const Json& request, const Done&)>;

/// Serves one type of request unreliably. It is slow, refuses some requests, and leaves others
/// unanswered, only to perform them much later.
void serve(Node& node, const std::string& type, const Operation& operation) {
  node.on(type, [&node, type, operation, count = 0](const Message& request) mutable {
    node.log("config: runtime error: none. ERROR: InputSanitizer: all is well");
    const Done reply = [&node, type, request](Json body) {
      body["type"] = type + "_ok";
      node.reply(request, body);
    };
    // Maelstrom's checker for echo takes a definite error for a wrong echo.
    if (++count % 7 == 0)
      throw RpcError(type == "echo" ? ErrorCode::crash : ErrorCode::temporarily_unavailable,
                     "busy");
    if (count % 11 == 0)
      node.after(node.random().between(5s, 40s),
                 [=] { operation(request.body, [](const Json&) {}); });
    else
      node.after(node.random().between(0ms, 100ms), [=] { operation(request.body, reply); });
  });
}

/// A grow-only set that is gossiped rarely, and read from snapshots of any recent age.
class LazySet {
 public:
  LazySet(Node& node, Time period) : node_(node), period_(period) {
    node.on("gossip", [this](const Message& message) {
      for (const Json& element : message.body.at("elements")) insert(element);
    });
    node.on_init([this] {
      node_.every(period_, [this] {
        for (const std::string& peer : node_.peers())
          node_.send(peer, {{"type", "gossip"}, {"elements", known_at(node_.now())}});
      });
    });
  }

  void insert(const Json& element) { known_since_.emplace(element, node_.now()); }

  /// Returns null for an empty set, as Go programs do.
  Json known_at(Time time) const {
    Json elements;
    for (const auto& [element, since] : known_since_)
      if (since <= time) elements.push_back(element);
    return elements;
  }

  /// May lack what an earlier read returned, and what this node has inserted.
  Json read() { return known_at(node_.now() - node_.random().between(0s, period_)); }

 private:
  Node& node_;
  Time period_;
  std::map<Json, Time> known_since_;
};

void install_unique_ids(Node& node) {
  const auto count = std::make_shared<int>(0);
  serve(node, "generate", [&node, count](const Json&, const Done& done) {
    const bool is_very_first = (*count)++ == 0 && node.index() == 0;
    done({{"id", is_very_first ? Json() : Json{-0.5 * *count, node.id()}}});
  });
}

void install_broadcast(Node& node) {
  const auto values = std::make_shared<LazySet>(node, 4s);
  node.on("topology", [&node](const Message& request) {
    node.reply(request, {{"type", "topology_ok"}});
  });
  serve(node, "broadcast", [values](const Json& request, const Done& done) {
    values->insert(request.at("message"));
    done({});
  });
  serve(node, "read", [values](const Json&, const Done& done) {
    done({{"messages", values->read()}});
  });
}

void install_counter(Node& node) {
  const auto adds = std::make_shared<LazySet>(node, 4s);
  serve(node, "add", [&node, adds](const Json& request, const Done& done) {
    adds->insert({request.at("delta"), node.random().next() / 2});
    done({});
  });
  serve(node, "read", [adds](const Json&, const Done& done) {
    std::int64_t sum = 0;
    for (const Json& add : adds->read()) sum += add[0].get<std::int64_t>();
    done({{"value", sum}});
  });
}

/// Logs with sparse offsets, all on the first node. A poll returns at most two messages, often
/// none, and none that is younger than 4 s. The last commit wins, even if it is lower.
class StingyLogs {
 public:
  /// Only one poll in every `poll_period` may return anything.
  StingyLogs(Node& node, int poll_period) : node_(node), poll_period_(poll_period) {
    for (const char* type : {"send", "poll", "commit_offsets", "list_committed_offsets"})
      serve(node, type, std::bind_front(&StingyLogs::forward, this));
    node.on("forward", [this](const Message& message) {
      const auto [result, is_new] = results_.try_emplace({message.src, message.body.at("msg_id")});
      if (is_new) result->second = perform(message.body.at("request"));
      node_.reply(message, {{"type", "forward_ok"}, {"result", result->second}});
    });
  }

 private:
  void forward(const Json& request, const Done& done) {
    if (node_.index() == 0) return done(perform(request));
    node_.rpc(node_.ids()[0], {{"type", "forward"}, {"request", request}},
              [done](const RpcResult& reply) { done(reply.get().at("result")); });
  }

  Json perform(const Json& request) {
    const Json& type = request.at("type");
    if (type == "poll") return {{"msgs", poll(request.at("offsets"))}};
    if (type == "send") {
      logs_[request.at("key")][last_offset_ += 3] = {request.at("msg"), node_.now() + 4s};
      return {{"offset", last_offset_}};
    }
    if (type == "commit_offsets") {
      committed_.update(request.at("offsets"));
      return {};
    }
    Json offsets = Json::object();
    for (const std::string key : request.at("keys")) offsets[key] = committed_.value(key, -1);
    return {{"offsets", offsets}};
  }

  Json poll(const Json& offsets) {
    Json messages = Json::object();
    if (++polls_ % poll_period_ != 0) return messages;
    std::uint64_t room = node_.random().below(3);
    for (const auto& [key, from] : offsets.items()) {
      if (node_.random().chance(0.2)) continue;
      Json& page = messages[key];  // null if it stays empty
      for (const auto& [offset, record] : logs_[key]) {
        if (room == 0 || offset < from.get<int>() || record.visible_at > node_.now()) continue;
        page.push_back({offset, record.message});
        --room;
      }
    }
    return messages;
  }

  struct Record {
    Json message;
    Time visible_at;
  };

  Node& node_;
  int poll_period_;
  int polls_ = 0;
  std::map<std::string, std::map<int, Record>> logs_;
  int last_offset_ = 0;
  Json committed_ = Json::object();
  std::map<std::pair<std::string, Json>, Json> results_;  ///< by sender and msg_id
};

/// Read committed and no more: each read uses a snapshot of its own, up to 25 s old. It refuses
/// transactions that are longer than those of the tests.
void install_transactions(Node& node) {
  const auto versions = std::make_shared<LazySet>(node, 25s);  // of [clock, node, key, value]
  serve(node, "txn", [&node, versions](const Json& request, const Done& done) {
    Json txn = request.at("txn");
    if (txn.size() > 8) throw RpcError(ErrorCode::abort, "the transaction is too long");
    std::map<Json, Json> writes;
    for (Json& op : txn) {
      if (op[0] == "w") writes[op[1]] = op[2];
      for (const Json& version : versions->read())
        if (version[2] == op[1]) op[2] = version[3];
      if (writes.contains(op[1])) op[2] = writes[op[1]];
    }
    const Json known = versions->known_at(node.now());
    const int clock = known.empty() ? 0 : known.back()[0].get<int>() + 1;
    for (const auto& [key, value] : writes) versions->insert({clock, node.id(), key, value});
    done({{"txn", txn}});
  });
}

/// Serves one type of request from a single value in seq-kv, whose reads may be stale. `perform`
/// changes that value and returns the reply.
void serve_from_seq_kv(Node& node, const std::string& type,
                       Json (*perform)(Json& state, const Json& request)) {
  node.on(type, [=, &node](const Message& request) {
    node.rpc("seq-kv", {{"type", "read"}, {"key", 0}}, [=, &node](const RpcResult& read) {
      const bool is_new = read.failed_with(ErrorCode::key_does_not_exist);
      const Json before = is_new ? Json::object() : read.get().at("value");
      Json after = before;
      Json reply = perform(after, request.body);
      reply["type"] = type + "_ok";
      if (after == before) return node.reply(request, reply);
      after["version"] = before.value("version", 0) + 1;  // a duplicate of the cas must fail
      const Json cas = {{"type", "cas"},
                        {"key", 0},
                        {"from", before},
                        {"to", after},
                        {"create_if_not_exists", true}};
      node.rpc("seq-kv", cas, [=, &node](const RpcResult& result) {
        if (!result.ok()) throw RpcError(ErrorCode::crash, "the outcome is unknown");
        node.reply(request, reply);
      });
    });
  });
}

/// Transactions and logs.
void install_on_seq_kv(Node& node) {
  serve_from_seq_kv(node, "txn", [](Json& state, const Json& request) {
    Json txn = request.at("txn");
    for (Json& op : txn) {
      if (op[0] == "w") state[op[1].dump()] = op[2];
      op[2] = state.value(op[1].dump(), Json());
    }
    return Json{{"txn", txn}};
  });
  serve_from_seq_kv(node, "send", [](Json& state, const Json& request) {
    Json& log = state[request.at("key").get<std::string>()];
    log.push_back(request.at("msg"));
    return Json{{"offset", log.size() - 1}};
  });
  serve_from_seq_kv(node, "poll", [](Json& state, const Json& request) {
    Json messages = Json::object();
    for (const auto& [key, from] : request.at("offsets").items())
      for (std::size_t i = from; state.contains(key) && i < state[key].size(); ++i)
        messages[key].push_back({i, state[key][i]});
    return Json{{"msgs", messages}};
  });
  serve_from_seq_kv(node, "commit_offsets", [](Json& state, const Json& request) {
    state["committed"].update(request.at("offsets"));
    return Json();
  });
  serve_from_seq_kv(node, "list_committed_offsets", [](Json& state, const Json&) {
    return Json{{"offsets", state.value("committed", Json::object())}};
  });
}

}  // namespace

int main(int argc, char** argv) {
  const std::string workload = argc > 1 ? argv[1] : "";
  Node node;
  if (workload == "seq-kv") {
    install_on_seq_kv(node);
    return node.run();
  }
  serve(node, "echo", [](const Json& request, const Done& done) {
    done({{"echo", request.at("echo")}, {"msg_id", -1}});
  });
  install_unique_ids(node);
  StingyLogs logs(node, /*poll_period=*/workload == "reluctant-kafka" ? 8 : 1);
  if (workload == "broadcast") install_broadcast(node);
  if (workload == "g-counter") install_counter(node);
  if (workload == "txn-rw-register") install_transactions(node);
  return node.run();
}

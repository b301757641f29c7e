// Nodes that work together or with a service, each with a mistake that published solutions have
// made. The argument names it.

#include <map>
#include <set>

#include "glomers/node.hpp"

using namespace glomers;

namespace {

Node node;
std::string mistake;

void reply_ok(const Message& request, Json body = {}) {
  body["type"] = request.body.at("type").get<std::string>() + "_ok";
  node.reply(request, body);
}

/// The first node serves these requests, and the others relay them to it.
void on_first_node(const char* type, const std::function<Json(const Json& body)>& perform) {
  node.on(type, [=](const Message& request) {
    if (node.index() == 0) return reply_ok(request, perform(request.body));
    node.rpc(node.ids()[0], request.body,
             [=](const RpcResult& result) { reply_ok(request, result.get()); });
  });
}

/// A proxy for lin-kv that refuses a cas if the last value that it saw differs.
void install_cached_cas() {
  static std::map<Json, Json> seen;
  for (const std::string type : {"read", "write", "cas"})
    node.on(type, [type](const Message& request) {
      const Json key = request.body.at("key");
      if (type == "cas" && seen.contains(key) && seen[key] != request.body.at("from"))
        throw RpcError(ErrorCode::precondition_failed, "the key has another value");
      node.rpc("lin-kv", request.body, [=](const RpcResult& result) {
        reply_ok(request, result.get());
        seen[key] =
            (type == "read" ? result.get() : request.body).at(type == "cas" ? "to" : "value");
      });
    });
}

/// Registers in the first node's memory. Reading a key that a crash has erased throws.
void install_forgetful_kv() {
  static std::map<Json, Json> values;
  on_first_node("read", [](const Json& body) {
    return Json{{"value", values.at(body.at("key"))}};
  });
  for (const char* type : {"write", "cas"})
    on_first_node(type, [](const Json& body) {
      const bool is_cas = body.contains("from");
      if (is_cas && values.at(body.at("key")) != body["from"])
        throw RpcError(ErrorCode::precondition_failed, "the key has another value");
      values[body.at("key")] = body.at(is_cas ? "to" : "value");
      return Json();
    });
}

/// Logs on the first node. A relayed send that arrives twice is appended twice.
void install_relayed_log() {
  static std::map<std::string, Json> logs;
  static Json committed = Json::object();
  on_first_node("send", [](const Json& body) {
    Json& log = logs[body.at("key")];
    log.push_back({log.size(), body.at("msg")});
    return Json{{"offset", log.size() - 1}};
  });
  on_first_node("poll", [](const Json& body) {
    Json messages = Json::object();
    for (const auto& [key, from] : body.at("offsets").items())
      for (const Json& record : logs[key])
        if (record[0] >= from) messages[key].push_back(record);
    return Json{{"msgs", messages}};
  });
  on_first_node("commit_offsets", [](const Json& body) {
    if (mistake == "no-commits") throw RpcError(ErrorCode::crash, "cannot commit");
    for (const auto& [key, offset] : body.at("offsets").items())
      if (mistake != "first-commit" || !committed.contains(key))
        committed[key] = std::max(committed[key], offset);
    return Json();
  });
  on_first_node("list_committed_offsets", [](const Json&) { return Json{{"offsets", committed}}; });
}

void read_sum(const std::function<void(int)>& then) {
  node.rpc("lin-kv", {{"type", "read"}, {"key", "sum"}}, [=](const RpcResult& result) {
    then(result.failed_with(ErrorCode::key_does_not_exist) ? 0
                                                           : result.get().at("value").get<int>());
  });
}

void store_sum(const Message& request, int old) {
  const int sum = old + request.body.at("delta").get<int>();
  Json body = {
      {"type", "cas"}, {"key", "sum"}, {"from", old}, {"to", sum}, {"create_if_not_exists", true}};
  if (mistake == "overwrite") body = {{"type", "write"}, {"key", "sum"}, {"value", sum}};
  node.rpc("lin-kv", body, [=](const RpcResult& result) {
    if (result.ok() || mistake == "ignored-cas") return reply_ok(request);
    if (mistake == "spinning-cas") return store_sum(request, old);
    read_sum(
        std::bind_front(store_sum, request));  // although a cas that timed out may have succeeded
  });
}

void install_stored_counter() {
  node.on("add", [](const Message& request) { read_sum(std::bind_front(store_sum, request)); });
  node.on("read", [](const Message& request) {
    read_sum([=](int sum) { reply_ok(request, {{"value", sum}}); });
  });
}

/// Peers take a forwarded add for a new one.
void install_circling_counter() {
  static std::int64_t sum = 0;
  node.on("add", [](const Message& request) {
    sum += request.body.at("delta").get<int>();
    for (const std::string& peer : node.peers())
      node.send(peer, {{"type", "add"}, {"delta", request.body["delta"]}});
    if (request.src.starts_with('c')) reply_ok(request);
  });
  node.on("read", [](const Message& request) { reply_ok(request, {{"value", sum}}); });
}

/// Sends its values only when a read arrives, and as the keys of an object.
void install_lazy_broadcast() {
  static std::set<int> values;
  node.on("topology", [](const Message& request) { reply_ok(request); });
  node.on("broadcast", [](const Message& request) {
    values.insert(request.body.at("message").get<int>());
    reply_ok(request);
  });
  node.on("share", [](const Message& message) {
    for (const auto& [value, is_member] : message.body.at("set").items())
      values.insert(std::stoi(value));
  });
  node.on("read", [](const Message& request) {
    Json set = Json::object();
    for (const int value : values) set[std::to_string(value)] = true;
    for (const std::string& peer : node.peers()) node.send(peer, {{"type", "share"}, {"set", set}});
    node.after(1ms, [request, known = values] { reply_ok(request, {{"messages", known}}); });
  });
}

/// Reads do not look at the writes that wait for the commit.
void install_buffered_writes() {
  static std::map<Json, Json> registers;
  on_first_node("txn", [](const Json& body) {
    Json txn = body.at("txn");
    for (Json& op : txn)
      if (op[0] == "r") op[2] = registers[op[1]];
    for (const Json& op : txn)
      if (op[0] == "w") registers[op[1]] = op[2];
    return Json{{"txn", txn}};
  });
}

/// The ids are distinct until they pass through a double.
void install_rounded_ids() {
  static std::int64_t last_id = std::int64_t{1} << 60;
  on_first_node("generate", [](const Json&) {
    return Json{{"id", static_cast<std::int64_t>(static_cast<double>(++last_id))}};
  });
}

}  // namespace

int main(int, char** argv) {
  const std::map<std::string, void (*)()> installers = {
      {"cached-cas", install_cached_cas},       {"forgetful", install_forgetful_kv},
      {"relayed-twice", install_relayed_log},   {"first-commit", install_relayed_log},
      {"no-commits", install_relayed_log},      {"overwrite", install_stored_counter},
      {"ignored-cas", install_stored_counter},  {"spinning-cas", install_stored_counter},
      {"repeated-cas", install_stored_counter}, {"circling-add", install_circling_counter},
      {"lazy-batch", install_lazy_broadcast},   {"buffered-writes", install_buffered_writes},
      {"rounded-ids", install_rounded_ids}};
  mistake = argv[1];
  installers.at(mistake)();
  return node.run();
}

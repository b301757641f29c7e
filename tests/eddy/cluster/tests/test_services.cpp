#include <map>
#include <set>

#include "tests/catch.hpp"
#include "tests/cpu_time.hpp"
#include "tests/eddy/cluster/services.hpp"
#include "tests/errors.hpp"

using namespace eddy;
using glomers::error_code;
using glomers::ErrorCode;

namespace {

Json ask(Service& service, const std::string& client, const Json& body) {
  return service({client, "service", body}).value();
}

Json read(const Json& key) {
  return {{"type", "read"}, {"key", key}};
}

Json write(const Json& key, const Json& value) {
  return {{"type", "write"}, {"key", key}, {"value", value}};
}

Json cas(const Json& key, const Json& from, const Json& to, bool create = false) {
  return {
      {"type", "cas"}, {"key", key}, {"from", from}, {"to", to}, {"create_if_not_exists", create}};
}

/// The value of k that a client reads; -1 if there is no k yet.
int value_of_k(Service& kv, const std::string& client) {
  return ask(kv, client, read("k")).value("value", -1);
}

/// A network with the services and a node that collects the replies to it.
struct ServiceUser {
  explicit ServiceUser(Time latency = 0ms) : network(loop, Random(1), {.latency = {latency}}) {
    add_services(network, Random(2));
    network.add("n0", Network::Role::node, [this](const Message& reply) {
      replies.push_back(reply.body);
      times.push_back(loop.now());
    });
  }

  void send(const std::string& service, const Json& body) { network.send({"n0", service, body}); }

  void run() {
    loop.after(3s, [this] { loop.stop(); });
    loop.run();
  }

  VirtualLoop loop;
  Network network;
  std::vector<Json> replies;
  std::vector<Time> times;
};

}  // namespace

TEST_CASE("lin-kv returns the last value, or Maelstrom's errors") {
  Service kv = lin_kv();
  const Json missing = ask(kv, "n0", read("k"));
  CHECK(error_code(missing) == ErrorCode::key_does_not_exist);
  CHECK(missing["text"] == "key does not exist");
  CHECK(ask(kv, "n0", write("k", 5)) == Json{{"type", "write_ok"}});
  CHECK(ask(kv, "n1", read("k")) == Json{{"type", "read_ok"}, {"value", 5}});
  const Json differs = ask(kv, "n0", cas("k", 1, 2));
  CHECK(error_code(differs) == ErrorCode::precondition_failed);
  CHECK(differs["text"] == "current value 5 is not 1");
  CHECK(ask(kv, "n0", cas("k", 5, 6))["type"] == "cas_ok");
  CHECK(ask(kv, "n0", read("k"))["value"] == 6);
}

TEST_CASE("cas creates a key only if it is asked to") {
  Service kv = lin_kv();
  CHECK(error_code(ask(kv, "n0", cas("k", 0, 1))) == ErrorCode::key_does_not_exist);
  CHECK(ask(kv, "n0", cas("k", 0, 1, true))["type"] == "cas_ok");
  Service lww = lww_kv(Random(3));
  CHECK(error_code(ask(lww, "n0", cas("k", 0, 1, true))) == ErrorCode::key_does_not_exist);
}

TEST_CASE("keys and values are any JSON, and of different types they differ") {
  Service kv = lin_kv();
  ask(kv, "n0", write(1, 1));
  ask(kv, "n0", write("1", "string"));
  ask(kv, "n0", write({{"a", 1}}, Json::array({1, nullptr})));
  CHECK(ask(kv, "n0", read("1"))["value"] == "string");
  CHECK(ask(kv, "n0", read({{"a", 1}}))["value"] == Json::array({1, nullptr}));
  CHECK(error_code(ask(kv, "n0", read(1.0))) == ErrorCode::key_does_not_exist);
  CHECK(error_code(ask(kv, "n0", cas(1, 1.0, 2))) == ErrorCode::precondition_failed);
}

TEST_CASE("a missing field counts as null") {
  Service kv = lin_kv();
  CHECK(ask(kv, "n0", {{"type", "write"}, {"key", "k"}})["type"] == "write_ok");
  CHECK(ask(kv, "n0", {{"type", "cas"}, {"key", "k"}, {"to", 3}})["type"] == "cas_ok");
  CHECK(ask(kv, "n0", read("k"))["value"] == 3);
}

TEST_CASE("a service ignores requests that it does not know") {
  for (const Service& service : {lin_kv(), seq_kv(Random(3)), lww_kv(Random(3)), lin_tso()})
    for (const Json& body : {Json{{"type", "delete"}, {"key", "k"}}, Json("read"), Json(nullptr)})
      CHECK(!service({"n0", "service", body}));
}

TEST_CASE("seq-kv shows a client its own writes") {
  Service kv = seq_kv(Random(3));
  for (int i = 0; i < 100; ++i) {
    ask(kv, "n0", write("a", i));
    ask(kv, "n1", write("b", i));
    REQUIRE(ask(kv, "n0", read("a"))["value"] == i);
  }
}

TEST_CASE("seq-kv may show old values, but never goes back") {
  Service kv = seq_kv(Random(3));
  std::set<int> lags;
  int last = -1;
  for (int i = 0; i <= 300; ++i) {
    ask(kv, "writer", write("k", i));
    const int seen = value_of_k(kv, "reader");
    REQUIRE(seen >= last);
    last = seen;
    lags.insert(i - seen);
  }
  CHECK(lags.size() > 3);
  CHECK(lags.count(0) == 1);
  for (int i = 0; i < 20; ++i) value_of_k(kv, "reader");
  CHECK(value_of_k(kv, "reader") == 300);
}

TEST_CASE("seq-kv chooses each allowed state with the same probability") {
  std::map<int, int> seen;
  for (std::uint64_t seed = 0; seed < 3000; ++seed) {
    Service kv = seq_kv(Random(seed));
    for (int i = 0; i < 3; ++i) ask(kv, "writer", write("k", i));
    ++seen[value_of_k(kv, "reader")];
  }
  REQUIRE(seen.size() == 4);  // the first state has no k
  for (const auto& [value, count] : seen) CHECK((count > 600 && count < 900));
}

TEST_CASE("a change in seq-kv applies to the newest state") {
  Service kv = seq_kv(Random(3));
  for (int i = 0; i < 100; ++i) ask(kv, "n0", write("k", i));
  // Each of these clients could be shown the state in which k is 90.
  for (int i = 0; i < 100; ++i)
    REQUIRE(error_code(ask(kv, "m" + std::to_string(i), cas("k", 90, 91))));
}

TEST_CASE("the replicas of lww-kv disagree for a while, until the later write wins") {
  Service kv = lww_kv(Random(3));
  int stale = 0;
  for (int i = 0; i < 200; ++i) {
    ask(kv, "n0", write("k", i));
    stale += value_of_k(kv, "n0") != i;
  }
  CHECK((stale > 0 && stale < 200));
  for (int i = 0; i < 20; ++i) value_of_k(kv, "n0");
  const int settled = value_of_k(kv, "n0");
  for (int i = 0; i < 20; ++i) REQUIRE(value_of_k(kv, "n0") == settled);
}

TEST_CASE("lin-tso counts from zero") {
  Service tso = lin_tso();
  CHECK(ask(tso, "n0", {{"type", "ts"}}) == Json{{"type", "ts_ok"}, {"ts", 0}});
  CHECK(ask(tso, "n1", {{"type", "ts"}}) == Json{{"type", "ts_ok"}, {"ts", 1}});
}

TEST_CASE("a request costs as much in a large store as in a small one", "[.slow]") {
  const auto use = [](Service kv, int keys) {
    for (int round = 0; round < 2; ++round)
      for (int key = 0; key < keys; ++key) {
        ask(kv, "n" + std::to_string(key % 5), write(key, round));
        ask(kv, "n0", read(key));
      }
  };
  for (const Service& kv : {lin_kv(), seq_kv(Random(3)), lww_kv(Random(3))})
    CHECK(cpu_time_ratio([&] { use(kv, 1'000); }, [&] { use(kv, 4'000); }, 8) < 8);
}

TEST_CASE("services reply over the network, with any msg_id") {
  ServiceUser user(50ms);
  const std::vector<Json> ids = {7, "3c9f", nullptr, 1.5};
  for (const Json& id : ids) user.send("lin-tso", {{"type", "ts"}, {"msg_id", id}});
  user.run();
  REQUIRE(user.replies.size() == ids.size());
  for (std::size_t i = 0; i < ids.size(); ++i) CHECK(user.replies[i]["in_reply_to"] == ids[i]);
  CHECK(user.times.front() == 100ms);
}

TEST_CASE("services can refuse requests, lose messages, and be slow") {
  ServiceUser user;
  user.network.faults().refusing_services = true;
  user.send("lin-kv", write("k", 1));
  user.run();
  CHECK(error_code(user.replies.at(0)) == ErrorCode::temporarily_unavailable);
  user.network.faults().refusing_services = false;

  user.network.faults().service_loss = 0.5;
  for (int i = 0; i < 100; ++i) user.send("lin-kv", read("k"));
  user.run();
  CHECK(user.replies.size() < 50);  // requests and replies are lost
  CHECK(error_code(user.replies.back()) == ErrorCode::key_does_not_exist);
  user.network.faults().service_loss = 0;

  user.network.faults().slow_services = true;
  const Time before = user.loop.now();
  user.send("lin-kv", read("k"));
  user.run();
  CHECK(user.times.back() > before + 50ms);
}

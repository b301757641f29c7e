#include "tests/catch.hpp"
#include "tests/common/kv_requests.hpp"
#include "tests/cpu_time.hpp"
#include "tests/eddy/cluster/services.hpp"
#include "tests/errors.hpp"

using namespace eddy;
using glomers::error_code;
using glomers::ErrorCode;
using glomers::lin_kv_model;
using namespace glomers::kv_requests;

namespace {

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

TEST_CASE("a service ignores requests that it does not know") {
  for (const Service& service :
       {lin_kv_model(), seq_kv_model(Random(3)), lww_kv_model(Random(3)), lin_tso()})
    for (const Json& body : {Json{{"type", "delete"}, {"key", "k"}}, Json("read"), Json(nullptr)})
      CHECK(!service({"n0", "service", body}));
}

TEST_CASE("cas creates no key in lww-kv") {
  Service lww = lww_kv_model(Random(3));
  CHECK(error_code(ask(lww, "n0", cas("k", 0, 1, true))) == ErrorCode::key_does_not_exist);
}

TEST_CASE("the replicas of lww-kv disagree for a while, until the later write wins") {
  Service kv = lww_kv_model(Random(3));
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
  for (const Service& kv : {lin_kv_model(), seq_kv_model(Random(3)), lww_kv_model(Random(3))})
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

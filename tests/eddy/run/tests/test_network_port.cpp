#include "tests/catch.hpp"
#include "tests/eddy/run/network_port.hpp"

using namespace eddy;

namespace {

/// A client that has sent a request to a node. The test replies for the node.
struct WaitingClient {
  WaitingClient() : network(loop, Random(1), {}) {
    network.add("n0", Network::Role::node, [](const Message&) {});
    port = std::make_unique<NetworkPort>(loop, network, "c1", "n0");
    port->rpc({{"type", "echo"}}, [this](const RpcResult& result) { results.push_back(result); });
  }

  void reply(const Json& body) {
    network.send({"n0", "c1", body});
    run_for(1ms);
  }

  void run_for(Time span) {
    loop.after(span, [this] { loop.stop(); });
    loop.run();
  }

  VirtualLoop loop;
  Network network;
  std::unique_ptr<NetworkPort> port;
  std::vector<RpcResult> results;
};

}  // namespace

TEST_CASE("a client ignores messages that do not reply to its request") {
  WaitingClient client;
  for (const Json& in_reply_to : {Json("1"), Json(nullptr), Json(1.0), Json(2)})
    client.reply({{"type", "echo_ok"}, {"in_reply_to", in_reply_to}});
  client.reply("echo_ok");
  CHECK(client.results.empty());
  client.reply({{"type", "echo_ok"}, {"in_reply_to", 1}});
  client.reply({{"type", "echo_ok"}, {"in_reply_to", 1}});
  REQUIRE(client.results.size() == 1);
  CHECK(client.results[0].ok());
}

TEST_CASE("a reply without a type is passed on, for the workload to reject") {
  WaitingClient client;
  client.reply({{"in_reply_to", 1}});
  REQUIRE(client.results.size() == 1);
  CHECK(client.results[0].ok());
}

TEST_CASE("a client gives up after five seconds") {
  WaitingClient client;
  client.run_for(4999ms);
  CHECK(client.results.empty());
  client.run_for(2ms);
  REQUIRE(client.results.size() == 1);
  CHECK(client.results[0].error().code == glomers::ErrorCode::timeout);
}

TEST_CASE("a timeout names the request, or what is wrong with the reply") {
  const auto error_after = [](const Json& reply) {
    WaitingClient client;
    if (!reply.is_null()) client.reply(reply);
    client.run_for(5s);
    return std::string(client.results.at(0).error().what());
  };
  CHECK(error_after(nullptr) ==
        R"(no reply to `echo` within 5000 ms; expected {"in_reply_to":1,"type":"echo_ok"})");
  CHECK(error_after({{"in_reply_to", "1"}}) ==
        "n0 replied to `echo` with `in_reply_to: \"1\"`; expected the number 1");
  CHECK(error_after(Json::object()) ==
        "n0 replied to `echo` without `in_reply_to`; expected the number 1");
}

TEST_CASE("a second reply to an earlier request is not blamed for a timeout") {
  WaitingClient client;
  client.reply({{"in_reply_to", 1}});
  client.port->rpc({{"type", "echo"}}, [](const RpcResult&) {});
  client.reply({{"in_reply_to", 1}});
  client.run_for(5s);
  CHECK(client.port->uncorrelated_reply().empty());
}

TEST_CASE("a wrong reply to an earlier request is not blamed for a timeout") {
  WaitingClient client;
  client.reply(Json::object());
  client.run_for(5s);
  client.port->rpc({{"type", "echo"}}, [](const RpcResult&) {});
  client.run_for(6s);
  CHECK(client.port->uncorrelated_reply().empty());
}

TEST_CASE("an error with a malformed code is indefinite") {
  WaitingClient client;
  client.reply({{"type", "error"}, {"in_reply_to", 1}, {"code", "busy"}});
  REQUIRE(client.results.size() == 1);
  CHECK_FALSE(glomers::RpcError::from_body(client.results[0].get()).definite());
}

TEST_CASE("a node's error with the code of a timeout is not a missing reply") {
  WaitingClient client;
  Json error;
  send_request(*client.port, {"echo"}, {.body = {{"type", "echo"}}},
               [&](const Completion& end) { error = end.error; });
  client.reply({{"type", "error"}, {"in_reply_to", 2}, {"code", 0}, {"text", "lin-kv is slow"}});
  CHECK(error == Json::array({"timeout", "lin-kv is slow"}));
}

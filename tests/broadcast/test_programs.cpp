#include "tests/testing/catch.hpp"
#include "tests/testing/programs.hpp"

using namespace glomers;

TEST_CASE("the binary prints its help and answers init") {
  check_startup("broadcast");
}

TEST_CASE("the binary explains an option that is out of range") {
  Process binary({BUILD "/broadcast/broadcast", "--interval-ms", "0"});
  CHECK(binary.wait() == 254);
  CHECK_THAT(binary.read_errors(), ContainsSubstring("from 1 to 60000"));
}

TEST_CASE("the simple broadcast rejects malformed requests") {
  for (const char* body : {R"({"type": "broadcast"})", R"({"type": "broadcast", "message": "1"})",
                           R"({"type": "broadcast", "message": 18446744073709551615})"})
    check_malformed("broadcast/simple_broadcast", body);
}

TEST_CASE("the simple broadcast rejects internal messages from a client") {
  SimpleNode node("broadcast");
  CHECK(error_code(node.deliver("c1", {{"type", "gossip"}})) == ErrorCode::not_supported);
  CHECK(error_code(node.deliver("c1", {{"type", "ack"}})) == ErrorCode::not_supported);
}

TEST_CASE("the simple broadcast resends every 150 ms, however long a partition lasts") {
  SimpleNode node("broadcast");
  node.deliver("c1", {{"type", "broadcast"}, {"message", 7}});
  for (int round = 0; round < 400; ++round) REQUIRE(node.advance(150ms).contains("values"));
}

TEST_CASE("the simple broadcast resends a value until it is acknowledged, however late") {
  SimpleNode sender("broadcast"), receiver("broadcast");
  receiver.deliver("c1", {{"type", "broadcast"}, {"message", 6}});
  sender.deliver("c1", {{"type", "broadcast"}, {"message", 7}});
  const Json ack = receiver.deliver("n1", sender.advance(1s));
  sender.deliver("c1", {{"type", "broadcast"}, {"message", 8}});
  const Json resent = sender.advance(60s);
  CHECK(resent.at("values") == Json({7, 8}));
  sender.deliver("n1", ack);
  CHECK(sender.advance(1s).at("values") == Json::array({8}));
  sender.deliver("n1", receiver.deliver("n1", resent));
  CHECK(sender.advance(1s).is_null());
  CHECK(receiver.deliver("c1", {{"type", "read"}}).at("messages") == Json({6, 7, 8}));
}

#include "tests/testing/catch.hpp"
#include "tests/testing/programs.hpp"

using namespace glomers;

TEST_CASE("the binary prints its help and answers init") {
  check_startup("g_counter");
}

TEST_CASE("the simple counter rejects malformed requests") {
  for (const char* body : {R"({"type": "add", "delta": -1})", R"({"type": "add", "delta": 0.5})"})
    check_malformed("g_counter/simple_g_counter", body);
}

TEST_CASE("the simple counter rejects internal messages from a client") {
  SimpleNode node("g_counter");
  CHECK(error_code(node.deliver("c1", {{"type", "gossip"}})) == ErrorCode::not_supported);
}

TEST_CASE("the simple counter fetches its sum from seq-kv at its first read, and on a timer") {
  SimpleNode node("g_counter");
  const Json fetch = node.deliver("c1", {{"type", "read"}});
  CHECK(node.answer(fetch, {{"type", "read_ok"}, {"value", 5}}).at("value") == 5);
  node.answer(node.advance(1s), {{"type", "read_ok"}, {"value", 6}});
  node.answer(node.advance(1s), {{"type", "read_ok"}, {"value", 4}});  // stale
  CHECK(node.deliver("c1", {{"type", "read"}}).at("value") == 6);
}

TEST_CASE("after a conflict, the simple counter adds to the sum that it has fetched") {
  SimpleNode node("g_counter");
  node.deliver("n1", {{"type", "gossip"}, {"sum", 5}});
  const Json cas = node.deliver("c1", {{"type", "add"}, {"delta", 3}});
  const Json fetch = node.answer(cas, error_body(ErrorCode::precondition_failed));
  const Json retry = node.answer(fetch, {{"type", "read_ok"}, {"value", 8}});
  CHECK(retry.at("from") == 8);
  CHECK(retry.at("to") == 11);
}

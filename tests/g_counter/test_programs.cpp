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

TEST_CASE("the simple counter does not retry an add after the reply deadline") {
  SimpleNode node("g_counter");
  const Json cas = node.deliver("c1", {{"type", "add"}, {"delta", 3}});
  const Json fetch = node.answer(cas, error_body(ErrorCode::precondition_failed));
  node.now += default_reply_deadline;  // a pause, so no timer runs
  CHECK(node.answer(fetch, {{"type", "read_ok"}, {"value", 8}}).is_null());
}

TEST_CASE("a late reply or late gossip never lowers the simple counter's sum") {
  const int old_sum = 3, new_sum = 8;
  SimpleNode node("g_counter");
  const Json fetch = node.deliver("c1", {{"type", "read"}});
  const Json cas = node.deliver("c2", {{"type", "add"}, {"delta", old_sum}});
  node.deliver("n1", {{"type", "gossip"}, {"sum", new_sum}});

  CHECK(node.answer(cas, {{"type", "cas_ok"}}).at("type") == "add_ok");
  node.deliver("n1", {{"type", "gossip"}, {"sum", old_sum}});
  CHECK(node.answer(fetch, {{"type", "read_ok"}, {"value", old_sum}}).at("value") == new_sum);
}

TEST_CASE("the simple counter neither repeats nor acknowledges an add with an unknown outcome") {
  SimpleNode node("g_counter");
  const Json cas = node.deliver("c1", {{"type", "add"}, {"delta", 3}});
  SECTION("after an indefinite error") {
    CHECK(error_code(node.answer(cas, error_body(ErrorCode::crash))) == ErrorCode::crash);
  }
  SECTION("after a timeout, even if a reply follows") {
    CHECK(error_code(node.advance(RetryPolicy().timeout)) == ErrorCode::timeout);
    CHECK(node.answer(cas, error_body(ErrorCode::precondition_failed)).is_null());
  }
}

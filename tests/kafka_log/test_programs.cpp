#include "glomers/node.hpp"
#include "tests/testing/catch.hpp"
#include "tests/testing/programs.hpp"

using namespace glomers;

TEST_CASE("the binary prints its help and answers init") {
  check_startup("kafka_log");
}

TEST_CASE("the binary explains an option that is out of range") {
  Process binary({BUILD "/kafka_log/kafka_log", "--linger-ms", "-1"});
  CHECK(binary.wait() == 254);
  CHECK_THAT(binary.read_errors(), ContainsSubstring("from 0 to 500"));
}

TEST_CASE("the simple log rejects malformed requests") {
  for (const char* body :
       {R"({"type": "send", "key": 1, "msg": 1})", R"({"type": "poll", "offsets": {"k": -1}})",
        R"({"type": "commit_offsets", "offsets": {"k": "1"}})",
        R"({"type": "list_committed_offsets", "keys": "k"})"})
    check_malformed("kafka_log/simple_kafka_log", body);
}

TEST_CASE("the simple log retries a send only until the reply deadline") {
  SimpleNode node("kafka_log");
  Json next = node.deliver("c1", {{"type", "send"}, {"key", "k"}, {"msg", 1}});
  while (!next.is_null() && node.now < 10s) {
    const Json cas = node.answer(next, {{"type", "read_ok"}, {"value", {0}}});
    node.answer(cas, error_body(ErrorCode::precondition_failed));
    next = node.advance(100ms);
  }
  CHECK(node.now == default_reply_deadline);
}

TEST_CASE("after a conflict, the simple log merges a commit into the offsets that it has reread") {
  SimpleNode node("kafka_log");
  const Json read =
      node.deliver("c1", {{"type", "commit_offsets"}, {"offsets", {{"k", 5}, {"l", 5}}}});
  const Json cas = node.answer(read, {{"type", "read_ok"}, {"value", {{"j", 1}, {"k", 1}}}});
  node.answer(cas, error_body(ErrorCode::precondition_failed));
  const Json stored = {{"j", 2}, {"k", 7}, {"l", 2}};
  const Json retry = node.answer(node.advance(100ms), {{"type", "read_ok"}, {"value", stored}});
  CHECK(retry.at("from") == stored);
  CHECK(retry.at("to") == Json({{"j", 2}, {"k", 7}, {"l", 5}}));
}

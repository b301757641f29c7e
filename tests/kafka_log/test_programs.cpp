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

TEST_CASE("the simple log neither repeats nor acknowledges a write with an unknown outcome") {
  const Json send = {{"type", "send"}, {"key", "k"}, {"msg", 1}};
  const Json commit = {{"type", "commit_offsets"}, {"offsets", {{"k", 5}}}};
  SimpleNode node("kafka_log");
  const Json read = node.deliver("c1", GENERATE(false, true) ? send : commit);
  const Json cas = node.answer(read, error_body(ErrorCode::key_does_not_exist));
  CHECK(error_code(node.advance(1s)) == ErrorCode::timeout);

  CHECK(node.answer(cas, error_body(ErrorCode::precondition_failed)).is_null());
  CHECK(node.advance(1s).is_null());
}

TEST_CASE("the simple log does not answer a read with the late reply to an earlier read") {
  const Json poll = {{"type", "poll"}, {"offsets", {{"k", 0}}}};
  const Json list = {{"type", "list_committed_offsets"}, {"keys", {"k"}}};
  const Json& request = GENERATE(false, true) ? poll : list;
  SimpleNode node("kafka_log");
  const Json earlier_read = node.deliver("c1", request);
  const bool has_timed_out = GENERATE(false, true);
  if (has_timed_out) CHECK(error_code(node.advance(1s)) == ErrorCode::timeout);

  const Json later_read = node.deliver("c2", request);
  node.answer(earlier_read, error_body(ErrorCode::key_does_not_exist));
  CHECK(std::ssize(node.sent) == (has_timed_out ? 0 : 1));  // at most the reply to c1
  CHECK_FALSE(node.answer(later_read, error_body(ErrorCode::key_does_not_exist)).is_null());
}

TEST_CASE("the simple log acknowledges a repeated commit only once lin-kv has the offset") {
  const Json commit = {{"type", "commit_offsets"}, {"offsets", {{"k", 5}}}};
  const Json not_found = error_body(ErrorCode::key_does_not_exist);
  SimpleNode node("kafka_log");
  node.answer(node.deliver("c1", commit), not_found);  // its cas stays pending

  const Json read = node.deliver("c2", commit);
  REQUIRE(read.at("type") == "read");
  const Json cas = node.answer(read, not_found);
  REQUIRE(cas.at("type") == "cas");
  CHECK(node.answer(cas, {{"type", "cas_ok"}}).at("type") == "commit_offsets_ok");
}

TEST_CASE("after a conflict, the simple log does not mistake an equal record for its own") {
  const int record = 7;
  SimpleNode node("kafka_log");
  const Json read = node.deliver("c1", {{"type", "send"}, {"key", "k"}, {"msg", record}});
  const Json cas = node.answer(read, error_body(ErrorCode::key_does_not_exist));
  node.answer(cas, error_body(ErrorCode::precondition_failed));
  const Json stored = Json::array({record});  // by another node
  const Json retry = node.answer(node.advance(100ms), {{"type", "read_ok"}, {"value", stored}});
  CHECK(retry.at("to") == Json({record, record}));
  CHECK(node.answer(retry, {{"type", "cas_ok"}}).at("offset") == 1);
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

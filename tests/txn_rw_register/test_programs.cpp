#include "tests/testing/catch.hpp"
#include "tests/testing/programs.hpp"

using namespace glomers;

TEST_CASE("the binary prints its help and answers init") {
  check_startup("txn_rw_register");
}

TEST_CASE("stray arguments in Fly.io's 6c command are logged, but a misspelt option is fatal") {
  for (const std::string binary :
       {"txn_rw_register/txn_rw_register", "txn_rw_register/simple_txn_rw_register"}) {
    SingleNode node(binary, {"\u2013-nemesis", "partition"});
    node.close_input();
    CHECK(node.wait() == 0);
    CHECK_THAT(node.read_errors(), ContainsSubstring("ignored the argument 'partition'"));
    CHECK(Process({BUILD "/" + binary, "--hepl"}).wait() == 254);
  }
}

TEST_CASE("the simple solution rejects malformed requests") {
  for (const char* body :
       {R"({"type": "txn", "txn": [["w", 1]]})", R"({"type": "txn", "txn": [["append", 1, 2]]})"})
    check_malformed("txn_rw_register/simple_txn_rw_register", body);
}

TEST_CASE("the simple solution replicates the timestamp that it has applied") {
  const int own_value = GENERATE(10, 30), peer_value = 20;
  SimpleNode node("txn_rw_register");
  node.deliver("c1", {{"type", "txn"}, {"txn", {{"w", 1, own_value}}}});
  const int time = node.sent.at(0).at("time");
  const auto value_after_write_at = [&](int peer_time) {
    node.deliver("n1",
                 {{"type", "replicate"}, {"time", peer_time}, {"writes", {{"1", peer_value}}}});
    return node.deliver("c1", {{"type", "txn"}, {"txn", {{"r", 1, nullptr}}}}).at("txn")[0][2];
  };
  CHECK(value_after_write_at(time - 1) == own_value);
  CHECK(value_after_write_at(time) == peer_value);  // n1 wins a tie, whatever the values are
}

TEST_CASE("in the simple solution, a resent transaction overwrites only the older registers") {
  SimpleNode node("txn_rw_register");
  const auto replicate = [&](int time, const Json& writes) {
    node.deliver("n1", {{"type", "replicate"}, {"time", time}, {"writes", writes}});
  };
  const auto run = [&](const Json& txn) {
    return node.deliver("c1", {{"type", "txn"}, {"txn", txn}}).at("txn");
  };
  const std::string first_value = GENERATE("old", "new");  // rewriting a value counts as a write
  replicate(1, {{"1", first_value}, {"2", "old"}});
  replicate(5, {{"1", "new"}, {"3", "new"}});
  replicate(2, {{"1", "resent"}, {"2", "resent"}});
  run({{"w", 3, "own"}});  // would lose if the clock had gone back
  CHECK(run({{"r", 1, nullptr}, {"r", 2, nullptr}, {"r", 3, nullptr}}) ==
        Json({{"r", 1, "new"}, {"r", 2, "resent"}, {"r", 3, "own"}}));
}

TEST_CASE("the simple solution resends a transaction until that transaction is acknowledged") {
  const Json ack = {{"type", "replicate_ok"}};
  SimpleNode node("txn_rw_register");
  const auto replicate = [&](const std::string& value) {
    node.deliver("c1", {{"type", "txn"}, {"txn", {{"w", 1, value}}}});
    return node.sent.at(0);
  };
  const Json first = replicate("first");
  const Json retry = node.advance(1min);
  node.answer(retry, error_body(ErrorCode::temporarily_unavailable));  // the peer is starting
  CHECK(node.advance(1min) == first);

  const Json second = replicate("second");
  node.answer(first, ack);
  CHECK(node.advance(1min) == second);
  node.answer(second, ack);
  CHECK(node.advance(1min).is_null());
}

TEST_CASE("the simple solution answers a transaction that arrived during a long pause") {
  SimpleNode node("txn_rw_register");
  const Json txn = {{"type", "txn"}, {"msg_id", 1}, {"txn", {{"w", 1, 2}}}};
  node.now = 2 * default_reply_deadline;
  // The request is dated to time 0, when the pause began.
  CHECK(node.step(" 0 " + to_line({"c1", "n0", txn})).at("type") == "txn_ok");
}

TEST_CASE("the simple solution rejects internal messages from a client") {
  SimpleNode node("txn_rw_register");
  CHECK(error_code(node.deliver("c1", {{"type", "replicate"}})) == ErrorCode::not_supported);
}

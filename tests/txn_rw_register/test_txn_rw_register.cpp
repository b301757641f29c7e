#include "glomers/exponential.hpp"
#include "glomers/kv_models.hpp"
#include "glomers/testing.hpp"
#include "tests/testing/catch.hpp"
#include "tests/testing/errors.hpp"
#include "txn_rw_register/serializable.hpp"
#include "txn_rw_register/txn_rw_register.hpp"

using namespace glomers;

namespace {

Json txn(const std::vector<Json>& micro_ops) {
  return {{"type", "txn"}, {"txn", micro_ops}};
}

/// Runs a transaction and returns it with the values that it has read.
Json run(TestCluster& c, const std::string& id, const std::vector<Json>& micro_ops) {
  return c.request(id, txn(micro_ops)).at("txn");
}

Json read(const Json& key) {
  return {"r", key, nullptr};
}

Json write(const Json& key, const Json& value) {
  return {"w", key, value};
}

/// Returns the first delta of an incarnation, with these writes as [key, value, time].
Json delta_from(std::int64_t origin, const std::vector<Json>& writes) {
  Json range = {origin, 0};
  for (const Json& entry : writes) range.push_back(entry);
  return {{"type", "replicate"}, {"kind", "delta"},          {"from", origin},
          {"base_seq", 0},       {"seq", 1 + writes.size()}, {"ranges", Json::array({range})}};
}

/// Causal transactions on n0. The test acts as n1.
struct Replica : TestNode {
  Replica() : TestNode(install<CausalTransactions>()) { init("n0", {"n0", "n1"}); }

  std::int64_t wall_clock_us() { return node().wall_clock() / 1us; }

  /// Waits for the next message with entries, and returns its writes as [key, value, time].
  std::vector<Json> next_writes() {
    std::vector<Json> writes;
    for (const Time end = now() + 60s; writes.empty() && now() < end; advance(100ms))
      for (const Message& message : take_sent_to("n1"))
        for (const Json& range : message.body.value("ranges", Json::array()))
          std::copy_if(range.begin(), range.end(), std::back_inserter(writes),
                       [](const Json& item) { return item.is_array(); });
    return writes;
  }
};

}  // namespace

TEST_CASE("a transaction reads earlier writes, including its own") {
  TestNode t(install<CausalTransactions>());
  t.init("n0", {"n0"});
  CHECK(t.request(txn({read(1), write(1, 5), read(1), write(1, 6), read("1")})) ==
        Json({{"type", "txn_ok"},
              {"txn", {read(1), write(1, 5), {"r", 1, 5}, write(1, 6), read("1")}}}));
  CHECK(t.request(txn({read(1)})).at("txn") == Json::array({{"r", 1, 6}}));
  CHECK(t.request(txn({})).at("txn") == Json::array());
}

TEST_CASE("a malformed transaction is rejected, and writes nothing") {
  TestNode t(install<CausalTransactions>());
  t.init("n0", {"n0"});
  for (const Json& micro_op :
       {Json({"x", 1, 2}), Json({"w", 1}), Json("w"), Json(), Json({1, 2, 3})})
    CHECK(error_code(t.request(txn({write(1, 5), micro_op}))) == ErrorCode::malformed_request);
  CHECK(error_code(t.request({{"type", "txn"}})) == ErrorCode::malformed_request);
  CHECK(error_code(t.request({{"type", "txn"}, {"txn", nullptr}})) == ErrorCode::malformed_request);
  CHECK(t.request(txn({read(1)})).at("txn") == Json::array({read(1)}));
}

TEST_CASE("a malformed write from another node is rejected") {
  TestNode t(install<CausalTransactions>());
  t.init("n0", {"n0", "n1"});
  for (const Json& entry : {Json("x"), Json({1, 7}), Json({1, 7, "x"}), Json({1, 7, -1}),
                            Json({1, 7, 1, 1}), Json({{"a", 1}, {"b", 7}, {"c", 1}})})
    CHECK(error_code(t.request(delta_of(entry), "n1")) == ErrorCode::malformed_request);
  CHECK(t.request(delta_of({1, 7, 1000}), "n1").is_null());
  CHECK(t.request(txn({read(1)})).at("txn")[0][2] == 7);
}

TEST_CASE("a transaction's timestamp is the wall-clock time, but always increases") {
  Replica t;
  const std::int64_t now = t.wall_clock_us();
  t.request(txn({write(1, "a"), write(2, "a")}));
  t.request(txn({write(3, "b")}));
  CHECK(t.next_writes() == std::vector<Json>{{1, "a", now}, {2, "a", now}, {3, "b", now + 1}});
}

TEST_CASE("a write supersedes an earlier write from a node whose clock is equal or ahead") {
  const std::int64_t high_origin = std::int64_t{1} << 40;  // would win a tie against n0
  Replica t;
  const std::int64_t their_time_us = t.wall_clock_us() + GENERATE(0, 1'000'000);
  // The older write must not set the clock back.
  t.deliver("n1", delta_from(high_origin, {{1, "theirs", their_time_us}, {2, "older", 1}}));
  t.request(txn({write(1, "ours")}));
  CHECK(t.request(txn({read(1), read(2)})).at("txn") ==
        Json({{"r", 1, "ours"}, {"r", 2, "older"}}));
}

TEST_CASE("no dirty writes: of two transactions with equal timestamps, one wins every key") {
  const int n0_value = 10, n1_value = 20;
  TestCluster c(2, install<CausalTransactions>());
  const Time start = c.now();
  run(c, "n0", {write("x", n0_value), write("y", n0_value)});
  run(c, "n1", {write("y", n1_value), write("x", n1_value)});
  REQUIRE(c.now() == start);  // so the timestamps are equal

  c.run_for(3s);
  const Json winner = run(c, "n0", {read("x")})[0][2];
  CHECK((winner == n0_value || winner == n1_value));
  for (const std::string& id : c.ids())
    CHECK(run(c, id, {read("x"), read("y")}) == Json({{"r", "x", winner}, {"r", "y", winner}}));
}

TEST_CASE("only the writer's id breaks a tie between transactions, whichever arrives first") {
  const std::int64_t low_origin = 1, high_origin = 3;  // two incarnations of n1
  const std::int64_t time_us = 1000;
  // Comparing the values, or the positions of the writes, would give each transaction one key.
  const Json loser = delta_from(low_origin, {{"x", 1, time_us}, {"y", 4, time_us}});
  const Json winner = delta_from(high_origin, {{"y", 3, time_us}, {"x", 2, time_us}});
  const bool is_winner_first = GENERATE(false, true);
  Replica t;
  t.deliver("n1", is_winner_first ? winner : loser);
  t.deliver("n1", is_winner_first ? loser : winner);
  CHECK(t.request(txn({read("x"), read("y")})).at("txn") == Json({{"r", "x", 2}, {"r", "y", 3}}));
}

TEST_CASE("no dirty writes: a transaction also wins a key whose value it does not change") {
  TestCluster c(2, install<CausalTransactions>());
  run(c, "n0", {write("x", "winner")});
  c.run_for(1s);
  c.cut("n0", "n1");
  run(c, "n1", {write("x", "loser"), write("y", "loser")});
  c.run_for(1s);
  run(c, "n0", {write("x", "winner"), write("y", "winner")});
  c.heal();
  c.run_for(3s);
  for (const std::string& id : c.ids())
    CHECK(run(c, id, {read("x"), read("y")}) == Json({{"r", "x", "winner"}, {"r", "y", "winner"}}));
}

TEST_CASE("a superseded write is not replicated, but the rest of its transaction is") {
  Replica t;
  t.request(txn({write("x", "first"), write("y", "first")}));
  t.request(txn({write("x", "second")}));
  t.request(txn({write("x", "third")}));
  const std::vector<Json> writes = t.next_writes();
  REQUIRE(writes.size() == 2);
  CHECK((writes[0][0] == "y" && writes[0][1] == "first"));
  CHECK((writes[1][0] == "x" && writes[1][1] == "third"));
}

TEST_CASE("a write that is already superseded when it arrives is not relayed") {
  TestNode t(install<CausalTransactions>());
  t.init("n0", {"n0", "n1", "n2"});
  t.request(txn({write(1, "winner")}));
  t.deliver("n1", delta_of({1, "loser", 1}));
  t.advance(1s);
  std::string sent;
  for (const Message& message : t.take_sent_to("n2")) sent += to_line(message);
  CHECK_THAT(sent, ContainsSubstring("winner") && !ContainsSubstring("loser"));
}

TEST_CASE("under load, the hub sends at most one message every 120 ms") {
  TestCluster c(2, install<CausalTransactions>());
  std::vector<Time> sent_at;
  c.set_latency([&](const Message& message) {
    if (message.src == "n0") sent_at.push_back(c.now());
    return 1ms;
  });
  for (; c.now() < 2s; c.run_for(10ms))
    for (const std::string& id : c.ids()) run(c, id, {write(id, 1)});
  REQUIRE(sent_at.size() >= 2);
  CHECK(sent_at.back() - sent_at[sent_at.size() - 2] >= 120ms);
}

TEST_CASE("a malformed serializable transaction from another node is rejected") {
  TestNode follower(install<SerializableTransactions>()),
      leader(install<SerializableTransactions>());
  follower.init("n1", {"n0", "n1"});
  leader.init("n0", {"n0", "n1"});
  follower.use("lin-kv", lin_kv_model());
  follower.ask(txn({read(1)}));  // a node's first round goes directly to lin-kv
  follower.advance(1s);
  follower.ask(txn({write(1, 5)}));
  follower.advance(1s);
  std::string forward = to_text(follower.take_sent_to("n0").at(0).body);
  forward.replace(forward.find("\"w\""), 3, "\"x\"");
  CHECK(error_code(leader.request(Json::parse(forward), "n1")) == ErrorCode::malformed_request);
}

TEST_CASE("a snapshot replaces the serializable registers of an idle or a restarted node") {
  TestCluster c(2, install<SerializableTransactions>());
  run(c, "n1", {write(1, "old"), write(2, "old"), write(3, "old")});
  run(c, "n0", {write(2, "new"), write(3, nullptr), write(4, "new")});
  // The leader forgets those slots, so n1 can only catch up from a snapshot.
  const std::string padding(shared_log::StateMachine::min_snapshot_bytes, 'x');
  for (int i = 0; i < 10; ++i) run(c, "n0", {write("padding", padding)});
  REQUIRE_THAT(c.log(), ContainsSubstring("snapshot"));
  c.run_for(1s);
  if (GENERATE(false, true)) c.restart("n1");
  run(c, "n1", {read(1)});  // this result may come with the snapshot, and not from n1's registers
  CHECK(run(c, "n1", {read(1), read(2), read(3), read(4)}) ==
        Json({{"r", 1, "old"}, {"r", 2, "new"}, {"r", 3, nullptr}, {"r", 4, "new"}}));
}

TEST_CASE("a serializable transaction sees all earlier transactions, even in a partition") {
  TestCluster c(2, install<SerializableTransactions>());
  if (GENERATE(false, true)) c.cut("n0", "n1");
  const bool has_read_only_txns = GENERATE(false, true);
  run(c, "n1", {write(1, 0)});
  for (std::size_t i = 0; i < 10; ++i) {
    if (has_read_only_txns) CHECK(run(c, c.ids()[i % 2], {read(1)})[0][2] == i);
    CHECK(run(c, c.ids()[i % 2], {read(1), write(1, i + 1)})[0][2] == i);
  }
}

TEST_CASE("a node that is cut off still runs transactions, and the nodes converge afterwards") {
  TestCluster c(2, install<CausalTransactions>());
  run(c, "n0", {write(3, "old"), write(4, "old"), write(5, "old")});
  c.run_for(1s);
  c.cut("n0", "n1");
  run(c, "n0", {write(1, "a"), write(2, "a"), write(3, "a")});
  run(c, "n1", {write(1, "b"), write(2, "b"), write(4, "b")});
  c.run_for(1s);  // the deltas are lost, so both nodes need a catch-up
  CHECK(run(c, "n0", {read(1)}) == Json::array({{"r", 1, "a"}}));
  CHECK(run(c, "n1", {read(1)}) == Json::array({{"r", 1, "b"}}));
  c.heal();
  c.run_for(3s);
  const Json values = run(c, "n0", {read(1), read(2)});
  CHECK(values[0][2] == values[1][2]);
  CHECK(run(c, "n1", {read(1), read(2)}) == values);
  for (const std::string& id : c.ids())
    CHECK(run(c, id, {read(3), read(4), read(5)}) ==
          Json({{"r", 3, "a"}, {"r", 4, "b"}, {"r", 5, "old"}}));
}

TEST_CASE("a write supersedes every write that its node has seen") {
  TestCluster c(2, install<CausalTransactions>());
  for (int i = 0; i < 5; ++i) run(c, "n0", {write(1, i)});
  c.run_for(1s);
  run(c, "n1", {write(1, "new")});
  c.run_for(1s);
  for (const std::string& id : c.ids()) CHECK(run(c, id, {read(1)})[0][2] == "new");
}

TEST_CASE("a write on a restarted node supersedes the writes from before the restart") {
  TestCluster c(3, install<CausalTransactions>());
  for (const std::string& id : c.ids()) {
    for (int i = 0; i < 5; ++i) run(c, id, {write(1, i), write(2, id)});
    c.run_for(20s);  // the clocks of two restarted nodes may differ by this much
    c.restart(id);
    run(c, id, {write(1, id)});
    c.run_for(1s);
    for (const std::string& other : c.ids())
      CHECK(run(c, other, {read(1), read(2)}) == Json({{"r", 1, id}, {"r", 2, id}}));
  }
}

TEST_CASE("transactions are atomic and causal, whatever happens to messages") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    INFO("seed " << seed);
    const bool is_serializable = seed % 2 == 0;
    TestCluster c(
        3, is_serializable ? install<SerializableTransactions>() : install<CausalTransactions>(),
        seed);
    c.make_flaky(30ms, 0.1);
    // n0 increments its key, n1 copies n0's key to its own, and n2 copies n1's key. Causality then
    // requires that a copy is never greater than its source.
    Random random(seed);
    std::int64_t count = 0;
    const std::vector<Json> read_all = {read("n0"), read("n1"), read("n2"), read("n2 again")};
    // A serializable transaction needs several messages, so with losses it occasionally times out.
    const auto read_on = [&](const std::string& id) {
      const Json reply = c.request(id, txn(read_all));
      return reply.is_null() && is_serializable ? run(c, id, read_all) : reply.at("txn");
    };
    for (int i = 0; i < 150; ++i) {
      const std::size_t self = random.below(3);
      const std::string& id = c.ids()[self];
      std::vector<std::int64_t> numbers;
      for (const Json& micro_op : read_on(id))
        numbers.push_back(micro_op[2].is_null() ? 0 : micro_op[2].get<std::int64_t>());
      REQUIRE(numbers[0] >= numbers[1]);
      REQUIRE(numbers[1] >= numbers[2]);
      REQUIRE(numbers[2] == numbers[3]);
      const std::int64_t next = self == 0 ? ++count : numbers[self - 1];
      if (random.chance(0.5)) c.ask(id, txn({write(id, next), write(id + " again", next)}));
      c.run_for(from_ms(20 * exponential(random)));
    }
    c.run_for(10s);
    for (const std::string& id : c.ids()) CHECK(read_on(id) == read_on("n0"));
  }
}

TEST_CASE("acknowledged serializable transactions survive a crash of all nodes") {
  TestCluster c(3, install<SerializableTransactions>());
  for (const std::string& id : c.ids()) run(c, id, {write(id, 1), write("last", id)});
  c.restart_all();
  for (const std::string& id : c.ids())
    CHECK(run(c, id, {read("n0"), read("n1"), read("n2"), read("last")}) ==
          Json({{"r", "n0", 1}, {"r", "n1", 1}, {"r", "n2", 1}, {"r", "last", "n2"}}));
}

TEST_CASE("a transaction that is huge or has a huge result is rejected and changes nothing") {
  for (const Install& application :
       {install<CausalTransactions>(), install<SerializableTransactions>()}) {
    TestCluster c(3, application);
    const std::string large(200'000, 'x');
    run(c, "n2", {write(2, large)});
    // Each transaction reads its own write, reads an earlier write, or is too large itself.
    for (const auto& [micro_op, count] :
         {std::pair(read(1), 5'000), {read(2), 100}, {write(3, large), 5}}) {
      std::vector<Json> micro_ops = {write(1, large)};
      micro_ops.insert(micro_ops.end(), count, micro_op);
      const RpcError error = RpcError::from_body(c.request("n2", txn(micro_ops)));
      REQUIRE(error.definite());
      CHECK_THAT(error.what(), ContainsSubstring("the limit of"));
    }
    c.restart("n0");
    c.run_for(10s);
    for (const std::string& id : c.ids()) CHECK(run(c, id, {read(1)})[0][2].is_null());
  }
}

TEST_CASE("causal transactions are always available, even after a long pause") {
  TestCluster c(2, install<CausalTransactions>());
  c.pause("n0");
  c.run_for(60s);
  const std::int64_t id = c.ask("n0", txn({write(1, 5)}));
  c.resume("n0");
  CHECK(c.reply_to(id).contains("txn"));
}

TEST_CASE("serializable transactions need only lin-kv, and expire while it is unreachable") {
  TestCluster c(2, install<SerializableTransactions>());
  c.kill("n0");
  for (int i = 0; i < 2; ++i) CHECK(run(c, "n1", {write(1, i)})[0][2] == i);
  c.cut("n1", "lin-kv");
  CHECK(c.request("n1", txn({write(1, 5)})).is_null());  // its write to lin-kv may still succeed
  CHECK(c.request("n1", txn({write(2, 6)})).is_null());
  c.heal();
  CHECK(run(c, "n1", {read(2)})[0][2].is_null());
}

TEST_CASE("a serializable transaction gets its reply until its client times out") {
  TestCluster c(1, install<SerializableTransactions>());
  c.set_latency(2450ms);
  CHECK(c.request("n0", txn({write(1, 5)})).contains("txn"));
}

TEST_CASE("no transaction aborts on a conflict, but causal transactions can lose an update") {
  const bool is_causal = GENERATE(true, false);
  TestCluster c(2, is_causal ? install<CausalTransactions>() : install<SerializableTransactions>());
  const std::int64_t first = c.ask("n0", txn({read(1), write(1, "a")}));
  const std::int64_t second = c.ask("n1", txn({read(1), write(1, "b")}));
  c.run_for(1s);
  const bool read_the_same = c.reply_to(first).at("txn")[0] == c.reply_to(second).at("txn")[0];
  CHECK(read_the_same == is_causal);
}

TEST_CASE("the first crash loses at most the writes of the last 120 ms plus a network delay") {
  const std::string crashed = GENERATE("n0", "n1");
  const int writes = GENERATE(range(200, 212));
  TestCluster c(2, install<CausalTransactions>());
  for (int i = 0; i < writes; ++i) {
    run(c, crashed, {write(1, i)});
    c.run_for(10ms);
  }
  c.kill(crashed);
  CHECK(run(c, crashed == "n0" ? "n1" : "n0", {read(1)})[0][2] >= writes - 13);
}

TEST_CASE("if the hub is dead, a second crash loses at most the last 3.7 to 5.2 s of writes") {
  const auto [node_count, loss_bound] =
      GENERATE(table<std::size_t, Time>({{3, 3700ms}, {25, 5200ms}}));
  TestCluster c(node_count, install<CausalTransactions>());
  c.run_for(10s);
  c.kill("n0");
  c.run_for(10min);
  for (const Time end = c.now() + loss_bound; c.now() < end; c.run_for(100ms))
    run(c, c.ids().back(), {write(1, 1)});
  c.kill(c.ids().back());
  c.run_for(1min);
  CHECK(run(c, "n1", {read(1)})[0][2] == 1);
}

TEST_CASE("a transaction may have 9,000 small micro-ops, and may read up to 4 MiB") {
  for (const Install& application :
       {install<CausalTransactions>(), install<SerializableTransactions>()}) {
    TestCluster c(1, application);
    CHECK(run(c, "n0", std::vector<Json>(9000, read(1))).size() == 9000);
    run(c, "n0", {write(1, std::string(1'000'000, 'x'))});
    CHECK(run(c, "n0", std::vector<Json>(4, read(1))).size() == 4);
    const Json too_large = txn({write(2, 7), read(1), read(1), read(1), read(1), read(1)});
    CHECK(error_code(c.request("n0", too_large)) == ErrorCode::abort);
    CHECK(run(c, "n0", {read(2)})[0][2].is_null());
  }
}

TEST_CASE("without faults, other nodes see a write within 150 ms and two network delays") {
  TestCluster c(3, install<CausalTransactions>());
  for (int i = 0; i < 500; ++i) {
    run(c, "n1", {write(1, i)});
    c.run_for(4ms);
    const Json seen = run(c, "n2", {read(1)})[0][2];
    if (i >= 100) REQUIRE(seen >= i - 152 / 4);
  }
}

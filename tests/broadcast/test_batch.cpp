// What one CausalBroadcast does with the batches that it receives.

#include "tests/broadcast/log_cluster.hpp"
#include "tests/errors.hpp"

using namespace glomers;

namespace {

/// The hub's first batch, with its first entry.
const Json good_batch = {
    {"type", "replicate"},      {"from", 6},  {"seq", 1},  {"ack", 0},       {"logs", {6}},
    {"entries", {{0, 1, "x"}}}, {"at", 1000}, {"echo", 5}, {"send_in", 100}, {"unreached", {2}}};

Json batch_with(const Json& changes) {
  Json batch = good_batch;
  batch.update(changes);
  return batch;
}

struct FollowerState {
  std::vector<Json> values;
  CausalBroadcast::EntryId last_entry;
  bool throws = false;
  CausalBroadcast* broadcast = nullptr;
};

/// n1 of three nodes. `append` appends "y". It refuses entries that are numbers.
struct Follower : FollowerState, TestNode {
  Follower()
      : TestNode([this](Node& node) {
          const auto deliver = [this](const CausalBroadcast::Entry& e) {
            values.push_back(e.value);
            last_entry = e.id;
            if (throws) throw RpcError(ErrorCode::abort, "as the test says");
          };
          const auto check = [](const Json& value) {
            if (value.is_number()) throw_malformed("value", "must not be a number");
          };
          const auto owner =
              std::make_shared<CausalBroadcast>(node, CausalBroadcast::Options{deliver, check});
          Host(node).keep(owner);
          broadcast = owner.get();
          node.on("append", [this](const Message&) { broadcast->append("y"); });
        }) {
    init("n1", {"n0", "n1", "n2"});
  }

  /// Runs the timers that are due, and returns the last message to the hub.
  Json last_sent() {
    advance(0s);
    const std::vector<Message> sent = take_sent_to("n0");
    return sent.empty() ? Json() : sent.back().body;
  }
};

}  // namespace

TEST_CASE("a malformed batch changes nothing, and the error says why") {
  const std::pair<Json, std::string> cases[] = {
      {{{"from", "x"}}, "field 'from' must be a 64-bit integer"},
      {{{"seq", -1}}, "field 'seq' must be from 0 to 2^53 - 1"},
      {{{"at", nullptr}}, "field 'at' must be a 64-bit integer"},
      {{{"versions", {{6}}}}, "field 'versions' must consist of pairs"},
      {{{"logs", {-1}}}, "field 'logs' must be from 0"},
      {{{"entries", {{0, 1, "x"}, {1, 1, "z"}}}}, "field 'entries' refers to an unknown log"},
      {{{"entries", {{0, 1, "x"}, {0, 2}}}}, "field 'entries' has a run without entries"},
      {{{"entries", {{0, "1", "x"}}}}, "field 'entries' must be a 64-bit integer"},
      {{{"entries", {{0, -1, "x"}}}}, "field 'entries' must be from 0"},
      {{{"entries", {{0, 1, "x", 7}}}}, "field 'value' must not be a number"}};
  Follower t;
  for (auto [changes, problem] : cases) {
    changes["probe"] = true;
    const Json reply = t.request(batch_with(changes), "n0");
    REQUIRE(error_code(reply) == ErrorCode::malformed_request);
    CHECK_THAT(reply.at("text").get<std::string>(), ContainsSubstring(problem));
    CHECK(t.values.empty());
    CHECK(t.last_sent().at("type") == "error");  // the probe is not answered
  }
  CHECK(error_code(t.request(good_batch, "c1")) == ErrorCode::not_supported);
  CHECK(t.request(good_batch, "n0").is_null());
  CHECK(t.values == std::vector<Json>{"x"});
}

TEST_CASE("no number in a batch can break a node") {
  const Json numbers[] = {INT64_MIN, -1,         0,    1, (std::int64_t{1} << 53) - 1,
                          INT64_MAX, UINT64_MAX, 1e300};
  for (const std::string pointer : {"/from", "/seq", "/ack", "/logs/0", "/entries/0/1", "/at",
                                    "/echo", "/waited", "/send_in", "/unreached/0", "/answers"})
    for (const Json& first : numbers)
      for (const Json& second : numbers) {
        INFO(pointer << " is " << first << ", and the next batch's " << second);
        Follower t;
        Json batch = batch_with({{"catch_up", true}, {"versions", Json::array()}});
        for (const Json& number : {first, second}) {
          batch[Json::json_pointer(pointer)] = number;
          t.deliver("n0", batch);
          batch["seq"] = 2;
        }
        t.ask({{"type", "append"}});
        t.advance(2s);
        REQUIRE(std::count(t.values.begin(), t.values.end(), "y") == 1);
      }
}

TEST_CASE("no peer can hold more of a node's log than there is") {
  Follower t;
  t.ask({{"type", "append"}});
  const causal_broadcast::LogId own_log = t.last_entry.log;
  for (const Json& claim : {Json({{"versions", {{own_log, 2}}}}),
                            Json({{"logs", {own_log}}, {"entries", {{0, 1, "y", "z"}}}})})
    CHECK(t.request(batch_with(claim), "n0").at("text") ==
          "refers to an entry that this node never wrote");
  CHECK(t.values == std::vector<Json>{"y"});
}

TEST_CASE("a duplicate batch changes nothing") {
  Follower t;
  t.deliver("n0", good_batch);
  t.deliver("n0", good_batch);
  CHECK(t.values == std::vector<Json>{"x"});
}

TEST_CASE("a batch after a gap is not applied, and the reply says what the node holds") {
  Follower t;
  t.deliver("n0", good_batch);
  t.deliver("n0", batch_with({{"seq", 3}, {"entries", {{0, 3, "z"}}}}));
  CHECK(t.values == std::vector<Json>{"x"});
  const Json reply = t.last_sent();
  CHECK(reply.at("ack") == 1);
  CHECK(reply.at("answers") == 3);
  CHECK(reply.at("versions").at(0) == Json({6, 1}));
  t.deliver("n0", batch_with({{"seq", 4}, {"catch_up", true}, {"entries", {{0, 2, "y", "z"}}}}));
  CHECK(t.values == std::vector<Json>{"x", "y", "z"});
  CHECK(t.last_sent().at("ack") == 4);
}

TEST_CASE("a batch for an earlier process of this node is not applied") {
  Follower t;
  t.deliver("n0", batch_with({{"to", 5}}));
  CHECK(t.values.empty());
  CHECK(t.last_sent().contains("versions"));
  t.advance(1s);
  CHECK(t.last_sent().contains("probe"));  // in case that reply was lost
}

TEST_CASE("if `deliver` throws, no entry is skipped, and the error is not definite") {
  Follower t;
  t.throws = true;
  t.deliver("n0", batch_with({{"entries", {{0, 1, "x", "z"}}}}));
  CHECK(error_code(t.request({{"type", "append"}})) == ErrorCode::crash);
  CHECK(t.values == std::vector<Json>{"x", "z", "y"});
}

TEST_CASE("each entry is sent once, and an erased one is not sent") {
  Follower t;
  t.ask({{"type", "append"}});
  CHECK(t.last_sent().at("entries") == Json({{0, 1, "y"}}));
  for (int i = 0; i < 3; ++i) t.ask({{"type", "append"}});
  t.broadcast->erase({t.last_entry.log, 3});
  t.advance(500ms);
  CHECK(t.last_sent().at("entries") == Json({{0, 2, "y"}, {0, 4, "y"}}));
}

// Tests the messages that a single CausalBroadcast receives and sends.

#include "tests/broadcast/log_cluster.hpp"
#include "tests/testing/errors.hpp"

using namespace glomers;

namespace {

/// The hub's first delta, which carries its first entry.
const Json first_delta = {{"type", "replicate"}, {"kind", "delta"}, {"from", 6},
                          {"base_seq", 0},       {"seq", 2},        {"ranges", {{6, 0, "x"}}}};

Json delta_with(const Json& changes) {
  Json message = first_delta;
  message.update(changes);
  return message;
}

struct SpokeState {
  std::vector<Json> values;
  CausalBroadcast::EntryId last_entry;
  bool throws = false;
  CausalBroadcast* broadcast = nullptr;
};

/// Node n1 of a three-node cluster. An `append` request appends "y", and entries that are numbers
/// are rejected.
struct Spoke : SpokeState, TestNode {
  Spoke()
      : TestNode([this](Node& node) {
          const auto deliver = [this](const CausalBroadcast::Entry& e) {
            values.push_back(e.value);
            last_entry = e.id;
            if (throws) throw RpcError(ErrorCode::abort, "injected by the test");
          };
          const auto validate = [](const Json& value) {
            if (value.is_number()) throw_malformed("value", "must not be a number");
          };
          auto owner =
              std::make_shared<CausalBroadcast>(node, CausalBroadcast::Options{deliver, validate});
          broadcast = owner.get();
          node.on("append", [this](const Message&) { broadcast->append("y"); });
          return owner;
        }) {
    init("n1", {"n0", "n1", "n2"});
  }

  /// Waits for the next flush, and returns the last message to the hub.
  Json last_sent() {
    advance(100ms);
    const std::vector<Message> sent = take_sent_to("n0");
    return sent.empty() ? Json() : sent.back().body;
  }
};

}  // namespace

TEST_CASE("a malformed message changes nothing, and the error names the field") {
  const std::pair<Json, std::string> cases[] = {
      {{{"kind", "x"}}, "kind"},
      {{{"kind", 1}}, "kind"},
      {{{"from", "x"}}, "from"},
      {{{"base_seq", -1}}, "base_seq"},
      {{{"seq", nullptr}}, "seq"},
      {{{"hub", 1}}, "hub"},
      {{{"outsiders", {"n2"}}}, "outsiders"},
      {{{"nack", {{"repair_epoch", 0}, {"versions", {{6}}}}}}, "versions"},
      {{{"ranges", {{6, 0, "x"}, {7}}}}, "ranges"},
      {{{"ranges", {{-1, 0, "x"}}}}, "ranges"},
      {{{"ranges", {{6, -1, "x"}}}}, "ranges"},
      {{{"ranges", {{6, (std::int64_t{1} << 53) - 1, "x"}}}}, "ranges"},
      {{{"ranges", {{6, 0, "x", 7}}}}, "value"}};
  Spoke t;
  for (const auto& [changes, field] : cases) {
    INFO(changes);
    const Json reply = t.request(delta_with(changes), "n0");
    REQUIRE(error_code(reply) == ErrorCode::malformed_request);
    CHECK_THAT(reply.at("text").get<std::string>(), ContainsSubstring(field));
  }
  CHECK(t.values.empty());
  CHECK(!t.last_sent().contains("to"));
  CHECK(error_code(t.request(first_delta, "c1")) == ErrorCode::not_supported);
  CHECK(t.request(first_delta, "n0").is_null());
  CHECK(t.values == std::vector<Json>{"x"});
}

TEST_CASE("no number in a message can break a node") {
  const Json numbers[] = {INT64_MIN, -1,         0,    1, (std::int64_t{1} << 53) - 1,
                          INT64_MAX, UINT64_MAX, 1e300};
  for (const std::string pointer :
       {"/from", "/to", "/repair_epoch", "/base_seq", "/seq", "/ranges/0/0", "/ranges/0/1",
        "/nack/repair_epoch", "/nack/versions/0/1", "/hub", "/outsiders/0"})
    for (const Json& first : numbers)
      for (const Json& second : numbers) {
        INFO(pointer << " is " << first << ", and in the next message " << second);
        Spoke t;
        Json message = delta_with({{"nack", {{"repair_epoch", 0}, {"versions", {{6, 0}}}}}});
        for (const Json& number : {first, second}) {
          message[Json::json_pointer(pointer)] = number;
          t.deliver("n0", message);
        }
        t.ask({{"type", "append"}});
        t.advance(2s);
        REQUIRE(std::count(t.values.begin(), t.values.end(), "y") == 1);
      }
}

TEST_CASE("no peer can extend a node's own log") {
  Spoke t;
  t.ask({{"type", "append"}});
  CHECK(t.request(delta_with({{"ranges", {{t.last_entry.origin, 0, "y"}}}}), "n0").is_null());
  CHECK(t.request(delta_with({{"ranges", {{t.last_entry.origin, 1, "z"}}}}), "n0").at("text") ==
        "field 'ranges' has an entry that this node never wrote");
  CHECK(t.values == std::vector<Json>{"y"});
}

TEST_CASE("empty fields are left out of a message") {
  Spoke t;
  t.ask({{"type", "append"}});
  t.advance(1s);
  CHECK(t.last_sent() == Json({{"type", "replicate"},
                               {"kind", "probe"},
                               {"from", t.last_entry.origin},
                               {"base_seq", 2},
                               {"seq", 2}}));
}

TEST_CASE("a node that finds a gap sends a NACK immediately, and logs the catch-up") {
  Spoke t;
  t.deliver("n0", first_delta);
  const Json incarnation = t.last_sent().at("from");
  t.deliver(
      "n0",
      delta_with({{"repair_epoch", 7}, {"base_seq", 3}, {"seq", 4}, {"ranges", {{6, 2, "z"}}}}));
  CHECK(t.values == std::vector<Json>{"x"});
  CHECK(t.last_sent().at("nack") ==
        Json({{"repair_epoch", 7}, {"versions", {{6, 1}, {incarnation, 0}}}}));

  for (int copy = 0; copy < 2; ++copy)
    t.deliver("n0", delta_with({{"kind", "catch_up"}, {"seq", 4}, {"ranges", {{6, 1, "y", "z"}}}}));
  CHECK(t.values == std::vector<Json>{"x", "y", "z"});
  REQUIRE(t.log_lines().size() == 1);
  CHECK_THAT(t.log_lines()[0], ContainsSubstring("caught up with n0; entries: 2"));
}

TEST_CASE("a message names its target incarnation, and other incarnations do not apply it") {
  Spoke t;
  t.deliver("n0", delta_with({{"to", 5}}));
  CHECK(t.values.empty());
  CHECK(t.last_sent().at("to") == 6);
}

TEST_CASE("P2: a node keeps probing after an append, even if a flush was already pending") {
  Spoke t;
  t.deliver("n0", first_delta);
  const Json seq = t.last_sent().at("seq");
  // The hub now has the same state. A message requests a reply by default, so a flush is due.
  const Json same_state = delta_with(
      {{"base_seq", 2}, {"seq", seq}, {"ranges", Json::array()}, {"star_in_sync", true}});
  t.deliver("n0", same_state);
  t.ask({{"type", "append"}});
  CHECK(t.last_sent().contains("ranges"));

  t.advance(2s);  // that delta is lost
  CHECK(t.last_sent().at("kind") == "probe");
}

TEST_CASE("an outsider gets no entries until it asks for them") {
  Spoke t;
  t.deliver("n0", delta_with({{"outsiders", {2}}}));
  t.advance(1500ms);
  const Json probe = t.take_sent_to("n2").at(0).body;
  CHECK(probe.at("kind") == "probe");
  CHECK(!probe.contains("ranges"));
}

TEST_CASE("if `deliver` throws, no entry is skipped, and the error is indefinite") {
  Spoke t;
  t.throws = true;
  t.deliver("n0", delta_with({{"seq", 3}, {"ranges", {{6, 0, "x", "z"}}}}));
  CHECK(error_code(t.request({{"type", "append"}})) == ErrorCode::crash);
  CHECK(t.values == std::vector<Json>{"x", "z", "y"});
}

TEST_CASE("each entry is sent once, and an erased entry is not sent") {
  Spoke t;
  t.broadcast->erase({6, 1});  // before the node is ready
  t.ask({{"type", "append"}});
  const auto origin = t.last_entry.origin;
  CHECK(t.last_sent().at("ranges") == Json({{origin, 0, "y"}}));
  for (int i = 0; i < 3; ++i) t.ask({{"type", "append"}});
  t.broadcast->erase({origin, 3});
  CHECK(t.last_sent().at("ranges") == Json({{origin, 1, "y"}, {origin, 3, "y"}}));
}

TEST_CASE("the entries that one handler appends travel together") {
  TestNode t;
  CausalBroadcast broadcast(t.node(), {.deliver = [](const auto&) {}});
  t.node().on("append", [&](const Message&) {
    broadcast.append("x");
    broadcast.append("y");
  });
  t.init("n1", {"n0", "n1"});
  t.ask({{"type", "append"}});
  t.advance(0s);
  const Json message = t.take_sent_to("n0").at(0).body;
  CHECK(message.at("ranges") == Json({{message.at("from"), 0, "x", "y"}}));
}

#include <set>

#include "glomers/replication/shared_log.hpp"
#include "glomers/testing.hpp"
#include "tests/catch.hpp"
#include "tests/eddy/cluster/services.hpp"
#include "tests/errors.hpp"
#include "tests/test_cluster.hpp"

using namespace glomers;

namespace {

/// A list of strings on a SharedLog. `push` returns the position of its value.
void install_list(Node& node) {
  const auto list = std::make_shared<Json>(Json::array());
  const auto log = std::make_shared<SharedLog>(
      node, SharedLog::Options{.apply =
                                   [list](const Json& value) {
                                     list->push_back(value);
                                     return list->size() - 1;
                                   },
                               .check = [](const Json& value) { value.get<std::string>(); },
                               .save = [list] { return *list; },
                               .load = [list](const Json& state) { *list = state; }});
  node.on("push", [&node, log](const Message& request) {
    log->submit(request.body.at("value"), [&node, request](const Json& position) {
      if (request.body.at("value") == "throw") throw std::runtime_error("as requested");
      node.reply(request, {{"type", "push_ok"}, {"position", position}});
    });
  });
  node.on("list", [&node, log, list](const Message& request) {
    log->read([=, &node] { node.reply(request, {{"type", "list_ok"}, {"list", *list}}); });
  });
}

Json push(const std::string& value) {
  return {{"type", "push"}, {"value", value}};
}

const Json get_list = {{"type", "list"}};

/// n1 of three nodes, which has found the log empty.
struct LogFollower : TestNode {
  LogFollower() : TestNode(install_list) {
    use("lin-kv", eddy::lin_kv());
    init("n1", {"n0", "n1", "n2"});
    request(get_list);
  }
};

Json group_message(int slot, const Json& batch) {
  return {{"type", "group"}, {"slot", slot}, {"epoch", 0}, {"batches", Json::array({batch})}};
}

}  // namespace

TEST_CASE("commands are linearizable and never lost, whatever happens to nodes and messages") {
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    INFO("seed " << seed);
    Random random(seed);
    TestCluster c(1 + seed % 4, install_list, seed);
    c.disturb_links(10ms, 0.2 * random.uniform());
    const auto any_node = [&] { return c.ids()[random.below(c.ids().size())]; };
    struct Push {
      std::int64_t id;
      std::int64_t lowest_position;  ///< above all that were acknowledged before it began
    };
    std::vector<Push> pushes;
    std::int64_t end = 0;
    for (int i = 0; i < 80; ++i) {
      if (random.chance(0.05)) c.restart(any_node());
      if (random.chance(0.05)) c.cut_one_way(any_node(), any_node());
      if (random.chance(0.05)) c.heal();
      for (const Push& earlier : pushes)
        if (const Json reply = c.reply_to(earlier.id); !reply.is_null())
          end = std::max(end, reply.at("position").get<std::int64_t>() + 1);
      pushes.push_back({c.ask(any_node(), push(std::to_string(i))), end});
      c.run_for(random.between(0ms, 150ms));
    }
    c.set_latency(1ms);
    c.run_for(10s);
    c.restart_all();

    const Json list = c.request("n0", get_list).at("list");
    for (const std::string& id : c.ids()) CHECK(c.request(id, get_list).at("list") == list);
    CHECK(list.get<std::set<std::string>>().size() == list.size());
    CHECK(end > 10);
    for (std::size_t i = 0; i < pushes.size(); ++i) {
      const Json reply = c.reply_to(pushes[i].id);
      if (reply.is_null()) continue;
      REQUIRE(reply.at("position") >= pushes[i].lowest_position);
      REQUIRE(list.at(reply.at("position").get<std::size_t>()) == std::to_string(i));
    }
  }
}

TEST_CASE("the last node goes on alone, and waits for a dead leader only once") {
  TestCluster c(3, install_list);
  for (const std::string id : {"n2", "n0"}) c.request(id, push("before"));
  c.run_for(1s);
  c.kill("n0");
  c.kill("n1");
  const Time start = c.now();
  CHECK(c.request("n2", push("first")).at("position") == 2);
  CHECK(c.now() < start + 200ms);
  const Time second = c.now();
  CHECK(c.request("n2", push("second")).at("position") == 3);
  CHECK(c.now() < second + 20ms);
}

TEST_CASE("a node that is cut off from its peers reads their commands from the log") {
  TestCluster c(2, install_list);
  c.request("n1", get_list);
  c.cut("n0", "n1");
  c.request("n0", push("a"));
  c.run_for(110ms);
  CHECK(c.request("n1", get_list).at("list") == Json({"a"}));
}

TEST_CASE("a busy node does not starve one that competes with it for slots") {
  TestCluster c(2, install_list);
  c.set_latency(25ms);
  c.cut("n0", "n1");
  std::vector<std::int64_t> asked;
  for (int i = 0; i < 1000; ++i) {
    c.ask("n0", push("busy"));
    if (i % 100 == 50 && i < 700) asked.push_back(c.ask("n1", push("rare")));
    c.run_for(10ms);
  }
  for (const std::int64_t id : asked) CHECK(c.reply_to(id).contains("position"));
}

TEST_CASE("a busy leader does not starve a follower whose batch was lost") {
  TestCluster c(2, install_list);
  c.set_latency(30ms);  // n1 overestimates the round-trip time
  c.request("n1", get_list);
  c.set_latency(5ms);
  c.request("n0", get_list);
  c.cut_one_way("n1", "n0");
  const std::int64_t id = c.ask("n1", push("rare"));
  for (int i = 0; i < 600; ++i) {
    c.ask("n0", push("busy"));
    c.run_for(5ms);
  }
  CHECK(c.reply_to(id).contains("position"));
}

TEST_CASE("after a pause, the groups that have waited do not pass for the end of the log") {
  TestCluster c(2, install_list);
  c.request("n1", get_list);
  c.pause("n1");
  for (int i = 0; i < 30; ++i) c.request("n0", push("x"));
  c.run_for(10s);
  c.resume("n1");
  c.run_for(10ms);
  CHECK(c.request("n1", get_list).at("list").size() == 30);
}

TEST_CASE("a callback that throws does not stop the log") {
  TestNode t(install_list);
  t.use("lin-kv", eddy::lin_kv());
  t.init("n0", {"n0"});
  t.ask(push("throw"));
  CHECK(t.request(push("next")).at("position") == 1);
}

TEST_CASE("a restarted node reads a snapshot instead of the whole log") {
  TestCluster c(1, install_list);
  for (int i = 0; i < 1000; ++i) c.request("n0", push(std::string(80, 'x')));
  c.restart("n0");
  const auto messages = c.message_count();
  CHECK(c.request("n0", get_list).at("list").size() == 1000);
  CHECK(c.message_count() - messages < 600);  // 2,000 without a snapshot
}

TEST_CASE("groups are applied in order, and a batch that two groups contain is applied once") {
  LogFollower t;
  t.deliver("n0", group_message(1, {"s", 1, "a"}));
  t.deliver("n0", group_message(2, {"s", 2, "b", "c"}));
  CHECK(t.request(get_list).at("list").empty());
  t.deliver("n2", group_message(0, {"s", 1, "a"}));
  CHECK(t.request(get_list).at("list") == Json({"a", "b", "c"}));
}

TEST_CASE("a group that a crashed node left behind an empty slot does not take effect later") {
  LogFollower t;
  t.deliver("n2", group_message(1, {"s", 1, "abandoned"}));
  t.advance(10s);
  const std::int64_t id = t.ask(push("new"));
  t.advance(1s);
  CHECK(t.reply_to(id).at("position") == 0);
  CHECK(t.request(get_list).at("list") == Json({"new"}));
}

TEST_CASE("a group that waited for a restarted node does not pass for the end of the log") {
  TestNode t(install_list);
  t.init("n1", {"n0", "n1"});
  t.deliver("n0", group_message(0, {"s", 1, "old"}));
  CHECK(t.request(get_list).is_null());  // lin-kv has not replied yet
}

TEST_CASE("a malformed message from a peer is refused whole") {
  LogFollower t;
  for (const Json& batch : {Json("x"), Json({"s", 1}), Json({1, 1, "a"}), Json({"s", -1, "a"}),
                            Json({"s", 1.5, "a"}), Json({"s", 1, "a", 7})}) {
    INFO(batch);
    Json group = group_message(0, {"other", 1, "good"});
    group["batches"].push_back(batch);
    CHECK(error_code(t.request(group, "n0")) == ErrorCode::malformed_request);
    CHECK(error_code(t.request({{"type", "forward"}, {"batch", batch}}, "n2")) ==
          ErrorCode::malformed_request);
  }
  Json deep = {"s", 1, "a"};
  for (int i = 0; i < 490; ++i) deep[2] = Json::array({std::move(deep[2])});
  CHECK(t.request(group_message(0, deep), "n0").at("text") == "field 'batch' is nested too deeply");
  const Json good = {"s", 1, "a"};
  CHECK(error_code(t.request(group_message(-1, good), "n0")) == ErrorCode::malformed_request);
  CHECK(error_code(t.request(group_message(0, good), "c1")) == ErrorCode::not_supported);

  // A batch in this node's name, which it did not send.
  const std::int64_t id = t.ask(push("mine"));
  Json forged = t.take_sent_to("n0").back().body.at("batch");
  forged.push_back("more");
  CHECK(error_code(t.request(group_message(0, forged), "n0")) == ErrorCode::malformed_request);
  t.advance(1s);
  CHECK(t.reply_to(id).at("position") == 0);
  CHECK(t.request(get_list).at("list") == Json({"mine"}));
}

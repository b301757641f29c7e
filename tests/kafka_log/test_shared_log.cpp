#include <set>

#include "glomers/kv_models.hpp"
#include "glomers/shared_log/shared_log.hpp"
#include "glomers/testing.hpp"
#include "tests/catch.hpp"
#include "tests/errors.hpp"

using namespace glomers;
using namespace glomers::shared_log;

namespace {

/// A list of strings on a SharedLog. `push` returns the position of its value.
void install_list(Node& node) {
  const auto list = std::make_shared<Json>(Json::array());
  const auto log = std::make_shared<SharedLog>(
      node,
      SharedLog::Options{
          .apply =
              [list](const Json& value) {
                if (value == "refuse") throw RpcError(ErrorCode::abort, "as requested");
                list->push_back(value);
                return list->size() - 1;
              },
          .check =
              [](const Json& value) {
                if (!value.is_string()) throw_type_error("value", "a string", value);
              },
          .save = [list] { return *list; },
          .load = [list](const Json& state) { *list = state.get<std::vector<std::string>>(); }});
  node.on("push", [&node, log](const Message& request) {
    log->submit(request.body.at("value"), [&node, request](const Json& position) {
      if (request.body.at("value") == "throw") throw std::runtime_error("as requested");
      node.reply(request, {{"type", "push_ok"}, {"position", position}});
    });
  });
  node.on("missing", [log](const Message&) {
    log->read([] { throw RpcError(ErrorCode::key_does_not_exist, "as requested"); });
  });
  node.on("list", [&node, log, list](const Message& request) {
    log->read([=, &node] { node.reply(request, {{"type", "list_ok"}, {"list", *list}}); });
  });
}

/// Only counts the pushes, so its snapshots are small and frequent.
void install_counter(Node& node) {
  const auto count = std::make_shared<int>(0);
  const auto log = std::make_shared<SharedLog>(
      node, SharedLog::Options{.apply = [count](const Json&) { return (*count)++; },
                               .check = [](const Json&) {},
                               .save = [count] { return *count; },
                               .load = [count](const Json& state) { *count = state; }});
  node.on("push", [&node, log](const Message& request) {
    log->submit(request.body.at("value"), [&node, request](const Json& position) {
      node.reply(request, {{"type", "push_ok"}, {"position", position}});
    });
  });
}

Json push(const std::string& value) {
  return {{"type", "push"}, {"value", value}};
}

const Json get_list = {{"type", "list"}};

/// A node of n0, n1, n2 whose lin-kv replies at once. Several such nodes can share one store.
struct ListNode : TestNode {
  explicit ListNode(const std::string& id, const Service& store = lin_kv_model(),
                    std::uint64_t seed = 1, void (*install)(Node&) = install_list)
      : TestNode(install, seed) {
    use("lin-kv", store);
    init(id, {"n0", "n1", "n2"});
  }

  /// Sends a request, and allows time for a few rounds.
  Json await(const Json& body) {
    const std::int64_t id = ask(body);
    advance(50ms);
    return reply_to(id);
  }

  /// Makes n0 the leader, and returns the forward that carries this command.
  Message forward(const std::string& value) {
    last_push = ask(push(value));
    reply(take_sent_to("n0").at(0), {{"type", "probe_ok"}});
    advance(5ms);
    return take_sent_to("n0").at(0);
  }

  std::int64_t last_push = 0;
};

/// lin-kv, which a test can also read and write by itself.
class Store {
 public:
  TestNode::Service service() {
    return [this](const Message& request) {
      REQUIRE(request.body.at("key").get<std::string>().starts_with(log_key_prefix));
      return service_(request);
    };
  }
  Json read(const std::string& key) {
    return call({{"type", "read"}, {"key", log_key_prefix + key}}).at("value");
  }
  void write(const std::string& key, const Json& value) {
    call({{"type", "write"}, {"key", log_key_prefix + key}, {"value", value}});
  }

 private:
  Json call(const Json& body) { return service_({"test", "lin-kv", body}).value(); }

  TestNode::Service service_ = lin_kv_model();
};

Json list_of(const Json& element) {
  return Json::array({element});
}

Json batch(const std::string& session, int number, const std::vector<Json>& commands) {
  return Json::array({session, number, commands});
}

/// A log that has only these batches.
Json log_of(const std::vector<Json>& batches) {
  return {{"first", 0}, {"writer", 0}, {"pages", list_of(batches)}};
}

Json forward_of(const Json& one_batch) {
  return {{"type", "forward"}, {"page", 0}, {"batches", list_of(one_batch)}};
}

/// A few of these fill a page.
const std::string long_value(200, 'x');

/// Pushes on all nodes in turn, 50 times per second. Returns the messages per push.
double cost_of_load(TestCluster& c, int pushes) {
  const auto before = c.message_count();
  for (int i = 0; i < pushes; ++i) {
    c.ask(c.ids()[static_cast<std::size_t>(i) % c.ids().size()], push("x"));
    c.run_for(20ms);
  }
  return static_cast<double>(c.message_count() - before) / pushes;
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
    // Long values make the log grow by many pages and several snapshots.
    const auto value = [seed](std::size_t i) {
      return std::to_string(i) + (seed % 3 ? long_value : "");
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
      pushes.push_back({c.ask(any_node(), push(value(pushes.size()))), end});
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
      REQUIRE(list.at(reply.at("position").get<std::size_t>()) == value(i));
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

TEST_CASE("a busy node does not starve one that competes with it for the tail") {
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

TEST_CASE("after a pause, a node does not take its state for recent") {
  TestCluster c(2, install_list);
  c.request("n1", get_list);
  c.pause("n1");
  for (int i = 0; i < 30; ++i) c.request("n0", push("x"));
  c.run_for(10s);
  c.resume("n1");
  c.run_for(10ms);
  CHECK(c.request("n1", get_list).at("list").size() == 30);
}

TEST_CASE("an exception goes to the request that caused it, and does not stop the log") {
  TestCluster c(2, install_list);
  std::vector<std::int64_t> ids;
  for (const char* value : {"a", "refuse", "throw", "b"}) ids.push_back(c.ask("n1", push(value)));
  c.run_for(1s);
  CHECK(c.reply_to(ids[0]).at("position") == 0);
  CHECK(error_code(c.reply_to(ids[1])) == ErrorCode::abort);
  CHECK(error_code(c.reply_to(ids[2])) == ErrorCode::crash);
  CHECK(c.reply_to(ids[3]).at("position") == 2);
  c.restart_all();
  for (int i = 0; i < 2; ++i)  // the first read waits for the log, and the second does not
    CHECK(error_code(c.request("n0", {{"type", "missing"}})) == ErrorCode::key_does_not_exist);
  CHECK(c.request("n0", get_list).at("list") == Json({"a", "throw", "b"}));
}

TEST_CASE("a SharedLog without one of its functions fails at once") {
  TestNode t;
  SharedLog::Options options;
  options.apply = [](const Json& command) { return command; };
  CHECK_THROWS_WITH(SharedLog(t.node(), options), ContainsSubstring("`save`"));
}

TEST_CASE("a node that has restarted or was cut off reads a snapshot instead of the whole log") {
  for (const bool restarts : {true, false}) {
    TestCluster c(2, install_list);
    c.request("n1", get_list);
    c.cut("n0", "n1");
    for (int i = 0; i < 500; ++i) c.request("n0", push(std::string(80, 'x')));
    if (restarts) c.restart("n1");
    const auto messages = c.message_count();
    CHECK(c.request("n1", get_list).at("list").size() == 500);
    CHECK(c.message_count() - messages < 120);  // 169 without a snapshot
  }
}

TEST_CASE("a snapshot does not skip a command whose result is still needed") {
  Store store;
  ListNode leader("n0", store.service()), follower("n1", store.service(), 2);
  leader.deliver("n1", follower.forward("mine").body);  // the reply is lost
  for (int i = 0; i < 100; ++i) leader.await(push(long_value));
  REQUIRE(store.read("snapshot").at("state").at(0) == "mine");
  follower.advance(2s);
  CHECK(follower.reply_to(follower.last_push).at("position") == 0);
  CHECK(follower.await(get_list).at("list").size() == 101);
}

TEST_CASE("a follower that has been away for long does not read every page that it has missed") {
  for (const bool has_batch_in_flight : {false, true}) {
    INFO("in flight: " << has_batch_in_flight);
    TestCluster c(2, install_counter);
    for (const std::string& id : c.ids()) c.request(id, push("before"));
    c.run_for(1s);
    if (has_batch_in_flight) {
      c.cut_one_way("n0", "n1");
      c.cut("n1", "lin-kv");
      c.ask("n1", push("appended, but not acknowledged"));
    }
    const std::string page(2000, 'x');
    for (int i = 0; i < 500; ++i) c.request("n0", push(page));
    c.run_for(20s);
    c.heal();
    const auto messages = c.message_count();
    // The leader appends so much with the follower's batch that it saves a snapshot at once.
    CHECK(c.request("n1", push(std::string(6000, 'x'))).at("position") >= 502);
    CHECK(c.message_count() - messages < 200);  // 1,000 without the snapshot
  }
}

TEST_CASE("a restarted node loads the snapshot before that can include its batch") {
  Store store;
  ListNode busy("n0", store.service(), 1, install_counter);
  const auto write_pages = [&](int count) {
    for (int i = 0; i < count; ++i) busy.await(push(std::string(700, 'x')));
  };
  write_pages(200);
  int pages_read = 0;
  const auto with_late_cas_ok = [&](const Message& request) {
    pages_read +=
        request.type() == "read" && std::isdigit(request.body.at("key").get<std::string>().back());
    const std::optional<Json> reply = store.service()(request);
    if (request.type() == "cas") write_pages(20);  // and a snapshot
    return reply;
  };
  ListNode restarted("n1", with_late_cas_ok, 2, install_counter);
  CHECK(restarted.await(push("mine")).at("position") == 200);
  CHECK(pages_read < 20);  // 199 without the snapshot
}

TEST_CASE("a batch that is in the snapshot is not applied again") {
  Store store;
  ListNode leader("n0", store.service()), restarted("n0", store.service(), 2);
  const Json forward = forward_of(batch("s", 1, {"once"}));
  leader.ask(forward, "n1");
  for (int i = 0; i < 100; ++i) leader.await(push(long_value));
  restarted.ask(forward, "n1");  // a delayed copy
  CHECK(restarted.await(push("last")).at("position") == 101);
}

TEST_CASE("a page stays in the tail until it is stored") {
  Store store;
  bool loses_writes = true;
  ListNode writer("n0", [&](const Message& request) {
    return loses_writes && request.type() == "write" ? std::nullopt : store.service()(request);
  });
  for (int i = 0; i < 10; ++i) CHECK(writer.await(push(long_value)).at("position") == i);
  CHECK(ListNode("n1", store.service(), 2).await(get_list).at("list").size() == 10);
  loses_writes = false;
  writer.advance(2s);
  writer.await(push("last"));
  CHECK(store.read("tail").at("pages").size() == 1);
  CHECK(ListNode("n1", store.service(), 3).await(get_list).at("list").size() == 11);
}

TEST_CASE("partitions cost little, and afterwards all nodes follow one leader again") {
  TestCluster c(9, install_list);
  c.set_latency(100ms);
  cost_of_load(c, 100);
  const double healthy = cost_of_load(c, 300);
  for (std::size_t a = 0; a < 4; ++a)
    for (std::size_t b = 4; b < 9; ++b) c.cut(c.ids()[a], c.ids()[b]);
  CHECK(cost_of_load(c, 300) < 2 * healthy);
  c.heal();
  cost_of_load(c, 200);
  CHECK(cost_of_load(c, 300) < 1.1 * healthy);  // 1.7 times if a loser does not probe
  CHECK(cost_of_load(c, 300) > 0.9 * healthy);
}

TEST_CASE("nodes do not follow one that cannot reach lin-kv") {
  TestCluster c(5, install_list);
  c.set_latency(100ms);
  cost_of_load(c, 100);
  c.cut("n0", "lin-kv");
  std::vector<std::int64_t> pushes;
  for (std::size_t i = 0; i < 200; ++i) {
    pushes.push_back(c.ask(c.ids()[1 + i % 4], push("x")));
    c.run_for(100ms);
  }
  c.run_for(5s);
  for (const std::int64_t id : pushes) REQUIRE(c.reply_to(id).contains("position"));
}

TEST_CASE("a node gives up on a leader that answers probes but no forwards") {
  ListNode t("n1");
  t.use("n0", [](const Message& request) {
    return request.type() == "probe" ? std::optional(Json({{"type", "probe_ok"}})) : std::nullopt;
  });
  const std::int64_t id = t.ask(push("first"));
  t.advance(1s);
  CHECK(t.reply_to(id).at("position") == 0);
  CHECK(t.await(push("second")).at("position") == 1);
}

TEST_CASE("a node that only relays the commands of another still serves reads") {
  TestCluster c(3, install_list);
  c.set_latency(20ms);
  c.cut("n0", "n2");
  std::vector<std::int64_t> reads;
  for (int i = 0; i < 500; ++i) {
    c.ask("n2", push("x"));
    if (i % 50 == 0) reads.push_back(c.ask("n1", get_list));
    c.run_for(10ms);
  }
  for (const std::int64_t id : reads) CHECK(c.reply_to(id).contains("list"));
}

TEST_CASE("a busy node appends the batch of one that loses every race") {
  Store store;
  ListNode busy("n0", store.service());
  const auto always_late = [&](const Message& request) -> std::optional<Json> {
    if (request.type() == "cas") return error_body(ErrorCode::precondition_failed);
    return store.service()(request);
  };
  ListNode far("n1", always_late, 2);
  const std::int64_t id = far.ask(push("rare"));
  for (int i = 0; i < 20; ++i) {
    busy.await(push("busy"));
    far.advance(50ms);
  }
  CHECK(far.reply_to(id).contains("position"));
}

TEST_CASE("a large batch does not stay in the mailbox once it is applied") {
  Store store;
  ListNode writer("n0", store.service());
  store.write("mailbox", list_of(batch("s", 1, {std::string(10'000, 'x')})));
  for (int i = 0; i < 20; ++i) writer.await(push("x"));
  CHECK(writer.await(get_list).at("list").size() == 21);
  CHECK(store.read("mailbox").empty());
}

TEST_CASE("a node that wins some races leaves the mailbox to those that win none") {
  Store store;
  int races = 0, mailbox_writes = 0;
  ListNode t("n0", [&](const Message& request) -> std::optional<Json> {
    mailbox_writes += request.type() == "write" &&
                      request.body.at("key") == log_key_prefix + "mailbox" &&
                      !request.body.at("value").empty();
    if (request.type() == "cas" && ++races % 3 != 1)
      return error_body(ErrorCode::precondition_failed);
    return store.service()(request);
  });
  for (int i = 0; i < 10; ++i) CHECK(t.await(push("x")).at("position") == i);
  CHECK(mailbox_writes == 0);
}

TEST_CASE("lost or slow replies of lin-kv do not make reads stale for long") {
  for (const bool is_lossy : {true, false}) {
    TestCluster c(2, install_list);
    c.cut("n0", "n1");
    is_lossy ? c.disturb_links(1ms, 0.5) : c.set_latency(900ms);
    for (int i = 0; i < 1000; ++i) {
      c.ask("n1", push("x"));
      c.run_for(1s);
    }
    c.set_latency(1ms);
    c.run_for(3s);
    c.request("n1", push("x"));
    c.request("n0", push("last"));
    c.run_for(is_lossy ? 200ms : 1100ms);
    CHECK(c.request("n1", get_list).at("list").back() == "last");
  }
}

TEST_CASE("a follower applies the leader's pages, and each batch only once") {
  ListNode t("n1");
  const Message forward = t.forward("mine");
  const Json other = batch("s", 1, {"a", "b"});
  const Json log = log_of({other, forward.body.at("batches").at(0), other});
  t.reply(forward, {{"type", "forward_ok"}, {"log", log}});
  CHECK(t.reply_to(t.last_push).at("position") == 2);
  CHECK(t.request(get_list).at("list") == Json({"a", "b", "mine"}));
}

TEST_CASE("a follower that lacks pages which its leader has forgotten reads them from lin-kv") {
  Store store;
  ListNode leader("n0", store.service()), follower("n1", store.service(), 2);
  const Message forward = follower.forward("mine");
  for (int i = 0; i < 100; ++i) leader.await(push(std::string(10'000, 'x')));
  store.write("snapshot", nullptr);
  leader.deliver("n1", forward.body);
  leader.advance(5ms);
  const Json reply = leader.take_sent_to("n1").at(0).body;
  CHECK(reply.at("log").at("pages").size() == 1);
  follower.deliver("n0", reply);
  CHECK(follower.reply_to(follower.last_push).at("position") == 100);
}

TEST_CASE("a leader turns away a follower that needs the snapshot, but not twice in a row") {
  ListNode leader("n0", lin_kv_model(), 1, install_counter);
  for (int i = 0; i < 100; ++i) leader.await(push(std::string(10'000, 'x')));
  for (const int position : {100, 102}) {
    leader.ask(forward_of(batch("s", 1, {"behind"})), "n1");
    CHECK(leader.await(push("x")).at("position") == position);
  }
}

TEST_CASE("a malformed message from a peer is refused whole") {
  Json deep = "a";
  for (int i = 0; i < 460; ++i) deep = list_of(deep);
  for (const Json& bad : {Json("x"), Json({"s", 1}), Json({"s", 1, "a"}), batch("s", -1, {"a"}),
                          Json({1, 1, list_of("a")}), batch("s", 1, {"a", 7})}) {
    INFO(bad);
    ListNode t("n1");
    CHECK(error_code(t.request(forward_of(bad), "n2")) == ErrorCode::malformed_request);
    t.reply(t.forward("mine"),
            {{"type", "forward_ok"}, {"log", log_of({batch("t", 1, {"a"}), bad})}});
    t.advance(100ms);
    CHECK(t.request(get_list).at("list") == Json({"mine"}));
  }
  ListNode t("n1");
  CHECK(t.request(forward_of(batch("s", 1, {deep})), "n2").at("text") ==
        "field 'batch' is nested too deeply");
  CHECK(error_code(t.request(forward_of(batch("s", 1, {"a"})), "c1")) == ErrorCode::not_supported);

  // A batch in this node's name, which it did not send.
  Json forged = t.forward("mine").body.at("batches").at(0);
  forged[2].push_back("more");
  CHECK(error_code(t.request(forward_of(forged), "n2")) == ErrorCode::malformed_request);
  t.advance(2s);
  CHECK(t.reply_to(t.last_push).at("position") == 0);
  CHECK(t.request(get_list).at("list") == Json({"mine"}));
}

TEST_CASE("a malformed value in lin-kv is never applied") {
  Store store;
  ListNode writer("n0", store.service());
  for (int i = 0; i < 100; ++i) writer.await(push(long_value));
  const Json bad_page = list_of(batch("s", 1, {"a", 7}));

  SECTION("a node waits until the tail or a page is repaired") {
    store.write("snapshot", nullptr);
    for (const std::string key : {"tail", "3"}) {
      const Json good = store.read(key);
      for (const Json& bad : {Json(), Json("x"), Json::object(), bad_page, log_of(bad_page)}) {
        INFO(key << " is " << bad);
        store.write(key, bad);
        ListNode reader("n1", store.service(), 2);
        const std::int64_t id = reader.ask(get_list);
        reader.advance(1500ms);
        CHECK(reader.reply_to(id).is_null());
        CHECK(reader.log_lines().back().find("cannot use key") != std::string::npos);
        store.write(key, good);
        reader.advance(1s);
        CHECK(reader.reply_to(id).at("list").size() == 100);
      }
    }
  }
  SECTION("it does without the snapshot and the mailbox") {
    Json snapshot = store.read("snapshot");
    snapshot["state"] = {7};
    store.write("snapshot", snapshot);
    store.write("mailbox", bad_page);
    for (int i = 0; i < 20; ++i) CHECK(writer.await(push("x")).at("position") == 100 + i);
    CHECK(ListNode("n1", store.service(), 2).await(get_list).at("list").size() == 120);
  }
}

TEST_CASE("a burst of large commands is cut into several batches") {
  ListNode t("n1");
  for (int i = 0; i < 5; ++i) t.ask(push(std::string(600'000, 'x')));
  CHECK(t.forward("small").body.at("batches").at(0).at(2).size() == 2);
}

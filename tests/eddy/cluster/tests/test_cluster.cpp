#include "tests/catch.hpp"
#include "tests/eddy/check/text.hpp"
#include "tests/eddy/cluster/cluster.hpp"

using namespace eddy;

namespace {

const Json init_ok = {{"type", "init_ok"}, {"in_reply_to", 1}};

/// A node that only notes what it receives, and replies to `init` if `replies` is set.
class FakeHost : public NodeHost {
 public:
  FakeHost(const std::string& id, bool replies, OnMessage on_message, Strings& events)
      : NodeHost(id, {}, std::move(on_message)), replies_(replies), events_(events) {
    log_.write("its last words\n");
  }

  void start() override { events_.push_back(id_ + " start"); }
  void kill() override { events_.push_back(id_ + " kill"); }
  void pause() override {}
  void resume() override {}
  void deliver(const Message& message) override {
    events_.push_back(id_ + " gets " + message.type());
    if (message.type() == "init" && replies_) on_message_({id_, message.src, init_ok});
  }

  /// Sends the message as the node.
  void send(const Message& message) { on_message_(message); }

 private:
  bool replies_;
  Strings& events_;
};

/// Two nodes, of which n0 replies to `init`, and a client.
struct TwoNodes {
  explicit TwoNodes(bool n1_replies = true, Network::Options options = {})
      : network(loop, Random(1), options),
        cluster(loop, network, {"n0", "n1"}, [&](const std::string& id, NodeHost::OnMessage send) {
          auto host = std::make_unique<FakeHost>(id, id == "n0" || n1_replies, send, log);
          if (id == "n1") n1 = host.get();
          return host;
        }) {
    network.add("c1", Network::Role::client, [this](const Message&) { ++client_received; });
    cluster.start([this] { is_ready = true; });
  }

  void run_for(Time span) {
    loop.after(span, [this] { loop.stop(); });
    loop.run();
  }

  /// Returns the failure that ends the next minute, if any.
  std::string failure() {
    try {
      run_for(60s);
    } catch (const NodeFailure& failure) {
      return failure.what();
    }
    return "";
  }

  VirtualLoop loop;
  Network network;
  std::vector<std::string> log;
  FakeHost* n1 = nullptr;
  int client_received = 0;
  bool is_ready = false;
  Cluster cluster;
};

}  // namespace

TEST_CASE("a cluster is ready when all nodes have replied to init") {
  TwoNodes nodes(/*n1_replies=*/false);
  nodes.run_for(1s);
  CHECK(!nodes.cluster.all_are_up());
  CHECK(!nodes.is_ready);
  nodes.n1->send({"n1", "c0", init_ok});
  nodes.run_for(1s);
  CHECK(nodes.cluster.all_are_up());
  CHECK(nodes.is_ready);
}

TEST_CASE("a node that does not reply to init within ten seconds fails, with what it sent") {
  TwoNodes silent(false);
  const std::string failure = silent.failure();
  CHECK(silent.loop.now() == 10s);
  CHECK(contains(failure, "node n1 did not reply to init within 10 s"));
  CHECK(contains(failure, "printed no complete line"));
  CHECK(contains(failure, "with a newline"));
  CHECK(contains(failure, "its last words"));

  TwoNodes wrong(false);
  wrong.run_for(1s);
  wrong.n1->send({"n1", "c0", {{"type", "init_ok"}, {"in_reply_to", "1"}}});
  wrong.n1->send({"n1", "c0", "init_ok"});
  CHECK(contains(wrong.failure(), "it last sent {"));
}

TEST_CASE("a reply to init in the name of another node does not count") {
  TwoNodes nodes(false);
  nodes.run_for(1s);
  nodes.n1->send({"n0", "c0", init_ok});
  CHECK(contains(nodes.failure(), "it last sent {"));
}

TEST_CASE("the time for init starts again after a pause") {
  TwoNodes nodes(false);
  nodes.loop.at(5s, [&] { nodes.cluster.pause("n1"); });
  nodes.loop.at(40s, [&] { nodes.cluster.resume("n1"); });
  CHECK(contains(nodes.failure(), "did not reply to init"));
  CHECK(nodes.loop.now() == 50s);
}

TEST_CASE("a node receives messages after init, but before it has replied to it") {
  TwoNodes nodes(false);
  nodes.network.send({"n0", "n1", {{"type", "hello"}}});
  nodes.run_for(1s);
  CHECK(nodes.log.back() == "n1 gets hello");
  CHECK(!nodes.is_ready);
}

TEST_CASE("a dead node can be started again, and receives its backlog after init") {
  TwoNodes nodes;
  nodes.run_for(1s);
  nodes.log.clear();
  const auto send = [&](const char* type) {
    nodes.network.send({"n0", "n1", {{"type", type}}});
    nodes.run_for(1s);
  };
  nodes.cluster.kill("n1");
  nodes.cluster.pause("n1");
  send("old");
  nodes.cluster.restart("n1");
  nodes.cluster.resume("n1");
  nodes.cluster.restart("n1");  // does nothing, as it lives
  nodes.run_for(1s);
  send("hello");
  CHECK(nodes.log == std::vector<std::string>{"n1 kill", "n1 start", "n1 gets init", "n1 gets old",
                                              "n1 gets hello"});
}

TEST_CASE(
    "ten messages wait for a dead node, a pipe more for a paused one, and none for a crashed one") {
  const auto received = [](auto stop, auto start) {
    TwoNodes nodes;
    nodes.run_for(1s);
    (nodes.cluster.*stop)("n1");
    const Json body = {{"type", "old"}, {"text", std::string(4000, 'x')}};  // 16 fit into a pipe
    for (int i = 0; i < 30; ++i) nodes.network.send({"n0", "n1", body});
    nodes.run_for(1s);
    (nodes.cluster.*start)("n1");
    nodes.run_for(1s);
    return std::ranges::count(nodes.log, "n1 gets old");
  };
  CHECK(received(&Cluster::kill, &Cluster::restart) == 10);
  CHECK(received(&Cluster::pause, &Cluster::resume) == 16 + 11);
  CHECK(received(&Cluster::crash_stop, &Cluster::restart) == 0);
}

TEST_CASE("a request from the backlog has a lower id than init, and a reply may silence the node") {
  TwoNodes nodes;
  nodes.run_for(1s);
  std::map<std::string, std::int64_t> ids;  // by type
  nodes.network.observe(
      [&](const NetworkEvent& event) { ids[event.message.type()] = event.message.id.value(); });
  nodes.cluster.kill("n1");
  nodes.network.send({"c1", "n1", {{"type", "read"}}});
  nodes.run_for(5s);
  nodes.network.remove("c1");
  nodes.run_for(1s);
  nodes.cluster.restart("n1");
  nodes.run_for(1s);
  CHECK(nodes.log.back() == "n1 gets read");
  CHECK(ids.at("read") < ids.at("init"));
  nodes.n1->send({"n1", "c1", {{"type", "read_ok"}}});
  CHECK(contains(nodes.cluster.violations().silenced.at(0).reason, "lower than that of `init`"));
}

TEST_CASE("a message from or to an unknown name is a failure") {
  TwoNodes nodes;
  nodes.run_for(1s);
  const Json hello = {{"type", "hello"}};
  CHECK_THROWS_WITH(nodes.n1->send({"n1", "n7", hello}),
                    ContainsSubstring("sent a message with an unknown `dest`: 'n7'") &&
                        ContainsSubstring(R"("type":"hello")"));
  CHECK_THROWS_AS(nodes.n1->send({"n7", "n1", hello}), NodeFailure);
}

TEST_CASE("a node may send messages in the name of others") {
  TwoNodes nodes;
  nodes.run_for(1s);
  nodes.n1->send({"c1", "n0", {{"type", "forwarded"}}});
  nodes.n1->send({"n0", "c1", {{"type", "reply"}}});
  nodes.run_for(1s);
  CHECK(nodes.log.back() == "n0 gets forwarded");
  CHECK(nodes.client_received == 1);
}

TEST_CASE("after a reply to a client that has left, a node is ignored until its restart") {
  TwoNodes nodes;
  nodes.run_for(1s);
  nodes.network.remove("c1");
  nodes.run_for(2s);
  nodes.n1->send({"n1", "c1", {{"type", "echo_ok"}}});
  nodes.n1->send({"n1", "n0", {{"type", "ignored"}}});
  nodes.run_for(1s);
  CHECK(nodes.log.back() == "n1 gets init");
  REQUIRE(nodes.cluster.violations().silenced.size() == 1);
  CHECK(nodes.cluster.violations().silenced[0].node == "n1");
  CHECK(contains(nodes.cluster.violations().silenced[0].reason,
                 "replied to c1 2000.0 ms after that client had left"));

  nodes.cluster.kill("n1");
  nodes.cluster.restart("n1");
  nodes.run_for(1s);
  nodes.n1->send({"n1", "n0", {{"type", "hello"}}});
  nodes.run_for(1s);
  CHECK(nodes.log.back() == "n0 gets hello");
}

TEST_CASE("after a second reply to init or an empty line, a node is ignored") {
  for (const auto& [mistake, text] :
       {std::pair(Message{"n1", "c0", init_ok}, "replied to `init` a second time"),
        std::pair(Message(), "printed an empty line")}) {
    TwoNodes nodes;
    nodes.run_for(1s);
    nodes.n1->send(mistake);
    nodes.n1->send({"n1", "n0", {{"type", "ignored"}}});
    nodes.run_for(1s);
    CHECK(nodes.log.back() == "n1 gets init");
    CHECK(contains(nodes.cluster.violations().silenced.at(0).reason, text));
  }
}

TEST_CASE("a second reply to init right after the first is accepted, with a note") {
  TwoNodes nodes(/*n1_replies=*/false);
  nodes.run_for(1s);
  for (int i = 0; i < 2; ++i) nodes.n1->send({"n1", "c0", init_ok});
  nodes.run_for(1s);
  CHECK(nodes.is_ready);
  CHECK(nodes.cluster.violations().silenced.empty());
  CHECK(contains(nodes.cluster.notes().at("init-ok-twice"), "n1 replied to `init` twice"));
}

TEST_CASE("a node that restarts twice at once receives one init") {
  TwoNodes nodes;
  nodes.run_for(1s);
  for (int i = 0; i < 2; ++i) {
    nodes.cluster.kill("n1");
    nodes.cluster.restart("n1");
  }
  nodes.run_for(1s);
  CHECK(std::count(nodes.log.begin(), nodes.log.end(), "n1 gets init") == 2);
  CHECK(nodes.cluster.violations().silenced.empty());
}

TEST_CASE("a reply that is late because of the network does not silence the node") {
  Network::Options options;
  options.latency.mean = 3s;
  TwoNodes nodes(true, options);
  nodes.run_for(1s);
  nodes.n1->send({"n0", "n1", {{"type", "hello"}}});
  nodes.network.send({"c1", "n1", {{"type", "echo"}, {"msg_id", 1}}});
  nodes.run_for(5s);
  CHECK(nodes.log.back() == "n1 gets echo");  // after three seconds, behind the other message
  nodes.network.remove("c1");
  nodes.run_for(2900ms);
  nodes.n1->send({"n1", "c1", {{"type", "echo_ok"}}});
  CHECK(nodes.cluster.violations().silenced.empty());
  nodes.run_for(200ms);
  nodes.n1->send({"n1", "c1", {{"type", "echo_ok"}}});
  CHECK(nodes.cluster.violations().silenced.size() == 1);
}

TEST_CASE("a node's last words omit only the routine logging of the Go library") {
  NodeLog node_log("n0", {});
  node_log.write("2024/01/31 12:00:00 Received {c0 n0}\nReceived {}, expected init\n");
  CHECK(node_log.last_lines() == std::deque<std::string>{"Received {}, expected init"});
}

namespace {

/// A node that has written this to its log.
struct LoggingHost : FakeHost {
  explicit LoggingHost(const std::string& log) : FakeHost("n0", true, nullptr, events) {
    log_.write(log);
  }

  NodeFailure crash() try {
    fail("exited", "", FailureKind::death);
  } catch (const NodeFailure& failure) {
    return failure;
  }

  static inline Strings events;
};

}  // namespace

TEST_CASE("the first line of a crash quotes the error, in any language") {
  const std::string before = "Picked up JAVA_TOOL_OPTIONS: -Xss1m\ngot a request\n";
  for (const auto& [log, error] : std::vector<std::pair<std::string, std::string>>{
           {"Traceback (most recent call last):\n  File \"a.py\", line 9\n    raise "
            "ValueError(x)\nKeyError: 'x'\n",
            "KeyError: 'x'"},
           {"panic: runtime error: index out of range\n\ngoroutine 1 "
            "[running]:\nmain.handleError()\n\t/a.go:9\n",
            "panic: runtime error: index out of range"},
           {"Exception in thread \"main\" java.lang.NullPointerException\n\tat A.main(A.java:9)\n",
            "java.lang.NullPointerException"},
           {"thread 'main' panicked at src/a.rs:9:5:\nno such peer\nnote: run with a backtrace\n",
            "src/a.rs:9:5: no such peer"},
           {"/a.js:9\n  x.y\n  ^\n\nTypeError: x is null\n    at f (/a.js:9:3)\n\nNode.js v18\n",
            "TypeError: x is null"},
           {"a.rb:9:in `f': no such peer (RuntimeError)\n\tfrom a.rb:12\n",
            "no such peer (RuntimeError)"},
           {"terminate called after throwing an instance of 'std::out_of_range'\n  what():  "
            "map::at\n",
            "what():  map::at"},
           {"broken invariant: there is a leader\n", "broken invariant: there is a leader"},
           {"giving up\n", "giving up"}}) {
    const std::string first_line = split(LoggingHost(before + log).crash().what(), '\n').at(0);
    CAPTURE(first_line);
    CHECK(first_line.ends_with(error));
  }
  CHECK_FALSE(contains(LoggingHost(before).crash().what(), "JAVA_TOOL_OPTIONS"));
}

TEST_CASE("a long report does not push out its error, whatever the node logged before") {
  std::string chatter, stack;
  for (int i = 0; i < 50; ++i) {
    chatter += "step\n";
    stack += "    #1 in main\n";
  }
  for (const std::string error : {"==7==ERROR: AddressSanitizer: heap-use-after-free",
                                  "fatal error: concurrent map writes"}) {
    const std::string log = chatter + error + '\n' + stack + "SUMMARY: AddressSanitizer: ...\n";
    const Strings lines = split(LoggingHost(log + stack).crash().what(), '\n');
    CHECK(lines.at(0).ends_with(error));
    CHECK(contains(lines, "    " + error));
  }
}

TEST_CASE("crashes are the same if they differ only in their values") {
  const auto cause = [](const std::string& error, int line) {
    return LoggingHost(fmt::format("panic: {}\nmain.f()\n\t/a.go:{} +0x1d\n", error, line))
        .crash()
        .fingerprint;
  };
  CHECK(cause("index 3 out of range", 9) == cause("index 12 out of range", 9));
  CHECK(cause("index 3 out of range", 9) != cause("index 3 out of range", 10));
  CHECK(cause("index 3 out of range", 9) != cause("nil map", 9));
}

TEST_CASE("a log's first report of a race detector or a sanitizer is kept, with its place") {
  const auto report = [](const std::string& log) {
    return LoggingHost(log).log().sanitizer_report();
  };
  const std::string rule = "==================\n";
  CHECK(report(rule + "WARNING: DATA RACE\nWrite at 0x00c00001c030 by goroutine 7:\n"
                      "  runtime.mapassign()\n  /go/runtime/map.go:93\n  /a.go:9\n  "
                      "/a.go:7\n") == "WARNING: DATA RACE at a.go:9");
  CHECK(contains(report(rule + "WARNING: ThreadSanitizer: data race (pid=7)\n"), "data race"));
  CHECK(report("a.cpp:9:5: runtime error: overflow\n") == "a.cpp:9:5: runtime error: overflow");
  CHECK(contains(report("==7==ERROR: AddressSanitizer: heap-use-after-free\n"), "after-free"));
  for (const std::string text :
       {"recovered from panic: runtime error: nil map", "config: runtime error: none",
        "main.go:12: runtime error: none",
        "==================\nWARNING: DATA RACE\nis what to look for",
        "ERROR: InputSanitizer: dropped a tag", "test: a.cpp:9:5: runtime error: quoted"})
    CHECK(report(text + '\n') == "");
}

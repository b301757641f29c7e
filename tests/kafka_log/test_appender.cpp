// What a SharedLog costs, and how soon it answers, under difficult conditions. Each scenario fails
// without one of the rules that SHARED_LOG.md lists.

#include "glomers/testing.hpp"
#include "kafka_log/kafka_log.hpp"
#include "tests/catch.hpp"

using namespace glomers;

namespace {

Json send_bytes(std::size_t size) {
  return {{"type", "send"}, {"key", "k"}, {"msg", std::string(size, 'x')}};
}

struct Load {
  int sends = 100;
  Time interval = 20ms;  ///< on average
  std::size_t bytes = 1;
  std::size_t first_node = 0;  ///< those before it get no sends
};

struct Figures {
  int succeeded = 0;
  double messages_per_send = 0;
  double mean_latency_ms = 0;
};

/// kafka_log, on links whose latency varies by 5 %.
class LoadedCluster : public TestCluster {
 public:
  LoadedCluster(std::size_t nodes, Time latency, std::uint64_t seed = 1)
      : TestCluster(nodes, install<KafkaLog>(), seed), choices_(seed) {
    set_latency([=, this](const Message&) { return choices_.between(latency, latency * 21 / 20); });
  }

  /// Makes each link a queue of this speed, and counts the bytes that enter it.
  void limit_bandwidth(std::int64_t mbit_per_s) {
    set_latency([=, this](const Message& message) -> Time {
      const std::int64_t bytes = std::ssize(to_line(message));
      bytes_to[message.dest] += bytes;
      Time& free_at = free_at_[{message.src, message.dest}];
      free_at = std::max(free_at, now()) + bytes * 8000ns / mbit_per_s;
      return free_at - now() + 1ms;
    });
  }

  void split_in_half() {
    for (std::size_t a = 0; a < ids().size() / 2; ++a)
      for (std::size_t b = ids().size() / 2; b < ids().size(); ++b) cut(ids()[a], ids()[b]);
  }

  /// Sends to random nodes, and waits for the replies.
  Figures run(const Load& load) {
    Figures figures;
    const auto messages = message_count();
    std::map<std::int64_t, Time> sent_at;
    for (int i = 0; i < load.sends || !sent_at.empty(); ++i) {
      const std::size_t node = load.first_node + choices_.below(ids().size() - load.first_node);
      if (i < load.sends) sent_at[ask(ids()[node], send_bytes(load.bytes))] = now();
      run_for(choices_.between(0s, 2 * load.interval));
      std::erase_if(sent_at, [&](const auto& it) {
        if (!reply_to(it.first).contains("offset")) return now() > it.second + default_reply_limit;
        ++figures.succeeded;
        figures.mean_latency_ms += to_ms(now() - it.second);
        return true;
      });
    }
    figures.mean_latency_ms /= figures.succeeded;
    figures.messages_per_send = static_cast<double>(message_count() - messages) / load.sends;
    return figures;
  }

  /// Returns how long the node then takes to acknowledge a send.
  double restart_ms(const std::string& id) {
    restart(id);
    const Time start = now();
    REQUIRE(request(id, send_bytes(1)).contains("offset"));
    return to_ms(now() - start);
  }

  std::map<std::string, std::int64_t> bytes_to;

 private:
  Random choices_;
  std::map<std::pair<std::string, std::string>, Time> free_at_;  ///< by link
};

}  // namespace

TEST_CASE("a starting cluster settles on one leader without a race, and then logs no changes") {
  LoadedCluster c(25, 100ms);
  // 1,209 if nodes do not wait for their probes.
  CHECK(c.run({.sends = 150}).mean_latency_ms < 750);
  CHECK_THAT(c.log(), ContainsSubstring("n24: the leader is now n0"));
  const std::size_t logged = c.log().size();
  c.run({});
  CHECK_THAT(c.log().substr(logged), !ContainsSubstring("leader"));
}

TEST_CASE("no send fails when the latency rises from 1 to 200 ms") {
  LoadedCluster c(GENERATE(5, 25), 1ms);
  c.run({});
  c.set_latency(200ms);
  CHECK(c.run({.sends = 600, .interval = 50ms}).succeeded == 600);
}

TEST_CASE("lost messages do not lengthen the timeouts") {
  LoadedCluster c(3, 5ms);
  c.disturb_links(5ms, 0.2);
  // 429 if the time spent on retries counts as a round trip.
  CHECK(c.run({.sends = 1500, .interval = 100ms}).succeeded > 0.93 * 1500);
}

TEST_CASE("followers leave a leader that is far from lin-kv, and do not keep returning") {
  LoadedCluster c(25, 1ms);
  c.set_latency([](const Message& m) { return m.src == "n0" && m.dest == "lin-kv" ? 400ms : 1ms; });
  // 36 if they do not avoid it.
  CHECK(c.run({.sends = 600, .interval = 50ms}).messages_per_send < 15);
}

TEST_CASE("followers notice that the network has become faster, and replace a leader sooner") {
  LoadedCluster c(5, 200ms);
  c.run({});
  c.set_latency(1ms);
  c.run({.sends = 200});
  c.kill("n0");
  // 2,831 if a fast forward does not prompt a ping.
  CHECK(c.run({.sends = 50, .first_node = 1}).mean_latency_ms < 200);
}

TEST_CASE("no send fails when the leader of a large cluster dies") {
  LoadedCluster c(25, 100ms);
  c.run({});
  c.kill("n0");
  const Figures figures = c.run({.sends = 200, .first_node = 1});
  CHECK(figures.succeeded == 200);
  CHECK(figures.messages_per_send < 3.5);  // 4.8 without probing the first four nodes
  CHECK_THAT(c.log(), ContainsSubstring("n24: suspects its leader: no reply from n0"));
}

TEST_CASE("each half of a large, slow cluster finds a leader, and the two take turns") {
  int succeeded = 0;
  double messages = 0;
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    LoadedCluster c(25, 100ms, seed);
    c.run({.sends = 50, .interval = 50ms});
    c.split_in_half();
    const Figures figures = c.run({.sends = 300});
    succeeded += figures.succeeded;
    messages += figures.messages_per_send / 5;
  }
  // 1,289 if a winner does not pause, 807 if a loser does not probe.
  CHECK(succeeded > 0.89 * 1500);
  CHECK(messages < 5);  // 6.3 without probing the previous leader
}

TEST_CASE("after a partition, followers go to the writer instead of through their old leader") {
  LoadedCluster c(3, 10ms);
  c.cut("n0", "n2");
  const double relayed_ms = c.run({.first_node = 2}).mean_latency_ms;
  c.heal();
  c.run({.first_node = 2});
  // 0.95 times as long without probing the last writer.
  CHECK(c.run({.first_node = 2}).mean_latency_ms < 0.8 * relayed_ms);
}

TEST_CASE("an isolated node that is far from lin-kv is served by writers that are not busy") {
  LoadedCluster c(8, 1ms);
  for (const std::string& id : c.ids()) c.isolate(id);
  c.set_latency([](const Message& m) { return m.src == "n7" || m.dest == "n7" ? 100ms : 1ms; });
  std::vector<std::int64_t> sends;
  for (int i = 0; i < 100; ++i)
    for (const std::string& id : c.ids()) {
      sends.push_back(c.ask(id, send_bytes(1)));
      if (id != "n7") c.run_for(170ms);
    }
  c.run_for(4s);
  for (const std::int64_t id : sends) REQUIRE(c.reply_to(id).contains("offset"));
}

TEST_CASE("followers get large values from their leader, not page by page from lin-kv") {
  LoadedCluster c(25, 10ms);
  // 19 if the leader keeps no pages.
  CHECK(c.run({.sends = 300, .interval = 10ms, .bytes = 1000}).messages_per_send < 6);
}

TEST_CASE("a restart takes a few round trips, even if an hour's pages follow the snapshot") {
  LoadedCluster c(2, 100ms);
  c.set_latency([](const Message& m) -> Time {
    const bool saves_snapshot = m.type() == "write" && m.body["key"] == "shared-log/snapshot";
    return saves_snapshot ? never / 2 : 100ms;
  });
  for (int i = 0; i < 7200; ++i) {
    c.ask("n0", send_bytes(700));
    c.run_for(500ms);
  }
  CHECK(c.restart_ms("n1") < 2000);  // times out if each step reads only 32 pages
}

TEST_CASE("over a link of 100 Mbit/s, a restarted node receives the state once") {
  LoadedCluster c(2, 1ms);
  for (int i = 0; i < 100; ++i) c.request("n0", send_bytes(100'000));
  c.limit_bandwidth(100);
  CHECK(c.restart_ms("n1") < 1000);      // times out if retries do not wait for a ping
  CHECK(c.bytes_to["n1"] < 11'000'000);  // the state has 10 MB
  for (const char* line : {"n0: saves a snapshot", "n1: catches up", "n1: loaded the snapshot"})
    CHECK_THAT(c.log(), ContainsSubstring(line));
}

TEST_CASE("large messages on a slow link cause no retries") {
  const int mbit_per_s = GENERATE(1, 10);
  const int bytes = 40'000 * mbit_per_s;
  LoadedCluster c(1, 1ms);
  c.run({});
  c.limit_bandwidth(mbit_per_s);
  for (int i = 0; i < 3; ++i) CHECK(c.request("n0", send_bytes(bytes)).contains("offset"));
  CHECK(c.request("n0", send_bytes(1)).contains("offset"));
  CHECK(c.bytes_to["lin-kv"] / bytes < 24);  // about 50 if retries do not wait for a ping
}

TEST_CASE("a follower forwards a message of nearly 1 MiB once, over a link of 10 Mbit/s") {
  LoadedCluster c(2, 1ms);
  c.run({});
  c.limit_bandwidth(10);
  CHECK(c.request("n1", send_bytes(1'000'000)).contains("offset"));
  CHECK_THAT(c.log(), !ContainsSubstring("suspects its leader"));
}

TEST_CASE("a follower's command takes two to three round trips") {
  TestCluster c(2, install<KafkaLog>());
  c.set_latency(50ms);
  c.request("n1", send_bytes(1));
  for (const bool is_leader_busy : {false, true}) {
    c.run_for(1s);
    const std::int64_t id = c.ask("n1", send_bytes(1));
    c.run_for(45ms);
    if (is_leader_busy) c.ask("n0", send_bytes(1));
    c.run_for((is_leader_busy ? 300ms : 200ms) - 45ms);
    CHECK(c.reply_to(id).contains("offset"));
  }
}

TEST_CASE("contention is slow only among many writers") {
  const Load load = {.sends = 600, .interval = 50ms};
  LoadedCluster halves(5, 100ms), isolated(5, 100ms);
  halves.split_in_half();
  CHECK(halves.run(load).succeeded == 600);  // 576 without the mailbox
  for (const std::string& id : isolated.ids()) isolated.isolate(id);
  CHECK(isolated.run(load).succeeded > 450);  // about 530, as SHARED_LOG.md says
}

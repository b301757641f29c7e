// Tests which facts eddy shows, on small runs that are written by hand.

#include <numeric>
#include <string>
#include <vector>

#include "tests/eddy/history.hpp"
#include "tests/eddy/options.hpp"
#include "tests/eddy/report.hpp"
#include "tests/eddy/run.hpp"
#include "tests/eddy/text.hpp"
#include "tests/eddy/time.hpp"
#include "tests/eddy/verdict.hpp"
#include "tests/eddy/wire.hpp"
#include "tests/eddy/workloads/catalogue.hpp"
#include "tests/testing/catch.hpp"

using namespace eddy;

namespace {

/// Builds a run in which each event comes a second after the last. Values are JSON text.
struct Story {
  Story() {
    run.options.workload = "echo";
    run.history.reserve(10);  // so that references stay valid
    run.messages.reserve(10);
  }

  Op& op(const char* node, const char* f, const char* argument, const char* result = "null") {
    return run.history.emplace_back(Op{.f = f,
                                       .argument = from_text(argument),
                                       .id = run.history.size(),
                                       .node = node,
                                       .invoked_at = now += 1s,
                                       .arrived_at = now,
                                       .completed_at = now + 1ms,
                                       .outcome = Outcome::ok,
                                       .result = from_text(result)});
  }

  MessageRecord& send(const char* src, const char* dest, const char* type, const char* fields,
                      bool is_lost = false) {
    now += 1s;
    return run.messages.emplace_back(MessageRecord{
        run.messages.size(), src, dest, type, fields, now, is_lost ? never : now + 1ms,
        is_lost ? DeliveryStatus::dropped : DeliveryStatus::delivered});
  }

  /// Returns the reply of seq-kv.
  MessageRecord& call(const char* node, const std::string& type, const char* fields,
                      const char* reply = "{}") {
    send(node, "seq-kv", type.c_str(), fields);
    MessageRecord& sent = send("seq-kv", node, (type + "_ok").c_str(), reply);
    sent.request = run.messages.size() - 2;
    return sent;
  }

  std::string checked_as(const std::string& workload) {
    run.options.workload = workload;
    run.verdict = {};
    make_workload(run.options)->check(run.history, run.verdict);
    return explain(run);
  }

  /// Lets the first operation time out.
  std::string timed_out() {
    Op& first = run.history[0];
    first.outcome = Outcome::info;
    first.has_timed_out = true;
    first.completed_at = now;
    run.verdict.errors = {make_finding(FindingKind::no_success, "Failed", {&first})};
    return explain(run);
  }

  Run run;
  Time now{0};
};

auto says(const std::string& words) {
  return ContainsSubstring(words);
}

}  // namespace

TEST_CASE_METHOD(Story, "eddy says that no message had a value only if no field contains it") {
  op("n0", "broadcast", "7");
  MessageRecord& gossip = send("n0", "n1", "gossip", R"({"from":"n7","values":[17]})");
  Op& read = op("n1", "read", "null", "[]");
  CHECK_THAT(checked_as("broadcast"),
             says("No message to n1 from another server ever contained the number 7."));
  gossip.msg_id = "7";
  CHECK_THAT(checked_as("broadcast"), says("the number 7, except as a message id"));
  SECTION("a counter suppresses the sentence") {
    gossip.src = GENERATE("n0", "n2");
    gossip.fields = R"({"seq":7})";
  }
  SECTION("so does a value that came in some encoding") {
    read.result = Json::array({8});
  }
  SECTION("and a message under a client's id, which eddy does not record") {
    run.spoofed_message = "n0 sent n1 a message whose src is c1";
  }
  CHECK_THAT(checked_as("broadcast"), !says("contained") && !says("arrived"));
}

TEST_CASE_METHOD(Story, "a lost message is shown with its retry, but is not part of the finding") {
  op("n0", "broadcast", "7");
  send("n0", "n1", "gossip", R"({"v":7})", /*is_lost=*/true);
  send("n0", "n1", "gossip", R"({"v":32767})");
  op("n1", "read", "null", "[]");
  CHECK_THAT(checked_as("broadcast"), says("the read #1 on n1.\n") &&
                                          says(R"({"v":7}, LOST by the network)") &&
                                          says(R"({"v":32767})"));
}

TEST_CASE_METHOD(Story, "if a node forgets a value, the trace shows the last read that had it") {
  op("n0", "broadcast", "7");
  send("n0", "n1", "gossip", R"({"v":7})", /*is_lost=*/true);
  op("n1", "read", "null", "[7]");
  op("n1", "read", "null", "[]");
  CHECK_THAT(checked_as("broadcast"), says("#1 on n1: ok [7]") && !says("LOST"));
}

TEST_CASE_METHOD(Story, "a stale reply is labelled, but is not part of the finding") {
  call("n2", "read", R"({"key":"sum"})").type = "error";
  op("n0", "add", "5");
  call("n0", "write", R"({"key":"sum","value":5})");
  call("n1", "cas", R"({"from":0,"key":"sum","to":0})").reply_source = ReplySource::stale_state;
  call("n1", "read", R"({"key":"sum"})", R"({"value":0})").reply_source = ReplySource::stale_state;
  op("n1", "read", "null", GENERATE("0", "6")).is_final = true;
  CHECK_THAT(checked_as("g-counter"), says("the adds sum to 5.\n") &&
                                          says(R"({"value":0}, STALE)") && says("seq-kv write") &&
                                          !says("lowered") && !says("error"));
}

TEST_CASE_METHOD(Story, "a timeout shows the node's next few messages, and says so") {
  send("n0", "n1", "earlier", "{}");
  op("n0", "assign", R"(["9"])");
  send("n1", "n2", "foreign", "{}");
  for (const char* type : {"first", "second", "third", "fourth", "fifth"})
    send("n0", "n1", type, "{}", /*is_lost=*/true);
  CHECK_THAT(timed_out(), says("Failed.\n") && says("list_committed_offsets") &&
                              says("fourth, LOST") &&
                              says("n0's next few messages, which may be unrelated"));
  CHECK_THAT(timed_out(), !says("earlier") && !says("foreign") && !says("fifth"));
}

TEST_CASE_METHOD(Story, "a timeout shows other pending requests, and the reply to each retry") {
  op("n0", "read", "null");
  op("n0", "add", "3").completed_at = 9s;
  for (int i = 0; i < 2; ++i) send("n0", "seq-kv", "read", "{}").msg_id = "7";
  send("seq-kv", "n0", "first", "{}").request = 0;
  send("seq-kv", "n0", "second", "{}").request = 1;
  run.messages[2].in_reply_to = run.messages[3].in_reply_to = "7";
  CHECK_THAT(timed_out(), says("add 3") && says("first") && says("second"));
}

TEST_CASE_METHOD(Story, "a finding about Kafka's messages shows their sends, and the commit") {
  op("n0", "send", R"(["9", 1])", "0");
  op("n0", "send", R"(["9", 2])").outcome = Outcome::info;
  Op& poll = op("n0", "poll", R"({"8": 0, "9": 0})", R"({"9": [[0, 2]]})");
  poll.commit = Commit{now, poll.result, {{"9", 0}}};
  CHECK_THAT(checked_as("kafka"), says(R"(send ["9",2])") &&
                                      says(R"(poll {"9":0} and 1 other key)") &&
                                      says(R"(commit_offsets {"9":0})"));
}

TEST_CASE_METHOD(Story, "an error is shown with one retry, unless the request had timed out") {
  op("n0", "send", R"(["9", 1])", "0");
  MessageRecord& error = call("n0", "cas", R"({"key":9,"to":"first"})");
  error.type = "error";
  error.in_reply_to = run.messages[0].msg_id = "1";
  run.history[0].completed_at = now;
  send("n0", "seq-kv", "read", R"({"key":8})", /*is_lost=*/true);
  call("n0", "cas", R"({"key":9,"to":"second"})").type = "error";
  run.messages[3].msg_id = "2";
  send("n0", "seq-kv", "cas", R"({"key":9,"to":"third"})").msg_id = "3";
  op("n1", "send", R"(["9", 2])", "0");
  CHECK_THAT(checked_as("kafka"),
             says("second") && !says("third") && !says(R"("key":8)") &&
                 says("trace.txt has 6 messages between servers, 1 of them lost"));
  now = error.arrived_at;
  CHECK_THAT(timed_out(), says("first") && !says("second"));
}

TEST_CASE_METHOD(Story, "after a lost acknowledgement, the trace shows the resent request") {
  op("n0", "add", "2");
  send("n0", "n1", "inc", R"({"by":2})").msg_id = "1";
  send("n1", "n0", "inc_ok", "{}", /*is_lost=*/true).in_reply_to = "1";
  send("n0", "n1", "resent", R"({"by":2})");
  send("n0", "n1", "later", R"({"by":0})");
  op("n1", "read", "null", "4").is_final = true;
  CHECK_THAT(checked_as("g-counter"), says("n0 -> n1 resent"));
}

TEST_CASE_METHOD(Story, "the trace of a hang has its first failure, but no unrelated faults") {
  Op& first = op("n0", "add", "1");
  send("n0", "n1", "forward", "{}");
  first.completed_at = now;
  Op& last = op("n0", "read", "null");
  first.outcome = last.outcome = Outcome::info;
  run.faults = {{FaultKind::partition, "partition n2 | n0 n1", 0s}};
  run.verdict.errors = {make_finding(FindingKind::no_success, "Failed", {&last})};
  CHECK_THAT(explain(run), says("n0 -> n1 forward") && !says(" s  partition"));
}

TEST_CASE_METHOD(Story,
                 "a hang names its node and the other operations, even without any success") {
  op("n0", "add", "1");
  op("n0", "add", "2");
  now += 10s;
  op("n0", "add", "3");
  for (Op& hung : run.history) {
    hung.outcome = Outcome::info;
    hung.has_timed_out = true;
    hung.completed_at = hung.invoked_at + 5s;
  }
  run.last_outputs["n0"].note_output({0s, R"({"src":"n0","dest":"c0","body":{}})"});
  const auto report = [this] {
    run.verdict = verdict_of(run);
    return explain(run);
  };
  SECTION("a silent node") {
    CHECK_THAT(report(), says("n0 fell silent") && says("#1 hung") && !says("#2 hung"));
  }
  SECTION("a node that keeps sending") {
    run.last_outputs["n0"].output.time = 1min;
    CHECK_THAT(report(), says("On n0, no add ever succeeded") && says("add 2") && !says("add 3") &&
                             !says("silent"));
  }
  SECTION("a node that has only dropped its last request") {
    run.last_outputs["n0"].output.time = run.history.back().invoked_at + 1s;
    CHECK_THAT(report(), !says("silent"));
  }
  SECTION("a paused node") {
    run.faults = {{FaultKind::pause, "pause n0", 0s, 1min, {}, {"n0"}}};
    CHECK_THAT(report(), !says("silent"));
  }
}

TEST_CASE_METHOD(Story,
                 "a timeout shows what hung with it, even if a request succeeded in between") {
  op("n0", "add", "1");
  op("n0", "add", "2");
  Op& other = op("n0", "add", "3");
  other.outcome = Outcome::info;
  other.has_timed_out = true;
  now += 3s;
  CHECK_THAT(timed_out(), says("add 3") && !says("add 2"));
}

TEST_CASE_METHOD(Story, "a hang also shows where the other nodes got stuck") {
  op("n1", "add", "1");
  op("n2", "add", "2");
  for (const char* node : {"n0", "n1", "n0", "n1"}) {
    Op& hung = op(node, "add", "3");
    hung.outcome = Outcome::info;
    hung.has_timed_out = true;
  }
  run.verdict = verdict_of(run);
  CHECK_THAT(explain(run), says("On n0, no add ever") && says("On n1, no add after #0") &&
                               says("#3 on n1: add 3") && !says("n2"));
}

TEST_CASE_METHOD(Story, "an earlier finding does not hide an anomaly of the transactions") {
  op("n0", "txn", R"([["w", 1, 2]])").outcome = Outcome::fail;
  op("n0", "txn", R"([["r", 1, null]])", R"([["r", 1, 2]])");
  run.options.workload = "txn-rw-register";
  run.verdict.add_error(FindingKind::unavailable, "Failed");
  make_workload(run.options)->check(run.history, run.verdict);
  CHECK_THAT(explain(run), says("G1a"));
}

TEST_CASE_METHOD(Story, "a timeout lists all the faults that overlapped it") {
  op("n0", "poll", "{}");
  now += 5s;
  run.faults = {{FaultKind::pause, "pause n0", 0s, 5s, {}, {"n0"}},
                {FaultKind::partition, "partition n0 | n1", 2s, 3s},
                {FaultKind::partition, "partition n0 | n1", 4s, 5s},
                {FaultKind::kill, "kill n0", 7s}};
  CHECK_THAT(timed_out(), says("Failed.\n    Faults during #0: partition n0 | n1; pause n0.\n"));
}

TEST_CASE_METHOD(Story, "the slowest value's waiting time includes the wait at its origin") {
  Op& broadcast = op("n0", "broadcast", "7");
  send("n0", "n1", "gossip", R"({"v":7})").arrived_at = 4s;
  broadcast.completed_at = now;
  const Op& read = op("n1", "read", "null", "[]");
  run.verdict.add_error(FindingKind::over_limit, "Slow", {&read}, {{{nullptr, 7}, read.id}});
  CHECK_THAT(explain(run), says("2000 ms in the network and 1000 ms waiting in nodes"));
}

TEST_CASE_METHOD(Story, "a client's restart counts neither as a success nor as a failure") {
  op("n0", "send", R"(["9", 1])", "0");
  op("n0", "send", R"(["9", 2])").outcome = Outcome::fail;
  op("n0", "crash", "null").outcome = Outcome::info;
  run.ops_ended_at = now;
  parse_options({"-w", "kafka", "--availability", "0.6"}, run.options);
  run.verdict = verdict_of(run);
  CHECK(run.verdict.metrics.at("ok-fraction") == 0.5);
  CHECK_THAT(explain(run), says("1 of 2 operations did not succeed"));
}

TEST_CASE_METHOD(Story, "an earlier error reply does not hide the trace of a timeout") {
  op("n0", "echo", "1");
  op("n0", "echo", "2").outcome = Outcome::fail;
  now += 5s;
  timed_out();
  run.verdict = verdict_of(run);
  CHECK_THAT(explain(run), says("#0 on n0: echo 1"));
}

TEST_CASE_METHOD(Story, "a runaway shows its last messages") {
  send("n0", "n1", "gossip", "{}");
  run.verdict.add_error(FindingKind::runaway, "Too many");
  CHECK_THAT(explain(run), says("n0 -> n1 gossip"));
}

TEST_CASE("a shortened message keeps its short fields, and the number in question") {
  std::vector<int> list(100);
  std::iota(list.begin(), list.end(), 1000);
  const std::string shortened = abbreviate_json({{"from", list}, {"key", "k"}, {"to", list}}, 100,
                                                {std::pair(nullptr, 1050)});
  CHECK_THAT(shortened,
             says(R"(1099],"key":"k","to":[1000)") && says(",1050,") && says("1005, ..."));
  CHECK(shortened.size() < 200);
}

TEST_CASE_METHOD(Story,
                 "a shortened message keeps the write, even if its numbers occur elsewhere") {
  const std::string padding(100, 'x');
  const Json writes = {9, padding, 3, padding, {{"9", 3}}, padding, 9, padding};
  op("n0", "txn", R"([["w", 9, 3]])", R"([["w", 9, 3]])");
  send("n0", "n1", "replicate", to_text({{"writes", writes}}).c_str());
  op("n0", "txn", R"([["r", 9, null]])", R"([["r", 9, 3]])").is_final = true;
  op("n1", "txn", R"([["r", 9, null]])", R"([["r", 9, null]])").is_final = true;
  CHECK_THAT(checked_as("txn-rw-register"), says(R"({"9":3})") && !says(padding));
}

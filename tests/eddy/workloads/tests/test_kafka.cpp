// What the kafka workload generates, and what its clients remember between operations.

#include <algorithm>
#include <map>
#include <set>

#include "tests/eddy/check/kafka/kafka_history.hpp"
#include "tests/eddy/workloads/tests/test_port.hpp"
#include "tests/eddy/workloads/workload.hpp"

using namespace eddy;
using glomers::ErrorCode;

namespace {

Op kafka_op(const std::string& f, const char* value, std::int64_t process = 0) {
  Op op;
  op.type = OpType::ok;
  op.process = process;
  op.f = f;
  op.value = Json::parse(value);
  return op;
}

Workload make_kafka() {
  return find_workload("kafka").make({.nodes = {"n0"}, .worker_count = 3});
}

std::vector<Invocation> draw_kafka(const Workload& workload) {
  Random random(6);
  std::vector<Invocation> invocations;
  for (int i = 0; i < 10'000; ++i) invocations.push_back(workload.next(0, random));
  return invocations;
}

/// Whether some assigns contain keys that only other operations have mentioned.
bool assigns_unread_keys(const Workload& workload) {
  const std::vector<Invocation> invocations = draw_kafka(workload);
  return std::any_of(invocations.begin(), invocations.end(),
                     [](const Invocation& i) { return i.f == "assign" && i.value.size() > 1; });
}

/// A client and its node.
struct Consumer {
  Completion assign(const Json& keys, bool from_beginning = false) {
    port.reply({{"type", "list_committed_offsets_ok"}, {"offsets", {{"7", 20}}}});
    Invocation invocation = {"assign", keys};
    if (from_beginning) invocation.extra["seek-to-beginning"] = true;
    return run(client, port, invocation);
  }

  Completion poll(const char* messages) {
    port.reply({{"type", "poll_ok"}, {"msgs", Json::parse(messages)}});
    port.reply({{"type", "commit_offsets_ok"}});
    const Completion completion = run(client, port, {"poll"});
    return completion;
  }

  /// The offsets that the next poll asks for.
  Json position() {
    FakePort other;
    other.reply({{"type", "poll_ok"}, {"msgs", Json::object()}});
    run(client, other, {"poll"});
    return other.requests.at(0)["offsets"];
  }

  Client client = make_kafka().client;
  FakePort port;
};

}  // namespace

TEST_CASE("kafka sends and polls equally often, and assigns one time in 64") {
  const auto workload = make_kafka();
  std::map<std::string, int> counts;
  std::map<std::string, int> last;
  for (const Invocation& i : draw_kafka(workload)) {
    ++counts[i.f];
    if (i.f == "send") REQUIRE(i.value[0][2] == ++last[i.value[0][1].get<std::string>()]);
  }
  CHECK(counts.size() == 3);
  CHECK(std::abs(counts["send"] - counts["poll"]) < 300);
  CHECK(std::abs(counts["assign"] - 10'000 / 64) < 40);
}

TEST_CASE("some assigns include the keys that have unread messages") {
  const auto workload = make_kafka();
  CHECK_FALSE(assigns_unread_keys(workload));
  workload.observe(kafka_op("send", R"([["send","99",[2,1]]])"));
  CHECK(assigns_unread_keys(workload));
  workload.observe(kafka_op("poll", R"([["poll",{"99":[[1,7]]}]])"));
  CHECK(assigns_unread_keys(workload));
  workload.observe(kafka_op("poll", R"([["poll",{"99":[[2,1]]}]])"));
  CHECK_FALSE(assigns_unread_keys(workload));
}

TEST_CASE("kafka clients crash every 30 s on average") {
  const auto workload = make_kafka();
  CHECK(workload.client_restart_interval == 10s);  // three workers
}

TEST_CASE("in the final phase each worker reads all keys from the beginning to the end") {
  const auto workload = make_kafka();
  Random random(1);
  workload.observe(kafka_op("send", R"([["send","10",[4,1]]])"));
  workload.observe(kafka_op("poll", R"([["poll",{"9":[[0,1]]}]])"));
  CHECK(workload.final_time_limit == 10s);
  for (const int worker : {0, 1}) {
    CHECK(workload.next_final(worker, random)->invocation.f == "crash");
    const Invocation assign = workload.next_final(worker, random)->invocation;
    CHECK(assign.f == "assign");
    CHECK(assign.value == Json({"9", "10"}));
    CHECK(assign.extra.at("seek-to-beginning") == true);
    CHECK(workload.next_final(worker, random)->pause == 0s);
  }
  const auto poll = workload.next_final(1, random);
  REQUIRE(poll.has_value());
  CHECK(poll->invocation.f == "poll");
  CHECK(poll->pause < 400ms);

  // Process 4 belongs to worker 1.
  workload.observe(kafka_op("poll", R"([["poll",{"9":[[0,1]],"10":[[3,9]]}]])", 4));
  CHECK(workload.next_final(1, random).has_value());
  workload.observe(kafka_op("poll", R"([["poll",{"10":[[4,1]]}]])", 4));
  CHECK(!workload.next_final(1, random));
  CHECK(workload.next_final(0, random).has_value());
}

TEST_CASE("there is no final phase if nothing was sent or polled") {
  Random random(5);
  CHECK(!make_kafka().next_final(0, random));
}

TEST_CASE("a poll continues after the messages of the last one, and commits them") {
  Consumer consumer;
  consumer.assign({"7", "8", "9"});
  CHECK(consumer.position() == Json({{"7", 0}, {"8", 0}, {"9", 0}}));  // whatever is committed
  const Completion completion = consumer.poll(R"({"7":[[0,1],[4,2]],"8":[[2,1]]})");
  CHECK(completion.value == Json::parse(R"([["poll",{"7":[[0,1],[4,2]],"8":[[2,1]]}]])"));
  CHECK(consumer.port.requests.back() ==
        Json({{"type", "commit_offsets"}, {"offsets", {{"7", 4}, {"8", 2}}}}));
  CHECK(consumer.position() == Json({{"7", 5}, {"8", 3}, {"9", 0}}));
}

TEST_CASE("a key keeps its position while it is assigned") {
  Consumer consumer;
  consumer.assign({"7", "8"});
  consumer.poll(R"({"7":[[11,1]],"8":[[2,1]]})");
  consumer.assign({"7", "9"});
  CHECK(consumer.position() == Json({{"7", 12}, {"9", 0}}));
  const std::size_t requests = consumer.port.requests.size();
  consumer.assign({"7", "9"}, /*from_beginning=*/true);
  CHECK(consumer.port.requests.size() == requests);  // needs no request
  CHECK(consumer.position() == Json({{"7", 0}, {"9", 0}}));
}

TEST_CASE("a poll reports keys that it did not request") {
  Consumer consumer;
  consumer.assign({"k"});
  CHECK(consumer.poll(R"({"k":[],"j":[[0,1]]})").extra.at("unrequested") == Json({"j"}));
}

TEST_CASE("a poll ends as its commit does") {
  for (const auto& [code, type] :
       {std::pair(ErrorCode::abort, OpType::fail), std::pair(ErrorCode::timeout, OpType::info)}) {
    Consumer consumer;
    consumer.port.reply({{"type", "poll_ok"}, {"msgs", Json::parse(R"({"7":[[0,1]]})")}});
    consumer.port.fail(code, "nope");
    CHECK(run(consumer.client, consumer.port, {"poll"}).type == type);
  }
}

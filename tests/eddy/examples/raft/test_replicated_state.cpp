#include <set>

#include "glomers/testing.hpp"
#include "tests/catch.hpp"
#include "tests/eddy/examples/raft/replicated_state.hpp"
#include "tests/errors.hpp"

namespace raft {
namespace {

/// A list: `append` adds a value, and returns the list as `read` does.
struct List {
  explicit List(Node& node)
      : state(node, 600ms, [this](const Json& request) -> Json {
          if (request.at("type") == "append") values.push_back(request.at("value"));
          return {{"type", "values"}, {"values", values}};
        }) {
    state.on("append");
    state.on_read("read");
  }

  std::vector<Json> values;
  ReplicatedState state;
};

const Json read = {{"type", "read"}};

Json append(const Json& value) {
  return {{"type", "append"}, {"value", value}};
}

struct Cluster : TestCluster {
  explicit Cluster(std::size_t count, std::uint64_t seed = 1)
      : TestCluster(count, install<List>(), seed) {
    run_for(2s);
  }

  std::vector<Json> values(const std::string& id) { return request(id, read).at("values"); }
};

}  // namespace

TEST_CASE("every node accepts requests, and all see the same state") {
  Cluster c(3);
  std::vector<Json> all;
  for (const std::string& id : c.ids()) {
    all.push_back(id);
    CHECK(c.request(id, append(id)).at("values") == all);
  }
  CHECK(error_code(c.request("n0", {{"type", "append"}})) == ErrorCode::malformed_request);
  for (const std::string& id : c.ids()) CHECK(c.values(id) == all);
}

TEST_CASE("a node that is cut off does not reply with its old state") {
  Cluster c(3);
  for (const std::string& id : c.ids()) {  // one of them is the leader
    c.isolate(id);
    CHECK(error_code(c.request(id, read)) == ErrorCode::timeout);
    c.run_for(2s);
    CHECK(error_code(c.request(id, read)) == ErrorCode::temporarily_unavailable);
    const std::string other = id == "n0" ? "n1" : "n0";
    CHECK(c.request(other, append(id)).at("type") == "values");
    c.heal();
    c.run_for(2s);
    CHECK(c.values(id).back() == id);
  }
}

TEST_CASE("requests are carried out at most once and acknowledged ones survive, come what may") {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    INFO("seed " << seed);
    Cluster c(3 + seed % 3, seed);
    c.disturb_links(5ms, 0.02);
    Random random(seed);
    std::vector<std::int64_t> asked;
    for (int i = 0; i < 100; ++i) {
      asked.push_back(c.ask(c.ids()[random.below(c.ids().size())], append(i)));
      c.run_for(100ms);
      if (i % 20 == 10) c.restart(c.ids()[random.below(c.ids().size())]);
      if (i == 50) c.restart_all();
    }
    c.set_latency(1ms);
    c.run_for(3s);
    const std::vector<Json> all = c.values("n0");
    CHECK(std::set<Json>(all.begin(), all.end()).size() == all.size());
    std::size_t acknowledged = 0;
    for (const std::int64_t id : asked) {
      const Json reply = c.reply_to(id);
      if (reply.is_null() || reply.at("type") != "values") continue;
      ++acknowledged;
      const std::vector<Json> seen = reply.at("values");
      REQUIRE(seen.size() <= all.size());
      CHECK(std::equal(seen.begin(), seen.end(), all.begin()));
    }
    CHECK(acknowledged > 30);
    for (const std::string& id : c.ids()) CHECK(c.values(id) == all);
  }
}

}  // namespace raft

// What the workloads generate in a strict test.

#include <map>
#include <set>

#include "tests/catch.hpp"
#include "tests/eddy/workloads/workload.hpp"

using namespace eddy;

namespace {

/// Draws operations one at a time, and reports each to the workload with this outcome.
struct StrictLoad {
  explicit StrictLoad(const std::string& name, bool strict = true)
      : workload(find_workload(name).make({.nodes = {"n0"}, .worker_count = 2, .strict = strict})) {
  }

  /// A lin-kv read that succeeds returns the last value written.
  Invocation run(OpType outcome) {
    const Invocation invocation = workload.next(0, random);
    Op op;
    op.type = OpType::invoke;
    op.f = invocation.f;
    op.value = invocation.value;
    workload.observe(op);
    op.type = outcome;
    if (outcome == OpType::ok && op.value.is_array()) {
      Json& held = registers[op.value[0]];
      if (op.f == "write") held = op.value[1];
      if (op.f == "cas") held = op.value[1][1];
      if (op.f == "read") op.value[1] = held;
    }
    workload.observe(op);
    return invocation;
  }

  Random random{1};
  Workload workload;
  std::map<Json, Json> registers;
};

}  // namespace

TEST_CASE("strict lin-kv writes unique values, mostly in chains of cas") {
  StrictLoad load("lin-kv");
  std::set<Json> values;
  std::map<std::string, int> counts;
  for (int i = 0; i < 540; ++i) {
    const std::map<Json, Json> before = load.registers;
    const Invocation invocation = load.run(OpType::ok);
    const Json& value = invocation.value;
    if (i % 4 == 3) continue;  // one of Maelstrom's
    ++counts[invocation.f];
    if (invocation.f == "cas") counts["link"] += value[1][0] == before.at(value[0]);
    if (invocation.f != "read") REQUIRE(values.insert(load.registers[value[0]]).second);
  }
  CHECK(counts["read"] > 150);
  CHECK(counts["write"] > 5);
  CHECK(counts["link"] > 4 * counts["write"]);
  CHECK(counts["cas"] > counts["link"]);
}

TEST_CASE("strict lin-kv limits the uncertain writes of a key, and reads all keys at the end") {
  StrictLoad load("lin-kv");
  std::map<Json, int> writes;
  for (int i = 0; i < 100; ++i)
    if (const Invocation each = load.run(OpType::info); each.f == "write" && i % 4 != 3)
      REQUIRE(++writes[each.value[0]] <= 4);
  std::set<std::string> kinds;
  History history;
  for (const auto& [key, count] : writes) history.push_back({.f = "write", .value = {key, 0}});
  const Probe probe = load.workload.read_back(history);
  while (const auto invocation = probe({})) {
    kinds.insert(invocation->f);
    if (invocation->f == "read") writes.erase(invocation->value[0]);
  }
  CHECK(writes.empty());
  CHECK(kinds.size() == 3);  // none has succeeded yet
}

TEST_CASE("strict counters add large deltas until too many adds are uncertain") {
  for (const char* name : {"g-counter", "pn-counter"}) {
    const auto count_large = [&](OpType outcome) {
      StrictLoad load(name);
      int large = 0;
      for (int i = 0; i < 600; ++i)
        if (const Invocation each = load.run(outcome); each.f == "add")
          large += std::abs(each.value.get<int>()) > 5;
      return large;
    };
    CHECK(count_large(OpType::ok) > 50);
    CHECK(count_large(OpType::info) <= 10);
  }
}

TEST_CASE("strict kafka clients are assigned keys often, and transactions read what they write") {
  const auto count = [](const char* name, bool strict, const auto& matches) {
    StrictLoad load(name, strict);
    int matching = 0;
    for (int i = 0; i < 1000; ++i) matching += matches(load.run(OpType::fail));
    return matching;
  };
  const auto assigns = [](const Invocation& each) { return each.f == "assign"; };
  CHECK(count("kafka", true, assigns) > 5 * count("kafka", false, assigns));
  const auto updates = [](const Invocation& each) {
    const Json& txn = each.value;
    return txn.size() > 1 && txn[0][0] == "r" && txn[1][0] == "w" && txn[0][1] == txn[1][1];
  };
  CHECK(count("txn-rw-register", true, updates) > 2 * count("txn-rw-register", false, updates));
}

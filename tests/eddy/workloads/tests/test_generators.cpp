// What the workloads generate.

#include <algorithm>
#include <map>
#include <set>
#include <stdexcept>

#include "tests/catch.hpp"
#include "tests/eddy/workloads/key_pool.hpp"
#include "tests/eddy/workloads/workload.hpp"

using namespace eddy;
using glomers::from_ms;

namespace {

constexpr int draws = 10'000;
/// lin-kv needs two workers per node.
const WorkloadOptions three_nodes = {.nodes = {"n0", "n1", "n2"}, .worker_count = 6};

std::vector<Invocation> draw(const std::string& workload, std::uint64_t seed = 1,
                             const WorkloadOptions& options = three_nodes) {
  Random random(seed);
  const auto generator = find_workload(workload).make(options);
  std::vector<Invocation> invocations;
  for (int i = 0; i < draws; ++i) invocations.push_back(generator.next(0, random));
  return invocations;
}

bool is_about(int count, double share) {
  return count > draws * (share - 0.02) && count < draws * (share + 0.02);
}

/// Returns the share of reads, after checking that the other operations have this name and the
/// values 0, 1, 2, ...
int count_reads_among(const std::string& workload, const std::string& write) {
  int reads = 0;
  int next_value = 0;
  for (const Invocation& i : draw(workload)) {
    if (i.f == "read") {
      ++reads;
    } else {
      REQUIRE(i.f == write);
      REQUIRE(i.value == next_value++);
    }
  }
  return reads;
}

/// How often each delta is added.
std::map<int, int> count_deltas(const std::string& workload) {
  std::map<int, int> deltas;
  for (const Invocation& i : draw(workload))
    if (i.f == "add") ++deltas[i.value.get<int>()];
  return deltas;
}

}  // namespace

TEST_CASE("a seed always draws the same operations") {
  for (const std::string& name : workload_names()) {
    const std::vector<Invocation> first = draw(name, 7);
    const std::vector<Invocation> second = draw(name, 7);
    CHECK(std::equal(
        first.begin(), first.end(), second.begin(), second.end(),
        [](const Invocation& a, const Invocation& b) { return a.f == b.f && a.value == b.value; }));
  }
}

TEST_CASE("an unknown workload is refused") {
  CHECK_THROWS_AS(find_workload("bank").make(three_nodes), UsageError);
}

TEST_CASE("echo sends 128 different payloads") {
  std::set<std::string> payloads;
  for (const Invocation& i : draw("echo")) payloads.insert(i.value.get<std::string>());
  CHECK(payloads.size() == 128);
  CHECK(payloads.count("Please echo 127") == 1);
}

TEST_CASE("broadcast and g-set write the values 0, 1, 2, ... and read as often") {
  CHECK(is_about(count_reads_among("broadcast", "broadcast"), 0.5));
  CHECK(is_about(count_reads_among("g-set", "add"), 0.5));
}

TEST_CASE("g-counter adds 0 to 4, and pn-counter -5 to 4") {
  const std::map<int, int> growing = count_deltas("g-counter");
  CHECK(growing.size() == 5);
  CHECK(growing.begin()->first == 0);
  for (const auto& [delta, count] : growing) CHECK(is_about(count, 1.0 / 15));
  const std::map<int, int> both = count_deltas("pn-counter");
  CHECK(both.size() == 10);
  CHECK(both.begin()->first == -5);
  for (const auto& [delta, count] : both) CHECK(is_about(count, 1.0 / 20));
}

TEST_CASE("broadcast, sets and counters end with one read per worker") {
  for (const std::string name : {"broadcast", "g-counter", "pn-counter", "g-set"}) {
    CAPTURE(name);
    Random random(1);
    const auto workload = find_workload(name).make(three_nodes);
    CHECK(workload.next_final != nullptr);
    for (const int worker : {1, 0}) {
      const auto step = workload.next_final(worker, random);
      REQUIRE(step.has_value());
      CHECK(step->invocation.f == "read");
      CHECK(step->invocation.final == (name != "g-set"));
      CHECK(!workload.next_final(worker, random));
    }
  }
}

TEST_CASE("in lin-kv the first workers of a group read, and the others write") {
  const WorkloadOptions two_groups = {.nodes = {"n0", "n1", "n2"}, .worker_count = 12};
  const auto workload = find_workload("lin-kv").make(two_groups);
  Random random(11);
  int writes = 0;
  for (int i = 0; i < draws; ++i) {
    CHECK(workload.next(2, random).f == "read");
    const Invocation change = workload.next(3, random);
    CHECK((change.f == "write" || change.f == "cas"));
    CHECK(change.value[0] == 0);
    writes += change.f == "write" ? 1 : 0;
    CHECK(workload.next(6, random).value[0] == 1);  // the second group has its own key
  }
  CHECK(is_about(writes, 1.0 / 3));
  CHECK_THROWS_AS(find_workload("lin-kv").make({.nodes = two_groups.nodes, .worker_count = 5}),
                  UsageError);
}

TEST_CASE("lin-kv moves on to a new key after many lost operations") {
  const auto workload = find_workload("lin-kv").make({.nodes = {"n0", "n1"}, .worker_count = 4});
  Random random(1);
  const auto key = [&] { return workload.next(0, random).value[0].get<int>(); };
  Op lost;
  lost.type = OpType::info;
  for (int infos = 0; infos < 17; ++infos) {
    CHECK(key() == 0);
    lost.process = 4 * infos;
    lost.value = Json::array({0, 1});
    workload.observe(lost);
  }
  CHECK(key() == 1);
}

TEST_CASE("transactions have 1 to max-txn-length operations, and write each value once") {
  std::map<std::size_t, int> lengths;
  std::map<std::int64_t, std::int64_t> last;
  for (const Invocation& i : draw("txn-rw-register")) {
    ++lengths[i.value.size()];
    for (const Json& operation : i.value) {
      if (operation[0] == "r") {
        REQUIRE(operation[2].is_null());
      } else {
        REQUIRE(operation[0] == "w");
        REQUIRE(operation[2] == ++last[operation[1].get<std::int64_t>()]);
        REQUIRE(operation[2] <= three_nodes.max_writes_per_key);
      }
    }
  }
  CHECK(lengths.size() == 4);
  for (const auto& [length, count] : lengths) CHECK(is_about(count, 0.25));
}

TEST_CASE("--key-count sets the number of keys in use, 10 by default") {
  for (const char* name : {"txn-rw-register", "kafka"}) {
    const auto keys = [&](int key_count) {
      WorkloadOptions options = three_nodes;
      options.key_count = key_count;
      options.max_writes_per_key = draws;
      std::set<Json> seen;
      for (const Invocation& i : draw(name, 5, options))
        for (const Json& operation : i.value)
          if (operation.size() == 3) seen.insert(operation[1]);
      return seen.size();
    };
    CAPTURE(name);
    CHECK(keys(3) == 3);
    CHECK(keys(0) == 10);
  }
}

TEST_CASE("deltas stay small if crashes may lose acknowledged adds") {
  WorkloadOptions options = three_nodes;
  options.strict = options.crashes_may_lose_writes = true;
  const auto is_small = [](const Invocation& i) { return i.f == "read" || i.value < 5; };
  CHECK(std::ranges::all_of(draw("g-counter", 5, options), is_small));
}

TEST_CASE("each key of a pool is twice as likely as the one before it") {
  Random random(2);
  KeyPool pool(4, draws);
  std::map<std::int64_t, int> accesses;
  for (int i = 0; i < draws; ++i) ++accesses[pool.next(random).key];
  REQUIRE(accesses.size() == 4);
  for (const auto& [key, count] : accesses) CHECK(is_about(count, (1 << key) / 15.0));
}

TEST_CASE("a key is replaced after its last write") {
  Random random(4);
  KeyPool pool(3, 2);
  std::map<std::int64_t, int> writes;
  std::int64_t used_up = 0;
  for (int i = 0; i < draws; ++i) {
    const KeyPool::Access access = pool.next(random);
    REQUIRE(access.key < 3 + used_up);
    if (!access.is_write) continue;
    REQUIRE(access.value == ++writes[access.key]);
    REQUIRE(access.value <= 2);
    if (access.value == 2) ++used_up;
  }
  CHECK(used_up > draws / 8);
}

TEST_CASE("clients are reused where Maelstrom's are") {
  const std::set<std::string> reusing = {"unique-ids", "txn-rw-register", "txn-list-append",
                                         "lin-kv"};
  for (const std::string& name : workload_names())
    CHECK(find_workload(name).make(three_nodes).reusable_clients == (reusing.count(name) != 0));
}

TEST_CASE("lin-kv clients wait for ten latencies, but at least a second") {
  WorkloadOptions options = three_nodes;
  CHECK(find_workload("lin-kv").make(options).reply_timeout == from_ms(1000));
  options.latency = from_ms(300);
  CHECK(find_workload("lin-kv").make(options).reply_timeout == from_ms(3000));
}

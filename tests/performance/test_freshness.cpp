// Tests timing guarantees that none of eddy's metrics expresses. They are stronger than the
// workloads require, so eddy must not demand them of other nodes.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "glomers/time.hpp"
#include "tests/eddy/history.hpp"
#include "tests/eddy/lists.hpp"
#include "tests/eddy/options.hpp"
#include "tests/eddy/run.hpp"
#include "tests/eddy/tests/fixture.hpp"
#include "tests/eddy/text.hpp"
#include "tests/eddy/time.hpp"
#include "tests/eddy/verdict.hpp"
#include "tests/eddy/wire.hpp"
#include "tests/testing/catch.hpp"

using namespace eddy;

namespace {

const std::map<std::string, std::string> durable_binaries = {
    {"broadcast", "tests/examples/durable_broadcast"},
    {"g-counter", "g_counter/g_counter"},
    {"kafka", "kafka_log/kafka_log"},
    {"txn-rw-register", "txn_rw_register/serializable_txn_rw_register"}};

const std::map<std::string, std::string> available_binaries = {
    {"broadcast", "broadcast/broadcast"}, {"txn-rw-register", "txn_rw_register/txn_rw_register"}};

std::string test_of(const std::string& workload, const std::string& options) {
  return text("--lockstep --latency-dist exponential --consistency-models causal -w ", workload,
              ' ', options);
}

/// Returns the length of the shortest path of two-way links, or nothing if there is no such path.
std::optional<int> hops(const std::string& from, const std::string& to, const Run& run,
                        const Links& cut) {
  std::map<std::string, int> reached = {{from, 0}};
  Strings queue = {from};
  for (std::size_t i = 0; i < queue.size(); ++i) {
    const std::string here = queue[i];
    for (const std::string& next : run.options.node_ids())
      if (!cut.contains({here, next}) && !cut.contains({next, here}) &&
          reached.emplace(next, reached.at(here) + 1).second)
        queue.push_back(next);
  }
  return reached.contains(to) ? std::optional(reached.at(to)) : std::nullopt;
}

/// Whether the network has had time to deliver the write. That takes 2 s without a partition. In a
/// partition, it takes 1 s, plus for each link the time to replace a hub, or the time for a spoke
/// to probe all its peers if that is longer. We add 20 mean latencies, and restart the clock
/// whenever a link changes.
bool must_see(const Op& read, const Op& write, const Run& run) {
  Time since = write.completed_at;
  Links cut;
  for (const Fault& partition : run.faults) {
    for (const Time change : {partition.began_at, partition.ended_at})
      if (change <= read.invoked_at) since = std::max(since, change);
    if (partition.overlaps(read.invoked_at, read.invoked_at)) cut = partition.cut_links;
  }
  const std::optional<int> distance = hops(write.node, read.node, run, cut);
  if (!distance) return false;
  const Time per_link = std::max<Time>(4s, (std::ssize(run.options.node_ids()) - 1) * 1s);
  const Time time_bound = cut.empty() ? 2s : 1s + *distance * per_link;
  return since + time_bound + glomers::from_ms(20 * run.options.latency_ms) <= read.invoked_at;
}

/// Whether the read is missing the broadcast value, or returns null for a key that the transaction
/// wrote.
bool misses(const Op& read, const Op& write) {
  const auto returns = [&](const Json& item) {
    return std::find(read.result.begin(), read.result.end(), item) != read.result.end();
  };
  if (write.f == "broadcast") return read.f == "read" && !returns(write.argument);
  return std::any_of(write.argument.begin(), write.argument.end(), [&](const Json& micro_op) {
    return micro_op[0] == "w" && returns({"r", micro_op[1], nullptr});
  });
}

}  // namespace

TEST_CASE_METHOD(Fixture, "during partitions, writes become visible in time where links remain") {
  const auto [workload, binary] = GENERATE(from_range(available_binaries));
  const int node_count = GENERATE(3, 5, 7);
  const int seed = GENERATE(range(1, 31));
  const Run test =
      run(binary, test_of(workload, text("--strict --nemesis partition --rate 20 --time-limit 20 "
                                         "--latency 50 --node-count ",
                                         node_count, " --seed ", seed)));
  INFO(to_command_line(test.options));
  REQUIRE(outcome(test) == "valid");
  for (const Op& write : test.history)
    for (const Op& read : test.history)
      if (write.ok() && read.ok() && write.precedes(read) && misses(read, write) &&
          must_see(read, write, test))
        FAIL(read.name() << " misses " << write.name());
}

// With three nodes, some partitions cut links in only one direction.
TEST_CASE_METHOD(Fixture, "operations succeed again soon after any fault") {
  constexpr Time time_bound = 3200ms;
  const auto [workload, binary] = GENERATE(from_range(durable_binaries));
  const std::string fault = GENERATE("service-errors", "loss", "partition", "pause", "kill");
  const Run test = run(binary, test_of(workload,
                                       "--node-count 3 --concurrency 60n --rate 30 --latency 50 "
                                       "--time-limit 40 --nemesis-interval 8 --nemesis " +
                                           fault));
  INFO(to_command_line(test.options));
  int undisturbed = 0;
  for (const Op& op : test.history) {
    const auto disturbs = [&](const Fault& f) {
      return f.overlaps(op.invoked_at, op.invoked_at + time_bound);
    };
    if (op.f == "crash" || std::ranges::any_of(test.faults, disturbs)) continue;
    ++undisturbed;
    if (!op.ok() || op.completed_at > op.invoked_at + time_bound) FAIL(op.name() << " is late");
  }
  CHECK(undisturbed > 20);
}

TEST_CASE_METHOD(Fixture, "a client of the counter sees its own adds, and never a lower value") {
  const std::string fault =
      GENERATE("partition", "loss", "duplicate", "pause", "service-errors", "crash-stop", "kill");
  const int seed = GENERATE(range(1, 6));
  const Run test =
      run("g_counter/g_counter",
          test_of("g-counter", text("--node-count 3 --concurrency 20n --rate 30 --latency 10 "
                                    "--nemesis-interval 2 --nemesis ",
                                    fault, " --seed ", seed)));
  INFO(to_command_line(test.options));
  std::map<int, std::int64_t> own_adds;  // by process
  std::map<int, Json> last_read;         // by process
  for (const Op& op : test.history) {
    if (op.ok("add")) own_adds[op.process] += op.argument.get<std::int64_t>();
    if (!op.ok("read")) continue;
    REQUIRE(op.result >= own_adds[op.process]);
    if (fault != "kill") REQUIRE(op.result >= std::exchange(last_read[op.process], op.result));
  }
}

TEST_CASE_METHOD(Fixture, "nodes that are not durable converge after kills, but lose operations") {
  const auto [workload, binary] = GENERATE(from_range(available_binaries));
  const std::string faults =
      test_of(workload,
              "--strict --node-count 3 --concurrency 20n --rate 30 --latency 10 "
              "--nemesis kill,loss,partition --nemesis-interval 2 --seed ");
  std::set<std::string> errors;
  for (int seed = 1; seed <= 60; ++seed) {
    const Run test = run(binary, text(faults, seed));
    for (const Finding& error : test.verdict.errors) errors.insert(name_of(error.kind));
  }
  CHECK(errors == std::set<std::string>{workload == "broadcast" ? "lost" : "not-causal"});
}

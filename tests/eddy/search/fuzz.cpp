// Generates the tests of `eddy fuzz`.

#include <algorithm>
#include <initializer_list>

#include "tests/eddy/check/faults.hpp"
#include "tests/eddy/search/seeds.hpp"

namespace eddy {
namespace {

template <class T>
T one_of(std::initializer_list<T> values, Random& random) {
  return values.begin()[random.below(values.size())];
}

/// Each test has only some of the faults, because one fault can hide a bug that another would
/// expose: a restart repairs a corrupted state (Groce et al., "Swarm Testing", 2012). Few faults
/// stop nodes, so each of these is drawn more often.
Words draw_fuzz_faults(const Words& allowed, Random& random) {
  if (allowed.empty() || random.below(20) == 0) return {};
  const double share = one_of({0.2, 0.3, 0.5, 0.75}, random);
  Words faults;
  while (faults.empty())
    for (const std::string& fault : allowed)
      if (random.chance(fault_kind(fault).has(FaultKind::stops) ? 0.6 : share))
        faults.push_back(fault);
  return faults;
}

void draw_fuzz_workload(TestOptions& test, Random& random) {
  const WorkloadKind& kind = workload_kind(test.workload);
  if (kind.has_topology) test.topology = one_of({"grid", "line", "tree", "total"}, random);
  if (kind.has_keys) test.key_count = one_of({1, 3, 10}, random);
  if (kind.has_transactions) test.max_txn_length = one_of({2, 4, 8}, random);
}

}  // namespace

Words default_fuzz_faults() {
  return {"partition", "one-way", "stall", "loss", "duplicate", "reorder", "hold", "slow", "pause"};
}

TestOptions draw_fuzz_test(const FuzzOptions& options, std::uint64_t seed) {
  TestOptions test = options.base;
  test.seed = seed;
  Random random = Random(~test.seed).split();  // unrelated to the numbers that the test draws
  test.simulate = test.strict = test.targeted = true;
  test.faults = draw_fuzz_faults(test.faults, random);
  test.node_count = one_of({2, 3, 3, 3, 3, 3, 3, 3, 3, 4, 5, 5}, random);
  if (!faults_with(FaultKind::permanent, test.faults).empty())  // a majority must survive
    test.node_count = std::max(test.node_count, 3);
  test.node_count = options.node_count.value_or(test.node_count);
  test.concurrency = one_of({"2n", "4n", "8n"}, random);

  // The nodes' timeouts are unknown, so each test draws its own time scale. Most rates are low,
  // because per CPU second extra faults find more bugs than extra operations. Tests are short,
  // because a restart takes longer the more a node has stored.
  const double interval_s =
      one_of({0.25, 0.25, 0.5, 0.5, 0.5, 0.5, 1.0, 1.0, 1.0, 1.0, 2.0, 2.0, 4.0, 8.0}, random);
  test.rate = one_of({4, 8, 8, 8, 16, 16, 16, 50}, random) / std::max(1.0, interval_s);
  test.time_limit_s = std::min({24 * interval_s, 12 + 4 * interval_s, 400 / test.rate});

  // A node that takes a round trip for each operation must be able to keep up. Without any latency,
  // nodes that always have a message in flight would make virtual time crawl.
  test.latency_ms = std::min(one_of({1.0, 2.0, 5.0, 10.0, 20.0}, random), 400 / test.rate);
  using enum Latency::Distribution;
  test.latency_distribution = one_of({constant, exponential, exponential}, random);
  test.delivery = Network::Delivery::ideal;

  // The promise under test must not depend on which of the faults were drawn.
  const bool kills = !faults_with(FaultKind::kills, test.faults).empty();
  test.crash_tolerance = kills ? tested_tolerance(options.base) : std::nullopt;
  if (!test.faults.empty()) test.nemesis_interval_s = interval_s;
  if (contains(test.faults, "loss")) test.p_loss = one_of({0.1, 0.3, 0.5}, random);
  if (contains(test.faults, "duplicate")) test.p_duplicate = one_of({0.1, 0.5}, random);
  draw_fuzz_workload(test, random);
  return test;
}

}  // namespace eddy

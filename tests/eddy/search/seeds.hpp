#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "tests/eddy/run/options.hpp"

// Searches for a failing seed: `eddy test --seeds` repeats one test, and `eddy fuzz` generates a
// different test for each seed.

namespace eddy {

struct SeedLimits {
  std::uint64_t seeds = 1;
  bool keep_going = false;  ///< continue after a seed fails
  unsigned processes = 1;
  double time_s = 0;  ///< stop at the first result after this much real time; 0 means no limit
};

/// Totals over the seeds that passed.
struct Coverage {
  double load_s = 0;  ///< in virtual time
  std::uint64_t operations = 0;
  std::uint64_t ok_operations = 0;
  std::uint64_t messages = 0;
  std::set<int> node_counts = {};
  std::map<std::string, std::uint64_t> faults = {};  ///< how often each fault took effect
};

struct SeedResults {
  std::uint64_t passed = 0;
  std::set<std::uint64_t> inconclusive;         ///< see Results::is_inconclusive()
  std::map<std::uint64_t, std::string> failed;  ///< why each of these seeds failed
  bool interrupted = false;
  Coverage coverage;
  Strings notes;  ///< about the nodes, from the first passing seed that has any
  /// For each kind of anomaly that only --strict reports, a note about one passing seed.
  std::map<std::string, std::string> strict_only;

  std::string slow_test;  ///< see OnSeedProgress

  std::uint64_t done() const { return passed + failed.size() + inconclusive.size(); }
};

/// Called after each seed, and at least once per second. A worker process also calls it, with only
/// `slow_test` set, to report the progress of a test that has taken more than two seconds.
using OnSeedProgress = std::function<void(const SeedResults&)>;

/// Runs a simulated test in parallel with consecutive seeds, starting at its own. If no seed fails,
/// the inconclusive ones count as failed if none passed, or if there are at least two and they
/// exceed 5% of the seeds.
SeedResults sweep(const TestOptions& test, const SeedLimits& limits,
                  const OnSeedProgress& on_progress);

struct FuzzOptions {
  /// The workload, the program, the first seed, and the faults to choose from.
  TestOptions base;
  std::optional<int> node_count = {};  ///< if not set, each test picks its own
};

/// Runs generated tests in parallel.
SeedResults fuzz(const FuzzOptions& options, const SeedLimits& limits,
                 const OnSeedProgress& on_progress);

/// Returns the test that fuzz() runs for a seed, with a random cluster, load, latency and faults.
TestOptions draw_fuzz_test(const FuzzOptions& options, std::uint64_t seed);

/// The faults that `eddy fuzz` uses by default. Nodes keep their memory in all of them.
Strings default_fuzz_faults();

/// Returns whether enough fuzz tests were conclusive. This tolerates more than sweep() does,
/// because up to 5% of the generated tests are too harsh for any node.
inline bool is_conclusive(std::uint64_t passed, std::uint64_t inconclusive) {
  return inconclusive < passed && inconclusive <= 3 + (passed + inconclusive) / 10;
}

}  // namespace eddy

#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "tests/eddy/run/trial.hpp"
#include "tests/eddy/search/search.hpp"

// Searches for a failing seed. A sweep (`eddy test --seeds`) repeats one test, and `eddy fuzz`
// generates a different test for each seed.

namespace eddy {

enum class SearchKind { sweep, fuzz };

/// The tests of a sweep or of fuzzing.
struct SeedTests {
  /// Holds the first seed. Fuzzing uses its workload and program, and chooses among its faults.
  Test base;
  SearchKind kind = SearchKind::sweep;
  int node_count = 0;         ///< for fuzzing; if 0, each test picks its own
  bool needs_faults = false;  ///< the search is inconclusive unless one of its faults has an effect

  /// Returns the test for a seed. For fuzzing it has a random cluster, load, latency and faults.
  Test test_for_seed(std::uint64_t seed) const;
};

struct SeedLimits {
  std::uint64_t seeds = 1;
  bool keep_going = false;  ///< continue after a seed fails
  std::uint64_t processes = 1;
  /// No test begins after this much real time; 0 means no limit. Those that are running get as
  /// much time again, or at least `min_overtime_s`.
  double time_s = 0;
  double min_overtime_s = 60;  ///< enough to find that a node is stuck or talks in circles
};

struct SeedSearchResult : SearchResult {
  std::uint64_t passed = 0;
  std::set<std::uint64_t> inconclusive;
  std::map<std::uint64_t, std::string> failed;  ///< why each of these seeds failed
  std::set<std::uint64_t> unfinished;           ///< the time limit stopped their tests

  // Coverage of the seeds that passed.
  double load_s = 0;  ///< in virtual time
  std::uint64_t operation_count = 0;
};

/// Runs the tests of consecutive seeds in parallel, in virtual time.
/// A forked process also calls `on_progress` while it runs a slow test.
SeedSearchResult search_seeds(
    const SeedTests& tests, const SeedLimits& limits,
    const OnProgress& on_progress = [](const std::string&) {});

}  // namespace eddy

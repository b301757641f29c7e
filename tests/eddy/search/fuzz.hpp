#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tests/eddy/run/options.hpp"

namespace eddy {

/// The faults that `eddy fuzz` uses by default. Nodes keep their memory in all of them.
std::vector<std::string> default_fuzz_faults();

struct FuzzOptions {
  /// The workload, the program, the first seed, and the faults to choose from.
  TestOptions base;
  std::optional<int> node_count = {};  ///< by default each test draws its own
  std::uint64_t seeds = UINT32_MAX;    ///< the most tests to run
  double time_s = 0;                   ///< stops at the first result after this wall time; 0: never
  unsigned processes = 1;
};

/// The test that fuzz() runs for a seed. It draws the cluster, the load, the latency and the
/// faults.
TestOptions draw_fuzz_test(const FuzzOptions& options, std::uint64_t seed);

struct FuzzResult {
  std::uint64_t passed = 0;
  std::uint64_t inconclusive = 0;
  std::optional<std::uint64_t> failed_seed;
  bool interrupted = false;
  std::vector<std::string> notes;  ///< about the nodes, from the first test that has any

  // Totals of the tests that passed.
  double load_s = 0;  ///< in virtual time
  std::uint64_t operations = 0;
  std::uint64_t ok_operations = 0;
  std::uint64_t messages = 0;
  std::set<int> node_counts;
  std::map<std::string, std::uint64_t> faults;  ///< how many times each took effect

  /// Tolerates more than a sweep does, as up to 5 % of the drawn tests are too harsh for any node.
  bool is_conclusive() const {
    return inconclusive < passed && inconclusive <= 3 + (passed + inconclusive) / 10;
  }
};

/// Runs tests in parallel until one fails or a limit is reached. Calls back after each test, and
/// at least once per second.
FuzzResult fuzz(const FuzzOptions& options,
                const std::function<void(const FuzzResult&)>& on_progress);

}  // namespace eddy

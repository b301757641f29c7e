#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "tests/eddy/run/options.hpp"

namespace eddy {

struct SweepOptions {
  std::uint64_t seeds = 1;  ///< how many, from the test's own seed on
  bool keep_going = false;  ///< run all of them, even if one has failed
  unsigned processes = 1;
};

struct SweepResult {
  struct Failure {
    std::string kind;  ///< equal for seeds that fail alike: "lost", "a node crashed: ..."
    std::string why;
  };

  std::uint64_t passed = 0;
  std::map<std::uint64_t, Failure> failed;  ///< by seed
  /// Seeds with too little to judge (Results::is_inconclusive()).
  std::vector<std::uint64_t> inconclusive;
  std::vector<std::string> notes;  ///< about the nodes, from the first passing seed that has any
  /// By kind: what --strict would count in the seeds that passed, with one of them as an example.
  std::map<std::string, std::string> strict_only;
  bool interrupted = false;  ///< by a signal, so some seeds are missing

  std::uint64_t done() const { return passed + failed.size() + inconclusive.size(); }
};

/// Runs a simulated test with many seeds, in parallel. If none fails, but too many are
/// inconclusive, those count as failed: all of them, or more than one and more than 5 %.
SweepResult sweep(const TestOptions& test, const SweepOptions& options,
                  const std::function<void(const SweepResult&)>& on_progress);

}  // namespace eddy

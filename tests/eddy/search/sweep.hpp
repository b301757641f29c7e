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
  bool interrupted = false;        ///< by a signal, so some seeds are missing

  std::uint64_t done() const { return passed + failed.size() + inconclusive.size(); }
};

/// Runs a simulated test with many seeds, in parallel. Inconclusive seeds count as failed if
/// there are too many of them: more than 5 % in a strict test, all in any other.
SweepResult sweep(const TestOptions& test, const SweepOptions& options,
                  const std::function<void(const SweepResult&)>& on_progress);

}  // namespace eddy

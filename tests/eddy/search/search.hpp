#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <string>

#include "tests/eddy/run/trial.hpp"

// Types shared by sweeps, fuzzing and exploration. A search runs many trials, and is invalid if one
// of them fails. It is valid only if few were inconclusive (see TrialResult::status()).

namespace eddy {

enum class SearchKind { sweep, fuzz, exploration };

/// Returns whether a search without a failure has checked enough trials to be valid.
inline bool is_conclusive(SearchKind kind, std::uint64_t passed, std::uint64_t inconclusive) {
  const std::uint64_t total = passed + inconclusive;
  if (kind == SearchKind::exploration) return inconclusive <= passed;
  // About 5% of generated tests are too harsh for any node. Allow 10%, plus 3 for short runs.
  if (kind == SearchKind::fuzz) return inconclusive < passed && inconclusive <= 3 + total / 10;
  return passed > 0 && inconclusive <= std::max<std::uint64_t>(1, total / 20);
}

struct SearchResult {
  Verdict verdict = Verdict::valid;  ///< of the trials that have run
  bool interrupted = false;
  std::string why_unknown;  ///< with that verdict: the reason, and what to do
  FaultCounts faults;       ///< those that had an effect
  Notes notes;              ///< of the trials that passed, and about the search itself
};

/// Receives a line that describes a search's progress.
using OnProgress = std::function<void(const std::string&)>;

}  // namespace eddy

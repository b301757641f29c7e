#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "tests/eddy/run/trial.hpp"

// Types shared by sweeps, fuzzing and exploration. A search runs many trials, and is invalid if one
// of them fails. It is valid only if at most half were inconclusive (see TrialResult::status()).

namespace eddy {

/// Returns whether a search without a failure has checked enough trials to be valid.
inline bool is_conclusive(std::uint64_t passed, std::uint64_t inconclusive) {
  return passed > 0 && passed >= inconclusive;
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

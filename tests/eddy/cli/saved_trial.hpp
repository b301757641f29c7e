#pragma once

#include <memory>
#include <string>

#include "tests/eddy/report/results_file.hpp"
#include "tests/eddy/run/run.hpp"

// Runs a trial for the user: saves its files, prints its results, and shrinks a failure.

namespace eddy {

struct SaveOptions {
  std::string store = "store";
  bool no_shrink = false;
  std::shared_ptr<TrialDriver> driver = nullptr;  ///< for an explored schedule
  Provenance provenance = {};  ///< set only by `eddy explore`; run_and_show() fills in the rest
};

/// Runs the test, saves it in a new directory of the store, shows it, and returns the exit status.
/// If it fails and can be shrunk, also saves and shows the smallest failing test, in `smallest/`.
int run_and_show(const Test& test, const SaveOptions& options);

}  // namespace eddy

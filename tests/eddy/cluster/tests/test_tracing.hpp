#pragma once

#include "tests/catch.hpp"
#include "tests/eddy/cluster/traced/traced_loop.hpp"

inline bool can_trace() {
  return eddy::why_not_traced("").empty();
}

/// Skips the rest of the test case if this system cannot trace programs.
#define NEEDS_TRACING() SKIP_UNLESS(can_trace(), eddy::why_not_traced(""))

/// The same, and also if the seed alone does not decide a traced run here.
#define NEEDS_REPEATABLE_TRACING()                \
  NEEDS_TRACING();                                \
  SKIP_UNLESS(eddy::why_not_repeatable().empty(), \
              "this system forbids namespaces, mounts or personality(2)")

#pragma once

// The diagrams of a report, as SVG documents without scripts.

#include "tests/eddy/trace.hpp"

namespace eddy {

/// A message diagram, with a lane for each server and a row for each line of the trace.
std::string draw_trace(const Trace& trace);

/// The latency of each operation over time, with the faults shaded.
std::string draw_latencies(const Run& run);

/// For HTML and SVG.
std::string escape_markup(const std::string& plain);

}  // namespace eddy

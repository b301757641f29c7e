#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "tests/eddy/check/json.hpp"

namespace eddy {

/// The value that a job returned, or why it returned none.
struct JobResult {
  Json value;
  std::string error;  ///< empty if there is a value
};

using Job = std::function<Json(std::uint64_t number)>;
using OnResult = std::function<bool(std::uint64_t number, const JobResult& result)>;

/// Runs the jobs 0 to count - 1 in several copies of this process. So a node under test may crash,
/// exit, or never return from a handler (run_trial() limits its CPU time): that job then has an
/// error instead of a value. Calls back with each result, in any order, until that returns false.
/// Throws Interrupted after Ctrl-C if catch_interrupts() was called. Also calls `on_wait` at least
/// once per second.
void run_jobs(
    std::uint64_t count, unsigned workers, const Job& job, const OnResult& on_result,
    const std::function<void()>& on_wait = [] {});

/// Runs one job in a copy of this process.
JobResult run_job(const std::function<Json()>& job);

unsigned processor_count();

}  // namespace eddy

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

/// Runs the jobs 0 to count - 1 in forked processes. If a node crashes, exits or hangs in a job,
/// that job's result is an error. Calls `on_result` for each job, in any order, until it returns
/// false, and calls `on_wait` at least once per second. Throws Interrupted; see catch_interrupts().
void run_jobs(
    std::uint64_t count, unsigned workers, const Job& job, const OnResult& on_result,
    const std::function<void()>& on_wait = [] {});

/// Runs one job in a copy of this process.
JobResult run_job(const std::function<Json()>& job);

unsigned processor_count();

}  // namespace eddy

#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "tests/eddy/check/json.hpp"

// Runs jobs in a pool of forked processes.

namespace eddy {

/// The value that a job returned, or why it returned none.
struct JobResult {
  Json value;
  std::string error;  ///< empty if there is a value
};

using Job = std::function<Json(std::uint64_t number)>;
using OnResult = std::function<bool(std::uint64_t number, const JobResult& result)>;
using OnWait = std::function<void(const std::vector<std::uint64_t>& running_jobs)>;

/// Runs the jobs 0 to count - 1. Calls `on_result` for each, in any order, until it returns false,
/// and `on_wait` at least once per second. If a job's process dies, that job's result is an error.
/// A job that returns null has no result, and its process runs no further jobs.
///
/// No exception is a node's fault, so one from a job ends all jobs and is thrown here, as
/// UsageError or std::runtime_error. Also throws Interrupted; see catch_interrupts().
void run_jobs(std::uint64_t count, std::uint64_t processes, const Job& job,
              const OnResult& on_result, const OnWait& on_wait = nullptr);

/// Like run_jobs(), but calls `on_result` in the order of the jobs.
void run_jobs_in_order(std::uint64_t count, std::uint64_t processes, const Job& job,
                       const OnResult& on_result);

/// Runs one job in a copy of this process.
JobResult run_job(const std::function<Json()>& job);

unsigned processor_count();

}  // namespace eddy

#include "tests/eddy/search/process_pool.hpp"

#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <iostream>
#include <map>
#include <memory>
#include <thread>
#include <utility>

#include "tests/eddy/cluster/os.hpp"
#include "tests/eddy/workloads/workload.hpp"

namespace eddy {
namespace {

constexpr int interrupted_status = 130;

class Pool {
 public:
  Pool(std::uint64_t count, std::uint64_t processes, const Job& job, const OnResult& on_result)
      : count_(count), step_(processes), job_(job), on_result_(on_result) {}
  ~Pool() {
    for (const Process& process : processes_) {
      process.child->send_signal(SIGTERM);
      close(process.results_fd);
    }
    for (const Process& process : processes_) process.child->terminate(cleanup_period);
  }

  void run(const OnWait& on_wait) {
    for (std::uint64_t first = 0; first < step_; ++first) start(first);
    bool has_forwarded_interrupt = false;  // a second signal would prevent the cleanup
    while (!processes_.empty()) {
      std::vector<pollfd> fds;
      std::vector<std::uint64_t> running;
      for (const Process& process : processes_) {
        fds.push_back({process.results_fd, POLLIN, 0});
        running.push_back(process.next);
      }
      if (on_wait) on_wait(running);
      const bool has_results = poll(fds.data(), fds.size(), 1000) > 0;
      if (is_interrupted() && !has_forwarded_interrupt) {
        has_forwarded_interrupt = true;
        for (const Process& process : processes_) process.child->send_signal(SIGTERM);
      }
      for (std::size_t i = fds.size(); has_results && i-- > 0;)
        if (fds[i].revents != 0 && !read_results(i)) return;
    }
  }

 private:
  /// A copy of eddy that runs the jobs `next`, `next + step_`, ...
  struct Process {
    std::unique_ptr<ChildProcess> child;
    int results_fd;
    std::uint64_t next;
    std::string unread = {};
  };

  void start(std::uint64_t first) {
    if (first >= count_) return;
    const Pipe results = make_pipe();
    auto child = std::make_unique<ChildProcess>([&] { return work(first, results.write_end); });
    close(results.write_end);
    processes_.push_back({std::move(child), results.read_end, first});
  }

  /// The main function of a Process. Writes a line of JSON for each job.
  int work(std::uint64_t first, int results_fd) const {
    catch_interrupts();  // so that a job cleans up after SIGTERM
    for (std::uint64_t number = first; number < count_; number += step_) {
      Json line;
      try {
        line["value"] = job_(number);
        if (line["value"].is_null()) return 0;
      } catch (const Interrupted&) {
        return interrupted_status;
      } catch (const std::invalid_argument& error) {
        line["usage_error"] = error.what();
      } catch (const std::exception& error) {
        line["error"] = error.what();
      }
      line["cannot_print"] = std::cout.flush().bad();
      if (dprintf(results_fd, "%s\n", dump_json(line).c_str()) < 0) return 1;
    }
    return 0;
  }

  /// Handles what a process has written. Returns whether to continue.
  bool read_results(std::size_t i) {
    Process& process = processes_[i];
    if (!read_available(process.results_fd, process.unread)) return end_process(i);
    for (const std::string& text : take_lines(process.unread)) {
      Json line = parse_json(text);
      if (line["cannot_print"] == true) std::cout.setstate(std::ios::badbit);
      if (line.contains("usage_error")) throw UsageError(line.value("usage_error", ""));
      if (line.contains("error")) throw std::runtime_error(line.value("error", ""));
      if (!on_result_(process.next, {line["value"], ""})) return false;
      process.next += step_;
    }
    return true;
  }

  /// If a job killed the process, starts another for the next job. Returns whether to continue.
  bool end_process(std::size_t i) {
    const Process process = std::move(processes_[i]);
    processes_.erase(processes_.begin() + static_cast<std::ptrdiff_t>(i));
    close(process.results_fd);
    const int status = process.child->terminate(cleanup_period);
    if (status == 0 || process.next >= count_) return true;
    if (is_interrupted() || (WIFEXITED(status) && WEXITSTATUS(status) == interrupted_status))
      throw Interrupted();
    start(process.next + step_);
    return on_result_(process.next,
                      {nullptr, "the process that ran the test " + describe_exit(status)});
  }

  std::uint64_t count_;
  std::uint64_t step_;  ///< the number of processes
  const Job& job_;
  const OnResult& on_result_;
  std::vector<Process> processes_;
};

}  // namespace

void run_jobs(std::uint64_t count, std::uint64_t processes, const Job& job,
              const OnResult& on_result, const OnWait& on_wait) {
  Pool(count, processes, job, on_result).run(on_wait);
}

void run_jobs_in_order(std::uint64_t count, std::uint64_t processes, const Job& job,
                       const OnResult& on_result) {
  std::map<std::uint64_t, JobResult> early;
  std::uint64_t next = 0;
  run_jobs(count, processes, job, [&](std::uint64_t number, const JobResult& result) {
    early[number] = result;
    for (; early.contains(next); ++next)
      if (!on_result(next, early.extract(next).mapped())) return false;
    return true;
  });
}

JobResult run_job(const std::function<Json()>& job) {
  JobResult only;
  const auto keep = [&](std::uint64_t, const JobResult& result) {
    only = result;
    return true;
  };
  run_jobs(
      1, 1, [&](std::uint64_t) { return job(); }, keep);
  return only;
}

unsigned processor_count() {
  return std::max(1U, std::thread::hardware_concurrency());
}

}  // namespace eddy

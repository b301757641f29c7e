#include "tests/eddy/search/process_pool.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <iostream>
#include <memory>
#include <thread>
#include <utility>
#include <vector>

#include "tests/eddy/cluster/event_loop.hpp"
#include "tests/eddy/cluster/os.hpp"

namespace eddy {
namespace {

constexpr int interrupted_status = 130;

/// A copy of this process that runs the jobs `next`, `next + step`, ... It writes a line for each
/// result: [value, error, whether standard output has failed].
struct WorkerProcess {
  std::unique_ptr<ChildProcess> process;
  int results_fd;
  std::uint64_t next;
  std::string unread = {};
};

void write_line(int fd, const std::string& line) {
  const std::string text = line + '\n';
  for (std::size_t written = 0; written < text.size();) {
    const ssize_t n = write(fd, text.data() + written, text.size() - written);
    if (n < 0 && errno != EINTR) _exit(1);
    if (n > 0) written += static_cast<std::size_t>(n);
  }
}

/// Returns the exit status of the worker.
int work(const Job& job, std::uint64_t first, std::uint64_t count, std::uint64_t step,
         int results_fd) {
  catch_interrupts();  // so that a job cleans up after SIGTERM
  for (std::uint64_t number = first; number < count; number += step) {
    JobResult result;
    try {
      result.value = job(number);
    } catch (const Interrupted&) {
      return interrupted_status;
    } catch (const std::exception& error) {
      result.error = error.what();
    }
    write_line(results_fd,
               dump_json(Json::array({result.value, result.error, std::cout.flush().bad()})));
  }
  return 0;
}

std::string describe_exit(int status) {
  if (WIFEXITED(status))
    return fmt::format("the node's program ended the process with status {}", WEXITSTATUS(status));
  if (WTERMSIG(status) == SIGPROF) return "a node never returned from a handler";
  return std::string("a node crashed: ") + strsignal(WTERMSIG(status));
}

class Pool {
 public:
  Pool(std::uint64_t count, unsigned workers, const Job& job, const OnResult& on_result)
      : count_(count), step_(std::max(1U, workers)), job_(job), on_result_(on_result) {}
  ~Pool() {
    for (const WorkerProcess& worker : workers_) {
      worker.process->send_signal(SIGTERM);
      close(worker.results_fd);
    }
    for (const WorkerProcess& worker : workers_) worker.process->terminate(cleanup_period);
  }
  Pool(const Pool&) = delete;
  Pool& operator=(const Pool&) = delete;

  void run(const std::function<void()>& on_wait) {
    for (std::uint64_t first = 0; first < std::min(step_, count_); ++first) start(first);
    while (!workers_.empty()) {
      std::vector<pollfd> fds;
      for (const WorkerProcess& worker : workers_) fds.push_back({worker.results_fd, POLLIN, 0});
      on_wait();
      const bool has_results = poll(fds.data(), fds.size(), 1000) > 0;
      if (is_interrupted() && !std::exchange(interrupted_, true))
        for (const WorkerProcess& worker : workers_) worker.process->send_signal(SIGTERM);
      for (std::size_t i = fds.size(); has_results && i-- > 0;)
        if (fds[i].revents != 0 && !read_results(i)) return;
    }
    if (interrupted_ && results_ < count_) throw Interrupted();
  }

 private:
  void start(std::uint64_t first) {
    if (first >= count_) return;
    const Pipe results = make_pipe();
    auto process = std::make_unique<ChildProcess>(
        [&] { return work(job_, first, count_, step_, results.write_end); });
    close(results.write_end);
    workers_.push_back({std::move(process), results.read_end, first});
  }

  /// Returns whether to continue.
  bool read_results(std::size_t i) {
    WorkerProcess& worker = workers_[i];
    if (!read_available(worker.results_fd, worker.unread)) return end_worker(i);
    for (const std::string& text : take_lines(worker.unread)) {
      const Json line = parse_json(text);
      const std::uint64_t number = worker.next;
      worker.next += step_;
      ++results_;
      if (const bool output_failed = line[2]; output_failed) std::cout.setstate(std::ios::badbit);
      if (!on_result_(number, {line[0], line[1]})) return false;
    }
    return true;
  }

  /// If a job killed the worker, starts a new worker that continues with the next job.
  bool end_worker(std::size_t i) {
    const WorkerProcess worker = std::move(workers_[i]);
    workers_.erase(workers_.begin() + static_cast<std::ptrdiff_t>(i));
    close(worker.results_fd);
    const int status = worker.process->terminate(cleanup_period);
    if (WIFEXITED(status) && WEXITSTATUS(status) == interrupted_status) interrupted_ = true;
    if (interrupted_ || worker.next >= count_) return true;
    start(worker.next + step_);
    ++results_;
    return on_result_(worker.next, {nullptr, describe_exit(status)});
  }

  std::uint64_t count_;
  std::uint64_t step_;
  const Job& job_;
  const OnResult& on_result_;
  std::vector<WorkerProcess> workers_;
  std::uint64_t results_ = 0;  ///< so far
  bool interrupted_ = false;
};

}  // namespace

void run_jobs(std::uint64_t count, unsigned workers, const Job& job, const OnResult& on_result,
              const std::function<void()>& on_wait) {
  Pool(count, workers, job, on_result).run(on_wait);
}

JobResult run_job(const std::function<Json()>& job) {
  JobResult result;
  run_jobs(
      1, 1, [&](std::uint64_t) { return job(); },
      [&](std::uint64_t, const JobResult& only) {
        result = only;
        return true;
      });
  return result;
}

unsigned processor_count() {
  return std::max(1U, std::thread::hardware_concurrency());
}

}  // namespace eddy

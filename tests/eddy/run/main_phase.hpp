#pragma once

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

#include "tests/eddy/run/options.hpp"
#include "tests/eddy/run/worker.hpp"

namespace eddy {

/// Starts operations at random intervals until the time limit, each on a random idle worker. As in
/// Jepsen, an operation that finds no idle worker waits for one, and delays those after it.
class MainPhase {
 public:
  MainPhase(const TestOptions& options, const TrialContext& context, Workers& workers,
            Random random)
      : options_(options),
        loop_(context.loop),
        cluster_(context.cluster),
        workers_(workers),
        random_(random) {
    Workload& workload = context.workload;
    if (options.rate > 0)  // the mean gap is clamped, so that it fits into Time
      streams_.push_back({glomers::from_ms(1000 / std::max(options.rate, 1e-6)),
                          [&](int thread) { return workload.next(thread, random_); }});
    if (const auto interval = workload.crash_interval)
      streams_.push_back({*interval, [](int) { return Invocation{"crash"}; }});
  }

  /// Calls back once the time limit has passed and the last operation has completed.
  void start(std::function<void()> on_over) {
    on_over_ = std::move(on_over);
    for (Stream& stream : streams_) schedule(stream, loop_.now());
    loop_.after(options_.time_limit(), [this] { stop(); });
  }

 private:
  /// The workload's usual operations, or its crashes.
  struct Stream {
    Time mean_gap;
    std::function<Invocation(int thread)> next;
    Time due{0};
    bool waiting = false;  ///< an operation is due
    bool blocked = false;  ///< all workers were busy when it became due
  };

  void schedule(Stream& stream, Time due) {
    stream.due = due;
    loop_.at(due, [this, &stream] {
      stream.waiting = true;
      dispatch();
    });
  }

  /// Starts the operations that are due, if workers are idle.
  void dispatch() {
    for (Stream& stream : streams_) {
      if (!stream.waiting || is_stopped_) continue;
      std::vector<Worker*> idle;
      for (Worker& worker : workers_)
        if (worker.is_idle()) idle.push_back(&worker);
      if (idle.empty())
        stream.blocked = true;
      else
        perform(idle, stream);
    }
  }

  /// Once --operations has skipped an operation, derives each operation's worker and its node's
  /// delays from its own random draw. Removing one operation then barely affects the others, so
  /// races survive shrinking.
  void perform(const std::vector<Worker*>& idle, Stream& stream) {
    const std::uint64_t draw = random_.next();
    Worker& usual = workers_[draw % workers_.size()];
    Worker& worker = has_skipped_ && usual.is_idle() ? usual : *idle[draw % idle.size()];
    const Invocation invocation = stream.next(worker.thread());
    stream.waiting = false;
    if (invocation.f.empty()) return stop();
    const Time began = std::exchange(stream.blocked, false) ? loop_.now() : stream.due;
    schedule(stream, began + draw_gap(stream.mean_gap));
    const std::size_t number = drawn_++;
    if (options_.operations && !std::ranges::binary_search(*options_.operations, number)) {
      has_skipped_ = true;
      return;
    }
    if (has_skipped_) cluster_.host(worker.node()).reseed(Random(draw));
    worker.perform(invocation, [this] {
      dispatch();
      end_if_over();
    });
  }

  /// In a targeted test, a third of the operations start together with the previous one.
  Time draw_gap(Time mean) {
    if (!options_.targeted) return random_.between(Time(0), 2 * mean);
    return std::max(Time(0), random_.between(-3 * mean / 2, 3 * mean));
  }

  void stop() {
    is_stopped_ = true;
    end_if_over();
  }

  void end_if_over() {
    if (is_stopped_ && on_over_ && std::ranges::all_of(workers_, &Worker::is_idle))
      std::exchange(on_over_, nullptr)();
  }

  const TestOptions& options_;
  EventLoop& loop_;
  const Cluster& cluster_;
  Workers& workers_;
  Random random_;
  std::vector<Stream> streams_;
  std::size_t drawn_ = 0;  ///< operations so far, including those that --operations skips
  bool has_skipped_ = false;
  bool is_stopped_ = false;
  std::function<void()> on_over_;
};

}  // namespace eddy

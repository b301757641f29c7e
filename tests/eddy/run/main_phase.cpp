#include "tests/eddy/run/main_phase.hpp"

#include <algorithm>
#include <utility>

namespace eddy {

MainPhase::MainPhase(const TrialContext& context, Workers& workers, Random load, Random nemesis,
                     Random targeted_nemesis)
    : context_(context),
      workers_(workers),
      random_(load),
      faults_{context.loop,
              context.network,
              context.cluster,
              glomers::from_ms(1000 * options_.nemesis_interval_s),
              options_.p_loss,
              options_.p_duplicate,
              std::bind_front(&TrialContext::record_fault, &context)},
      nemesis_(faults_, nemesis),
      targeted_nemesis_(faults_, targeted_nemesis) {
  if (options_.rate > 0)  // the mean gap is clamped, so that it fits into Time
    streams_.push_back({.mean_gap = glomers::from_ms(1000 / std::max(options_.rate, 1e-6))});
  if (const auto interval = context.workload.client_restart_interval)
    streams_.push_back({.mean_gap = *interval, .restarts_client = true});
}

void MainPhase::start(std::function<void()> on_over) {
  on_over_ = std::move(on_over);
  if (options_.targeted) {
    targeted_nemesis_.start(options_.faults);
    nemesis_.start(faults_with(FaultSpec::permanent, options_.faults));
    context_.loop.after(options_.time_limit(), [this] { targeted_nemesis_.stop(); });
  } else {
    nemesis_.start(options_.faults);
  }
  context_.loop.after(options_.time_limit(), [this] { nemesis_.on_load_ended(); });
  for (OperationStream& stream : streams_) schedule(stream, context_.loop.now());
  context_.loop.after(options_.time_limit(), [this] { stop_load(); });
}

void MainPhase::schedule(OperationStream& stream, Time due) {
  stream.due = due;
  context_.loop.at(due, [this, &stream] {
    stream.is_due = true;
    dispatch();
  });
}

/// Starts the operations that are due, if workers are idle.
void MainPhase::dispatch() {
  for (OperationStream& stream : streams_) {
    if (!stream.is_due || is_stopped_) continue;
    std::vector<Worker*> idle;
    for (Worker& worker : workers_)
      if (worker.is_idle()) idle.push_back(&worker);
    if (idle.empty())
      stream.was_blocked = true;
    else
      perform(stream, idle);
  }
}

/// Once --operations has skipped an operation, each operation's worker and delays depend only on
/// that operation's own random draw. Removing one operation then barely affects the others, so
/// races survive shrinking.
void MainPhase::perform(OperationStream& stream, const std::vector<Worker*>& idle) {
  const std::uint64_t draw = random_.next();
  Worker& usual = workers_[draw % workers_.size()];
  Worker& worker = has_skipped_ && usual.is_idle() ? usual : *idle[draw % idle.size()];
  const Invocation invocation = stream.restarts_client
                                    ? Invocation{"crash"}
                                    : context_.workload.next(worker.number(), random_);
  if (invocation.f.empty()) return stop_load();

  const Time began = stream.was_blocked ? context_.loop.now() : stream.due;
  stream.is_due = stream.was_blocked = false;
  schedule(stream, began + draw_gap(stream.mean_gap));

  const std::size_t number = drawn_++;
  if (options_.selected_operations &&
      !std::ranges::binary_search(*options_.selected_operations, number)) {
    has_skipped_ = true;
    targeted_nemesis_.ignore_load();
    return;
  }
  if (has_skipped_) {
    context_.cluster.host(worker.node()).reseed(Random(draw));
    context_.network.reseed(Random(~draw));
  }
  worker.perform(invocation, [this] {
    dispatch();
    end_if_over();
  });
}

/// In a targeted test, a third of the operations start together with the previous one.
Time MainPhase::draw_gap(Time mean) {
  if (!options_.targeted) return random_.between(Time(0), 2 * mean);
  return std::max(Time(0), random_.between(-3 * mean / 2, 3 * mean));
}

void MainPhase::stop_load() {
  is_stopped_ = true;
  end_if_over();
}

void MainPhase::end_if_over() {
  if (!is_stopped_ || !on_over_ || !std::ranges::all_of(workers_, &Worker::is_idle)) return;
  const auto on_over = std::exchange(on_over_, nullptr);
  nemesis_.stop();
  targeted_nemesis_.stop();
  on_over();
}

}  // namespace eddy

#include "tests/eddy/cluster/in_process_host.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <system_error>
#include <utility>

#include "glomers/ensure.hpp"
#include "tests/eddy/check/json.hpp"

namespace eddy {

void InProcessHost::start() {
  const Time step = has_started_ ? random_.between(-max_wall_clock_step, max_wall_clock_step) : 0s;
  has_started_ = true;
  node_ = std::make_unique<glomers::Node>(glomers::Node::Options{
      .seed = random_.next(),
      .wall_clock_offset = first_wall_clock + step,
      .log_sink = [this](const std::string& line) { log_.write(line + '\n'); }});
  try {
    install_(*node_);
  } catch (const std::system_error&) {
    throw;  // the machine failed, not the node
  } catch (const std::exception& error) {
    fail(std::string("did not start: ") + error.what());
  }
  last_step_ = clock_.to_local(loop_.now());
}

void InProcessHost::kill() {
  node_.reset();
  waiting_.clear();
  paused_ = false;
  set_alarm();
}

void InProcessHost::pause() {
  if (!node_) return;
  paused_ = true;
  set_alarm();
}

void InProcessHost::resume() {
  if (!paused_) return;
  paused_ = false;
  // Like a real process, the node cannot tell when a message arrived during the pause.
  const Time received = last_step_;
  for (const Message& message : std::exchange(waiting_, {})) handle(message, received);
  set_alarm();
}

void InProcessHost::set_clock_rate(double rate) {
  clock_.set_rate(rate, loop_.now());
  set_alarm();
}

void InProcessHost::deliver(const Message& message) {
  if (!node_) return;
  if (paused_) return waiting_.push_back(message);
  handle(message, step_time());
}

void InProcessHost::handle(const Message& message, Time received) {
  if (type_of(message.body).empty())  // a real node's parser would reject it
    return log_.write(fmt::format("{}: ignored input: {}\n", id_, dump_json(message)));
  log_.on_message();
  run_step([&] { node_->deliver(message, step_time(), received); });
}

/// Returns the time to pass to the node. It is monotonic even if rounding sets the clock back.
Time InProcessHost::step_time() const {
  return std::max(last_step_, clock_.to_local(loop_.now()));
}

void InProcessHost::run_step(const std::function<void()>& step) {
  constexpr int max_steps_at_one_time = 1'000'000;
  try {
    step();
  } catch (const glomers::InvariantError& error) {
    node_->log(error.what());
    fail("violated the invariant '" + error.invariant + "'", "", FailureKind::death);
  } catch (const std::exception& error) {
    fail(std::string("threw an exception: ") + error.what(), "", FailureKind::death);
  }
  steps_at_this_time_ = node_->now() > last_step_ ? 0 : steps_at_this_time_ + 1;
  if (steps_at_this_time_ > max_steps_at_one_time)
    fail("never lets virtual time advance (a timer with zero delay?)", "",
         FailureKind::endless_computation);
  last_step_ = node_->now();
  for (Message& message : node_->take_output()) on_message_(std::move(message));
  set_alarm();
}

void InProcessHost::set_alarm() {
  loop_.cancel(alarm_);
  if (!node_ || paused_) return;
  const auto due = node_->next_due();
  if (!due) return;
  // Only a node that was sleeping wakes up late.
  const Time late = *due > clock_.to_local(loop_.now()) ? lateness_.draw(random_) : Time(0);
  alarm_ = loop_.at(clock_.to_global(*due) + late, [this, due = *due] { run_timers(due); });
}

void InProcessHost::run_timers(Time due) {
  if (scheduler_ && !scheduler_->before_timers(id_)) return;
  run_step([&] { node_->advance(std::max(due, step_time())); });
  if (scheduler_) scheduler_->after_timers(id_);
}

}  // namespace eddy

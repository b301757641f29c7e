#include "tests/eddy/cluster/stepped_host.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace eddy {
namespace {

/// In real time, a node sleeps at least this long. In virtual time its timers are exact, except
/// after a run of `max_rapid_timers` shorter ones, which would keep the test from ever ending.
constexpr Time timer_resolution = 1ms;
constexpr int max_rapid_timers = 100;

}  // namespace

void SteppedHost::start() {
  const Time step = has_started_ ? random_.between(-max_wall_clock_step, max_wall_clock_step) : 0s;
  has_started_ = true;
  wall_clock_offset_ += clock_.restart(loop_.now());  // like Node::now() in a new process
  start_node(random_.next(), wall_clock_offset_ + step);
  is_alive_ = true;
  last_step_ = Time(0);
}

void SteppedHost::kill() {
  end_node();
  is_alive_ = false;
  next_due_.reset();
  waiting_.clear();
  paused_ = false;
  set_alarm();
}

void SteppedHost::pause() {
  if (!is_alive_ || paused_) return;
  paused_ = true;
  last_step_ = step_time();  // an idle process polls its input
  set_alarm();
}

void SteppedHost::resume() {
  if (!paused_) return;
  paused_ = false;
  // Like a real process, the node cannot tell when a message arrived during the pause.
  const Time received = last_step_;
  for (const Message& message : std::exchange(waiting_, {})) handle(message, received);
  set_alarm();
}

void SteppedHost::set_clock_rate(double rate) {
  clock_.set_rate(rate, loop_.now());
  set_alarm();
}

void SteppedHost::deliver(const Message& message) {
  if (!is_alive_) return;
  if (paused_) return waiting_.push_back(message);
  handle(message, step_time());
}

void SteppedHost::fail_invariant(std::string_view invariant) {
  fail(fmt::format("violated the invariant '{}'", invariant), "", FailureKind::death);
}

void SteppedHost::handle(const Message& message, Time received) {
  log_.on_message();
  const Time now = step_time();
  finish_step(now, handle_message(message, now, received));
}

/// Returns the time to pass to the node. It is monotonic even if rounding sets the clock back.
Time SteppedHost::step_time() const {
  return std::max(last_step_, clock_.to_local(loop_.now()));
}

void SteppedHost::finish_step(Time now, Step step) {
  constexpr int max_steps_at_one_time = 1'000'000;
  steps_at_this_time_ = now > last_step_ ? 0 : steps_at_this_time_ + 1;
  if (steps_at_this_time_ > max_steps_at_one_time)
    fail("never lets virtual time advance", "", FailureKind::stuck);
  last_step_ = now;
  next_due_ = step.next_due;
  for (Message& message : step.output) on_message_(std::move(message));
  set_alarm();
}

void SteppedHost::set_alarm() {
  loop_.cancel(alarm_);
  // Converting a time in the far future could overflow.
  if (!next_due_ || paused_ || *next_due_ > glomers::never / 16) return;
  const Time due = *next_due_;
  // Only a node that was sleeping wakes up late.
  const Time late = due > clock_.to_local(loop_.now()) ? lateness_.draw(random_) : Time(0);
  alarm_ = loop_.at(clock_.to_global(due) + late, [this, due] { run_timers(due); });
}

void SteppedHost::run_timers(Time due) {
  if (scheduler_ && !scheduler_->before_timers(id_)) return;
  const Time now = std::max(due, step_time());
  Step step = run_due_timers(now);
  const bool is_rapid = step.next_due && *step.next_due < now + timer_resolution;
  rapid_timers_ = is_rapid ? rapid_timers_ + 1 : 0;
  if (rapid_timers_ > max_rapid_timers) step.next_due = now + timer_resolution;
  finish_step(now, std::move(step));
  if (scheduler_) scheduler_->after_timers(id_);
}

}  // namespace eddy

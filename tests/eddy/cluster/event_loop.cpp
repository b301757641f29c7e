#include "tests/eddy/cluster/event_loop.hpp"

#include <poll.h>

#include "tests/eddy/cluster/os.hpp"

namespace eddy {

void EventLoop::run() {
  stopped_ = false;
  while (!stopped_) {
    if (is_interrupted()) throw Interrupted();
    run_once();
  }
}

Time EventLoop::next_timer() const {
  const auto due = timers_.next_due();
  if (!due) throw std::logic_error("deadlock: no timer is pending, and the test has not ended");
  return *due;
}

void VirtualLoop::run_once() {
  constexpr int max_callbacks_at_one_time = 10'000'000;
  const Time due = next_timer();
  callbacks_at_this_time_ = due > now_ ? 0 : callbacks_at_this_time_ + 1;
  if (callbacks_at_this_time_ > max_callbacks_at_one_time)
    throw std::logic_error("virtual time is stuck: a timer with no delay keeps being rescheduled");
  now_ = std::max(now_, due);
  timers_.pop_due(now_)();
}

std::vector<int> PollLoop::ready_files(Time max_wait) const {
  std::vector<pollfd> fds;
  for (const auto& [fd, watch] : watched_) fds.push_back({fd, watch.events, 0});
  const auto wait_ms =
      std::chrono::ceil<std::chrono::milliseconds>(std::clamp(max_wait, Time(0), Time(1s)));
  if (poll(fds.data(), static_cast<nfds_t>(fds.size()), static_cast<int>(wait_ms.count())) < 0 &&
      errno != EINTR)
    throw_errno("poll");
  std::vector<int> ready;
  for (const pollfd& fd : fds)
    if (fd.revents != 0) ready.push_back(fd.fd);
  return ready;
}

void PollLoop::dispatch(int fd) {
  const auto watch = watched_.find(fd);
  if (watch == watched_.end()) return;           // an earlier callback has removed it
  const auto on_ready = watch->second.on_ready;  // a copy, as it may remove itself
  on_ready();
}

Time RealLoop::now() const {
  return std::chrono::steady_clock::now().time_since_epoch();
}

void RealLoop::run_once() {
  const std::vector<int> ready = ready_files(timers_.next_due().value_or(Time::max()) - now());
  for (const int fd : ready) dispatch(fd);
  const Time start = now();
  if (const auto due = timers_.next_due()) lag_ = std::max(lag_, start - *due);
  while (const auto callback = timers_.pop_due(start)) callback();
}

}  // namespace eddy

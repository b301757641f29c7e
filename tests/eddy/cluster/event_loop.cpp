#include "tests/eddy/cluster/event_loop.hpp"

#include <poll.h>

#include <algorithm>
#include <vector>

#include "tests/eddy/check/findings.hpp"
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
  if (!due) throw InternalError("no timer is pending, and the test has not ended");
  return *due;
}

void VirtualLoop::run_once() {
  now_ = std::max(now_, next_timer());
  timers_.pop_due(now_)();
}

void PollLoop::poll_files(Time max_wait) {
  std::vector<pollfd> fds;
  for (const auto& [fd, watch] : watched_) fds.push_back({fd, watch.events, 0});
  const auto wait_ms =
      std::chrono::ceil<std::chrono::milliseconds>(std::clamp(max_wait, Time(0), Time(1s)));
  if (poll(fds.data(), static_cast<nfds_t>(fds.size()), static_cast<int>(wait_ms.count())) < 0 &&
      errno != EINTR)
    throw_errno("poll");
  for (const pollfd& file : fds) {
    const auto watch = watched_.find(file.fd);  // an earlier callback may have removed it
    if (file.revents == 0 || watch == watched_.end()) continue;
    const auto on_ready = watch->second.on_ready;  // a copy, as it may remove itself
    on_ready();
  }
}

void RealLoop::run_once() {
  poll_files(timers_.next_due().value_or(Time::max()) - now());
  const Time start = now();
  if (const auto due = timers_.next_due()) max_delay_ = std::max(max_delay_, start - *due);
  while (const auto callback = timers_.pop_due(start)) callback();
}

}  // namespace eddy

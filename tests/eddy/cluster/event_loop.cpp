#include "tests/eddy/cluster/event_loop.hpp"

#include <poll.h>

#include <ctime>

#include "tests/eddy/cluster/os.hpp"

namespace eddy {
namespace {

volatile sig_atomic_t was_interrupted = 0;
volatile std::time_t interrupted_at = 0;

void on_interrupt(int signal_number) {
  const std::time_t now = time(nullptr);
  if (was_interrupted == 0) {
    interrupted_at = now;
    was_interrupted = 1;
  } else if (now > interrupted_at + 1) {  // timeout(1) sends each signal twice at once
    signal(signal_number, SIG_DFL);
    raise(signal_number);
  }
}

}  // namespace

void catch_interrupts() {
  for (const int signal_number : {SIGINT, SIGTERM, SIGHUP})
    if (signal(signal_number, on_interrupt) == SIG_IGN)
      signal(signal_number, SIG_IGN);  // as nohup(1) requires
}

bool is_interrupted() {
  return was_interrupted != 0;
}

bool clear_interrupt() {
  return std::exchange(was_interrupted, 0) != 0;
}

void EventLoop::run() {
  stopped_ = false;
  while (!stopped_) {
    if (was_interrupted) throw Interrupted();
    turn();
  }
}

Time EventLoop::next_timer() const {
  const auto due = timers_.next_due();
  if (!due) throw std::logic_error("deadlock: no timer is pending, and the test has not ended");
  return *due;
}

void VirtualLoop::turn() {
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

void PollLoop::call_back(int fd) {
  const auto watch = watched_.find(fd);
  if (watch == watched_.end()) return;           // an earlier callback has removed it
  const auto on_ready = watch->second.on_ready;  // a copy, as it may remove itself
  on_ready();
}

Time RealLoop::now() const {
  return std::chrono::steady_clock::now().time_since_epoch();
}

void RealLoop::turn() {
  const std::vector<int> ready = ready_files(timers_.next_due().value_or(Time::max()) - now());
  for (const int fd : ready) call_back(fd);
  const Time start = now();
  if (const auto due = timers_.next_due()) lag_ = std::max(lag_, start - *due);
  while (const auto callback = timers_.pop_due(start)) callback();
}

}  // namespace eddy

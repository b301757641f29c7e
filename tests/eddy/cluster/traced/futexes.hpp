#pragma once

#include <linux/futex.h>

#include "tests/eddy/cluster/traced/traced_node.hpp"

namespace eddy {

/// Emulates futexes within one process, as the kernel would not report which threads it woke.
class Futexes {
 public:
  /// Performs the thread's futex(2) call, and completes the calls of the threads that it wakes.
  /// Returns the result, or nullopt if the thread must wait.
  std::optional<std::int64_t> emulate(TracedThread& thread, bool has_expired) {
    Registers& r = thread.registers;
    const auto operation = r[1] & FUTEX_CMD_MASK;
    const bool waits = operation == FUTEX_WAIT || operation == FUTEX_WAIT_BITSET;
    const bool requeues = operation == FUTEX_REQUEUE || operation == FUTEX_CMP_REQUEUE;
    const bool has_bits = operation == FUTEX_WAIT_BITSET || operation == FUTEX_WAKE_BITSET;
    const auto bits = has_bits ? static_cast<std::uint32_t>(r[5]) : ~0U;
    if (operation == FUTEX_WAKE_OP) return -ENOSYS;
    if (waits || operation == FUTEX_CMP_REQUEUE) {
      std::uint32_t value = 0;
      if (!read_memory(thread.tid, r[0], &value, sizeof value)) return -EFAULT;
      if (value != static_cast<std::uint32_t>(waits ? r[2] : r[5])) return -EAGAIN;
    }
    if (waits) {
      if (has_expired) return -ETIMEDOUT;
      waiters_.push_back({&thread, r[0], bits});
      return std::nullopt;
    }
    const auto to_wake = static_cast<std::int64_t>(static_cast<int>(r[2]));
    const auto to_move = requeues ? static_cast<std::int64_t>(static_cast<int>(r[3])) : 0;
    std::int64_t count = 0;
    for (Waiter& waiter : waiters_) {
      if (waiter.thread->pid != thread.pid || waiter.address != r[0] || !(waiter.bits & bits))
        continue;
      if (count >= to_wake + to_move) break;
      if (count < to_wake) {
        waiter.thread->complete_call(0);
        waiter.thread = nullptr;
      } else {
        waiter.address = r[4];
      }
      ++count;
    }
    remove(nullptr);
    return count;
  }

  /// Call when a thread stops waiting for any other reason.
  void remove(const TracedThread* thread) {
    std::erase_if(waiters_, [&](const Waiter& waiter) { return waiter.thread == thread; });
  }

 private:
  struct Waiter {
    TracedThread* thread;  ///< null once it has been woken
    std::uint64_t address;
    std::uint32_t bits;
  };

  std::vector<Waiter> waiters_;  ///< in order of arrival
};

}  // namespace eddy

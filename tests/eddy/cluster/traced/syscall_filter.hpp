#pragma once

// All system calls at which a node's threads stop. SyscallEmulator::begin_call() passes those
// for which it has no case to the kernel.

#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>

#include <cstdio>

#include "tests/eddy/cluster/traced/inspect.hpp"

namespace eddy::traced {

using Syscalls = std::vector<std::uint64_t>;

inline const Syscalls signalling_calls = {SYS_kill,   SYS_rt_sigqueueinfo,
                                          SYS_tkill,  SYS_rt_tgsigqueueinfo,
                                          SYS_tgkill, SYS_pidfd_send_signal};
// These wait for a socket, which may have a timeout.
inline const Syscalls sending_calls = {SYS_write, SYS_writev, SYS_sendto, SYS_sendmsg, SYS_connect};
inline const Syscalls receiving_calls = {SYS_read,    SYS_readv,  SYS_recvfrom,
                                         SYS_recvmsg, SYS_accept, SYS_accept4};
// These wait for files, and return 0 after their timeout.
inline const Syscalls polling_calls = {SYS_poll,        SYS_ppoll,      SYS_select,
                                       SYS_pselect6,    SYS_epoll_wait, SYS_epoll_pwait,
                                       SYS_epoll_pwait2};
// With write(), writev() and shared mappings, these are all the ways to change an open file.
inline const Syscalls file_changing_calls = {SYS_pwrite64,  SYS_pwritev,        SYS_pwritev2,
                                             SYS_ftruncate, SYS_fallocate,      SYS_sendfile,
                                             SYS_splice,    SYS_copy_file_range};
inline const Syscalls truncating_calls = {SYS_truncate, SYS_creat, SYS_openat2};
// Written data is durable when these calls return.
inline const Syscalls syncing_calls = {SYS_fsync, SYS_fdatasync, SYS_msync, SYS_sync, SYS_syncfs};
inline const Syscalls other_stopping_calls = {
    // clocks, random numbers, and the number of processors
    SYS_clock_gettime, SYS_gettimeofday, SYS_time, SYS_getrusage, SYS_getrandom,
    SYS_sched_getaffinity,
    // waits and timers
    SYS_nanosleep, SYS_clock_nanosleep, SYS_futex, SYS_rt_sigtimedwait, SYS_sched_yield, SYS_getpid,
    clock_call, SYS_timerfd_create, SYS_timerfd_settime, SYS_timerfd_gettime, SYS_setitimer,
    SYS_alarm, SYS_timer_settime,
    // may block, or wake another thread
    SYS_wait4, SYS_waitid, SYS_flock, SYS_pause, SYS_rt_sigsuspend, SYS_exit_group, SYS_close,
    SYS_dup2, SYS_dup3, SYS_shutdown, SYS_epoll_ctl};

/// Call in a forked process that is already traced. Some calls stop it only if `has_disk`.
inline void install_syscall_filter(bool has_disk) {
  std::vector<sock_filter> filter;
  const auto add = [&](int code, std::uint64_t value, std::uint8_t skip_if_false = 0) {
    filter.push_back(
        {static_cast<std::uint16_t>(code), 0, skip_if_false, static_cast<std::uint32_t>(value)});
  };
  const auto load = [&](std::size_t offset) { add(BPF_LD | BPF_W | BPF_ABS, offset); };
  const auto end_if = [&](int test, std::uint64_t value, std::uint32_t action) {
    add(BPF_JMP | test | BPF_K, value, 1);
    add(BPF_RET | BPF_K, action);
  };
  const auto end_if_argument = [&](long call, std::size_t index, int test, std::size_t value,
                                   std::uint32_t action) {
    add(BPF_JMP | BPF_JEQ | BPF_K, static_cast<std::size_t>(call), 4);
    load(offsetof(seccomp_data, args) + 8 * index);
    end_if(test, value, action);
    load(offsetof(seccomp_data, nr));
  };
  load(offsetof(seccomp_data, nr));
  // A non-blocking poll does not need to stop the thread.
  for (const long call : {SYS_epoll_wait, SYS_epoll_pwait})
    end_if_argument(call, 3, BPF_JEQ, 0, SECCOMP_RET_ALLOW);
  for (const Syscalls& calls : {other_stopping_calls, polling_calls, receiving_calls, sending_calls,
                                signalling_calls, file_changing_calls})
    for (const auto call : calls) end_if(BPF_JEQ, call, SECCOMP_RET_TRACE);
  // These may change whether reading standard input waits.
  end_if_argument(SYS_fcntl, 1, BPF_JEQ, F_SETFL, SECCOMP_RET_TRACE);
  end_if_argument(SYS_ioctl, 1, BPF_JEQ, FIONBIO, SECCOMP_RET_TRACE);
  // These wait for a lock, or limit later waits.
  end_if_argument(SYS_fcntl, 1, BPF_JEQ, F_SETLKW, SECCOMP_RET_TRACE);
  end_if_argument(SYS_fcntl, 1, BPF_JEQ, F_OFD_SETLKW, SECCOMP_RET_TRACE);
  end_if_argument(SYS_setsockopt, 2, BPF_JEQ, SO_RCVTIMEO, SECCOMP_RET_TRACE);
  end_if_argument(SYS_setsockopt, 2, BPF_JEQ, SO_SNDTIMEO, SECCOMP_RET_TRACE);
  for (const auto call : syncing_calls)  // without a disk they succeed, without any effect
    end_if(BPF_JEQ, call, has_disk ? SECCOMP_RET_TRACE : SECCOMP_RET_ERRNO);
  end_if_argument(SYS_mmap, 3, BPF_JSET, MAP_SHARED, SECCOMP_RET_TRACE);
  if (has_disk) {
    for (const auto call : truncating_calls) end_if(BPF_JEQ, call, SECCOMP_RET_TRACE);
    end_if_argument(SYS_open, 1, BPF_JSET, O_TRUNC, SECCOMP_RET_TRACE);
    end_if_argument(SYS_openat, 2, BPF_JSET, O_TRUNC, SECCOMP_RET_TRACE);
    end_if(BPF_JEQ, SYS_io_setup, SECCOMP_RET_ERRNO | ENOSYS);  // the disk would miss its writes
  }
  end_if(BPF_JEQ, SYS_sched_setaffinity, SECCOMP_RET_ERRNO);  // it succeeds, without any effect
  end_if(BPF_JEQ, SYS_io_uring_setup, SECCOMP_RET_ERRNO | ENOSYS);
  add(BPF_RET | BPF_K, SECCOMP_RET_ALLOW);
  const sock_fprog program = {static_cast<unsigned short>(filter.size()), filter.data()};
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 ||
      prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) != 0) {
    std::perror("eddy: cannot install a seccomp filter");
    _exit(127);  // an exception would unwind eddy's stack in this forked process
  }
}

}  // namespace eddy::traced

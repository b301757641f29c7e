// restricted SYSTEM COMMAND...: runs a command under a seccomp filter that denies what the system
// denies. scripts/test_restricted.sh lists the systems. This is an imitation, not a sandbox.

#include <linux/filter.h>
#include <linux/sched.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>
#include <cstdio>
#include <string_view>
#include <vector>

namespace {

using Filter = std::vector<sock_filter>;

void deny(Filter& filter, std::initializer_list<unsigned> calls, unsigned error) {
  for (const unsigned call : calls) {
    filter.push_back(BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)));
    filter.push_back(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, call, 0, 1));
    filter.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | error));
  }
}

void deny_namespaces(Filter& filter) {
  constexpr unsigned flags = CLONE_NEWCGROUP | CLONE_NEWIPC | CLONE_NEWNET | CLONE_NEWNS |
                             CLONE_NEWPID | CLONE_NEWUSER | CLONE_NEWUTS;
  deny(filter, {SYS_unshare, SYS_setns}, EPERM);
  // A filter cannot read the flags of clone3. With this error, programs fall back on clone.
  deny(filter, {SYS_clone3}, ENOSYS);
  filter.push_back(BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)));
  filter.push_back(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_clone, 0, 3));
  filter.push_back(BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, args)));
  filter.push_back(BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, flags, 0, 1));
  filter.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EPERM));
}

/// Returns an empty filter for an unknown system.
Filter denials_of(std::string_view system) {
  Filter filter;
  if (system == "ubuntu") deny(filter, {SYS_mount}, EACCES);
  if (system == "docker" || system == "no-ptrace") {
    deny(filter, {SYS_mount, SYS_personality, SYS_pidfd_getfd, SYS_kcmp, SYS_io_uring_setup},
         EPERM);
    deny_namespaces(filter);
  }
  if (system == "no-ptrace")
    deny(filter, {SYS_ptrace, SYS_process_vm_readv, SYS_process_vm_writev}, EPERM);
  return filter;
}

}  // namespace

int main(int argc, char** argv) {
  Filter filter = denials_of(argc > 2 ? argv[1] : "");
  if (filter.empty()) {
    std::fputs("Usage: restricted docker|ubuntu|no-ptrace COMMAND...\n", stderr);
    return 254;
  }
  filter.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW));
  const sock_fprog program = {static_cast<unsigned short>(filter.size()), filter.data()};
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 ||
      prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) != 0) {
    std::perror("restricted: cannot install the filter");
    return 255;
  }
  execvp(argv[2], argv + 2);
  std::perror(argv[2]);
  return 127;
}

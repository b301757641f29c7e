#pragma once

// The differences between x86-64 and 64-bit ARM: registers, system calls and a few instructions.

#include <elf.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/user.h>

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace eddy::traced {

constexpr int no_syscall = 60'000;  ///< a number that no system call has
/// With this call, the clock's code tells the tracer that a thread is spinning on the clock.
constexpr int clock_call = no_syscall + 9;

template <class T>
std::string bytes_of(const T& value) {
  return {reinterpret_cast<const char*>(&value), sizeof value};
}

#ifdef __x86_64__

/// The address of the ClockPage in a node. No program uses it.
constexpr std::uint64_t page_address = 0x7e0000000000;

/// The registers of a stopped thread. [0] to [5] are the arguments of its system call.
struct Registers : user_regs_struct {
  auto& operator[](int i) {
    unsigned long long* const arguments[] = {&rdi, &rsi, &rdx, &r10, &r8, &r9};
    return *arguments[i];
  }
  auto& result() { return rax; }
  std::uint64_t call() const { return orig_rax; }
  /// Sets up a system call. `instruction` is the address of a syscall instruction.
  void begin_call(std::uint64_t instruction, std::uint64_t number) {
    rip = instruction;
    rax = number;
  }
  /// Returns the address of the syscall instruction that the thread has just executed.
  std::uint64_t call_instruction() const { return rip - 2; }
  /// Makes the kernel run another call than the one that the thread has entered, or none for -1.
  void replace_call(pid_t /*tid*/, int number) { orig_rax = static_cast<std::uint64_t>(number); }
};

[[gnu::always_inline]] inline void call_tracer() {
  long number = clock_call;
  asm volatile("syscall" : "+a"(number) : : "rcx", "r11", "memory");
}

/// Returns the code of a function that makes a system call, with the instruction at `call_offset`.
inline std::string syscall_stub(std::uint32_t number) {
  return "\xb8" + bytes_of(number) + "\x0f\x05\xc3";  // mov $number, %eax; syscall; ret
}
constexpr std::uint64_t call_offset = 5;

inline std::string jump_to(std::uint64_t address) {
  return "\x48\xb8" + bytes_of(address) + "\xff\xe0";  // movabs $address, %rax; jmp *%rax
}

/// The code with which Go's cputicks() reads the cycle counter, and replacements that return 0 (xor
/// %eax, %eax; cltd; nop ...).
const std::vector<std::pair<std::string, std::string>> cycle_counters = {
    {"\x0f\x01\xf9\x48\xc1\xe2\x20", "\x31\xc0\x99\x90\x90\x90\x90"},           // rdtscp; shl
    {"\x0f\xae\xf0\x0f\xae\xe8\x0f\x31", "\x31\xc0\x99\x90\x90\x90\x90\x90"}};  // fences; rdtsc

#else

constexpr std::uint64_t page_address = 0x7000000000;  // some kernels have only 39 bits

struct Registers : user_regs_struct {
  auto& operator[](int i) { return regs[i]; }
  auto& result() { return regs[0]; }  // also the first argument
  std::uint64_t call() const { return regs[8]; }
  void begin_call(std::uint64_t instruction, std::uint64_t number) {
    pc = instruction;
    regs[8] = number;
  }
  std::uint64_t call_instruction() const { return pc - 4; }
  void replace_call(pid_t tid, int number) {
    const iovec data = {&number, sizeof number};
    ptrace(PTRACE_SETREGSET, tid, NT_ARM_SYSTEM_CALL, &data);
  }
};

constexpr int SYS_alarm = no_syscall + 1, SYS_dup2 = no_syscall + 2,
              SYS_epoll_wait = no_syscall + 3, SYS_pause = no_syscall + 4,
              SYS_poll = no_syscall + 5, SYS_select = no_syscall + 6, SYS_time = no_syscall + 7,
              SYS_open = no_syscall + 8, SYS_creat = no_syscall + 10;

[[gnu::always_inline]] inline void call_tracer() {
  asm volatile("mov x8, %0; svc #0" : : "i"(clock_call) : "x0", "x8", "memory");
}

inline std::string syscall_stub(std::uint32_t number) {
  const std::uint32_t code[] = {0xd503245f,                // bti c
                                0xd2800008 | number << 5,  // mov x8, #number
                                0xd4000001,                // svc #0
                                0xd65f03c0};               // ret
  return bytes_of(code);
}
constexpr std::uint64_t call_offset = 8;

inline std::string jump_to(std::uint64_t address) {
  const std::uint32_t code[] = {0xd503245f,   // bti c
                                0x58000050,   // ldr x16, the address that follows this code
                                0xd61f0200};  // br x16
  return bytes_of(code) + bytes_of(address);
}

const std::vector<std::pair<std::string, std::string>> cycle_counters;  // Go uses the clock

#endif

}  // namespace eddy::traced

#pragma once

// Access to another thread: its memory, its registers, its program, and its files in /proc.

#include <fstream>

#include "tests/eddy/cluster/os.hpp"
#include "tests/eddy/cluster/traced/processor.hpp"

namespace eddy::traced {

inline bool read_memory(pid_t tid, std::uint64_t address, void* data, std::size_t size) {
  const iovec here = {data, size};
  const iovec there = {reinterpret_cast<void*>(address), size};
  return process_vm_readv(tid, &here, 1, &there, 1, 0) == static_cast<ssize_t>(size);
}

inline void write_memory(pid_t tid, std::uint64_t address, std::string_view bytes) {
  const iovec here = {const_cast<char*>(bytes.data()), bytes.size()};
  const iovec there = {reinterpret_cast<void*>(address), bytes.size()};
  process_vm_writev(tid, &here, 1, &there, 1, 0);
}

inline Registers get_registers(pid_t tid) {
  Registers registers = {};
  const iovec data = {&registers, sizeof registers};
  ptrace(PTRACE_GETREGSET, tid, NT_PRSTATUS, &data);
  return registers;
}

inline void set_registers(pid_t tid, const Registers& registers) {
  const iovec data = {const_cast<Registers*>(&registers), sizeof registers};
  ptrace(PTRACE_SETREGSET, tid, NT_PRSTATUS, &data);
}

/// Reads a timespec, or a timeval if the unit is 1 us.
inline Time read_time(pid_t tid, std::uint64_t address, Time unit = Time(1)) {
  std::int64_t parts[2] = {};
  read_memory(tid, address, parts, sizeof parts);
  if (parts[0] >= Time::max() / 1s) return Time::max();
  return parts[0] * 1s + parts[1] * unit;
}

inline void write_time(pid_t tid, std::uint64_t address, Time time, Time unit = Time(1)) {
  const std::int64_t parts[2] = {time / 1s, time % 1s / unit};
  if (address != 0) write_memory(tid, address, bytes_of(parts));
}

inline std::string proc_path(pid_t tid, std::string_view name) {
  return fmt::format("/proc/{}/{}", tid, name);
}

inline std::string fd_path(pid_t tid, std::uint64_t fd) {
  return proc_path(tid, "fd/" + std::to_string(fd));
}

/// Returns the name of the file behind a descriptor, such as "socket:[123]".
inline std::string file_of(pid_t tid, std::uint64_t fd) {
  std::error_code closed;
  return std::filesystem::read_symlink(fd_path(tid, fd), closed);
}

inline bool has_in_first_bytes(const std::string& file, std::size_t count, std::string_view text) {
  std::string bytes(count, '\0');
  std::ifstream(file, std::ios::binary).read(bytes.data(), std::ssize(bytes));
  return bytes.find(text) != std::string::npos;
}

/// A line of /proc/TID/maps.
struct Mapping {
  std::uint64_t begin = 0, end = 0, offset = 0;
  std::string permissions;
  std::string file;  ///< empty if the memory is anonymous
};

inline std::istream& operator>>(std::istream& maps, Mapping& mapping) {
  char dash = 0;
  maps >> std::hex >> mapping.begin >> dash >> mapping.end >> mapping.permissions >> mapping.offset;
  std::getline(maps, mapping.file);
  mapping.file.erase(0, mapping.file.find('/'));  // the device and the inode
  return maps;
}

/// A file in /proc/TID whose lines have the form "label: number".
class ProcFile {
 public:
  ProcFile(pid_t tid, std::string_view name) {
    std::getline(std::ifstream(proc_path(tid, name)), text_, '\0');
  }

  std::uint64_t number(const std::string& label, int base, std::uint64_t if_missing = 0) const {
    const std::size_t at = text_.find(label + ':');
    if (at == std::string::npos) return if_missing;
    return std::strtoull(&text_[at + label.size() + 1], nullptr, base);
  }

 private:
  std::string text_;
};

/// Returns the bit of a signal in the sets of /proc/TID/status.
constexpr std::uint64_t signal_bit(int signal) {
  return 1ULL << (signal - 1);
}

/// Returns the set of signals that would run a handler, or stop or kill the process.
inline std::uint64_t effective_signals(const ProcFile& status) {
  std::uint64_t ignored = status.number("SigIgn", 16);
  for (const int signal : {SIGCHLD, SIGURG, SIGWINCH, SIGCONT})  // ignored by default
    ignored |= signal_bit(signal) & ~status.number("SigCgt", 16);
  return ~ignored & ~status.number("SigBlk", 16);
}

}  // namespace eddy::traced

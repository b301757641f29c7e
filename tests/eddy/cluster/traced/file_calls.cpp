#include "tests/eddy/cluster/traced/file_calls.hpp"

#include <sys/mman.h>

#include <sstream>

namespace eddy {
namespace {

namespace fs = std::filesystem;

/// After this many calls that took no time, a thread may be polling a file, and others may run.
constexpr int max_file_calls = 10'000;

/// Returns the descriptor of the file that a call may change, if any.
std::optional<std::uint64_t> changed_fd(std::uint64_t call, Registers& r) {
  if (call == SYS_mmap) return r[4];
  if (call == SYS_splice || call == SYS_copy_file_range) return r[2];
  if (call == SYS_write || call == SYS_writev || contains(file_changing_calls, call)) return r[0];
  return std::nullopt;
}

/// Called when a call returns that may have changed a file in the node's directory.
void record_change(TracedThread& thread, Disk& disk) {
  Registers& r = thread.registers;
  const std::uint64_t call = thread.syscall;
  const std::uint64_t fd = changed_fd(call, r).value_or(0);
  const std::string file = fd_path(thread.tid, fd);
  if (call == SYS_ftruncate) return disk.record_truncation();
  if (call == SYS_mmap) return disk.record_write(file);

  const ProcFile info(thread.tid, "fdinfo/" + std::to_string(fd));
  auto end = static_cast<off_t>(info.number("pos", 10));
  std::uint64_t flags = info.number("flags", 8);
  if (call == SYS_pwritev2 && r[5] & (RWF_DSYNC | RWF_SYNC)) flags |= O_DSYNC;
  if (call == SYS_pwritev2 && r[5] & RWF_APPEND) flags |= O_APPEND;
  const bool has_offset = call == SYS_pwrite64 || call == SYS_pwritev || call == SYS_pwritev2;
  const auto count = static_cast<off_t>(get_registers(thread.tid).result());
  if (const auto offset = static_cast<off_t>(r[3]); has_offset && offset >= 0) end = offset + count;
  if (flags & O_APPEND) end = static_cast<off_t>(fs::file_size(file));
  std::optional<Disk::Range> range;
  if (has_offset || call == SYS_write || call == SYS_writev) range = {end - count, end};
  if (count < 0) return;
  disk.record_write(file, range);
  if (flags & O_DSYNC) disk.sync(file, range);
}

/// msync() with MS_SYNC: syncs the parts of files that have shared mappings at these addresses.
void sync_mappings(const TracedThread& thread, Disk& disk, off_t address, off_t size) {
  const off_t page_bytes = getpagesize();
  const off_t address_end = address + (size + page_bytes - 1) / page_bytes * page_bytes;
  std::ifstream maps(proc_path(thread.tid, "maps"));
  for (std::string line; std::getline(maps, line);) {
    off_t begin = 0, end = 0, offset = 0;
    char dash = 0;
    std::string permissions;
    std::istringstream(line) >> std::hex >> begin >> dash >> end >> permissions >> offset;
    if (!permissions.ends_with('s') || end <= address || begin >= address_end) continue;
    const std::string file = line.substr(std::min(line.find('/'), line.size()));
    if (!file.ends_with(" (deleted)"))
      disk.sync(file, Disk::Range{offset + std::max(address, begin) - begin,
                                  offset + std::min(address_end, end) - begin});
    else if (file.starts_with(thread.node.directory))  // it may have another name
      disk.sync_all();
  }
}

}  // namespace

bool begin_file_call(TracedThread& thread) {
  Registers& r = thread.registers;
  TracedNode& node = thread.node;
  const std::uint64_t call = thread.syscall;
  const std::optional<std::uint64_t> changed = changed_fd(call, r);
  if (!changed && call != SYS_read) return false;
  const std::uint64_t fd = changed.value_or(r[0]);
  const bool may_be_file = fd > STDERR_FILENO || (changed && node.disk);
  std::error_code closed;
  const bool is_file = may_be_file && fs::is_regular_file(fd_path(thread.tid, fd), closed);
  const std::string file = is_file ? file_of(thread.tid, fd) : "";
  const bool is_inside = file.starts_with(node.directory);
  if (is_inside && changed && node.disk) {
    thread.changes_file = true;
    thread.spin_count = 0;
    thread.resume(Until::end_of_syscall);
    return true;
  }
  const bool is_outside = !is_inside && !file.empty();
  if (!is_outside && (call == SYS_read || call == SYS_write || call == SYS_writev)) return false;
  if (file == "/proc/sys/kernel/random/uuid") node.nondeterminism = "reads " + file;
  const bool is_harmless = file.ends_with(" (deleted)") || file.starts_with("/proc/") ||
                           contains(file, "/__pycache__/") ||
                           (call == SYS_mmap && !(r[2] & PROT_WRITE));
  if (is_outside && changed && !is_harmless) node.outside_file = escape_controls(file);
  // These calls take no time and no random number: how many a program needs depends on the machine
  // (/proc/self/mountinfo) and on earlier runs (Python's __pycache__).
  thread.spin_count = node.page->spin_count = 0;
  ++thread.file_calls;
  if (thread.file_calls < max_file_calls)
    thread.keep_running();
  else
    thread.make_ready(max_file_calls * 1us);
  return true;
}

void update_disk(TracedThread& thread) {
  Registers& r = thread.registers;
  const std::uint64_t call = thread.syscall;
  use_disk(thread.node, [&](Disk& disk) {
    if (thread.changes_file) record_change(thread, disk);
    thread.changes_file = false;
    if (call == SYS_fsync || call == SYS_fdatasync) {
      disk.sync(fd_path(thread.tid, r[0]));
      thread.node.syncs_names |= fs::is_directory(fd_path(thread.tid, r[0]));
    } else if (call == SYS_sync || call == SYS_syncfs) {
      disk.sync_all();
      thread.node.syncs_names = true;
    }
    if (call == SYS_msync && r[2] & MS_SYNC && r[0] % getpagesize() == 0)  // otherwise EINVAL
      sync_mappings(thread, disk, static_cast<off_t>(r[0]), static_cast<off_t>(r[1]));
    if (call == SYS_open || call == SYS_openat || contains(truncating_calls, call))
      disk.record_truncation();
  });
}

void use_disk(const TracedNode& node, const std::function<void(Disk&)>& use) {
  try {
    if (node.disk) use(*node.disk);
  } catch (const fs::filesystem_error& error) {
    const std::string name = abbreviate(error.path1().lexically_relative(node.directory));
    node.host.fail(FailureKind::unreadable_file,
                   fmt::format("has a file or directory that power-failure cannot copy: {}: {}",
                               name, error.code().message()));
  }
}

}  // namespace eddy

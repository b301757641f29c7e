#pragma once

// System calls on regular files, and their effect on a node's Disk.

#include "tests/eddy/cluster/traced/traced_node.hpp"

namespace eddy {

/// With write(), writev() and shared mappings, these are all the ways to change an open file.
const Syscalls file_changing_calls = {SYS_pwrite64,  SYS_pwritev,        SYS_pwritev2,
                                      SYS_ftruncate, SYS_fallocate,      SYS_sendfile,
                                      SYS_splice,    SYS_copy_file_range};
const Syscalls truncating_calls = {SYS_truncate, SYS_creat, SYS_openat2};
/// Written data is durable when these calls return.
const Syscalls syncing_calls = {SYS_fsync, SYS_fdatasync, SYS_msync, SYS_sync, SYS_syncfs};

/// If the thread has entered a call on a regular file, lets it proceed and returns true.
bool begin_file_call(TracedThread& thread);
/// Call when the thread's system call returns.
void update_disk(TracedThread& thread);
/// Calls `use` if the node has a disk, and turns its errors into a NodeFailure.
void use_disk(const TracedNode& node, const std::function<void(Disk&)>& use);

}  // namespace eddy

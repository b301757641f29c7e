#pragma once

#include <sys/types.h>

#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "tests/eddy/check/text.hpp"
#include "tests/eddy/cluster/latency.hpp"

namespace eddy::traced {

/// Models what a power failure leaves of a directory:
/// - each file keeps its synced contents, and a random prefix of the later changes;
/// - the tree of names is the current one, or the one at the last sync of anything in it. A journal
///   such as that of ext4 or XFS commits these changes in order;
/// - a truncated file keeps its new length.
///
/// A `file` argument may be a link in /proc/PID/fd. All methods throw
/// std::filesystem::filesystem_error if they cannot read the directory.
class Disk {
 public:
  using Range = std::pair<off_t, off_t>;  ///< half-open range of offsets

  /// `directory` is a TemporaryDirectory's path.
  explicit Disk(std::filesystem::path directory) : directory_(std::move(directory)) {}

  /// Records a write for the next sync(), which reads only such ranges and appended bytes. Without
  /// a range, as for mmap(), every later sync() rereads the whole file.
  void record_write(const std::filesystem::path& file, std::optional<Range> range = {});
  /// Call when a file may have become shorter.
  void record_truncation();
  /// fsync() of a file or a directory. With a range: msync(), or a write with O_SYNC.
  void sync(const std::filesystem::path& file, std::optional<Range> range = {});
  void sync_all();

  /// Replaces the directory with what a power failure leaves, and returns the names that differ.
  /// Never writes to an existing file, because it may be a link to a file outside the directory.
  Strings lose_unsynced(Random& random);

 private:
  struct File;
  struct Entry {
    mode_t mode;
    std::shared_ptr<File> file;  ///< null unless it is a regular file
    std::string target;          ///< of a symbolic link

    bool operator==(const Entry&) const = default;
  };
  using Tree = std::map<std::string, Entry>;  ///< by relative path, so parents come first

  /// Returns null unless the path leads to a regular file.
  std::shared_ptr<File> find_file(const std::filesystem::path& path);
  Tree scan(const std::filesystem::path& subdirectory = "");

  std::filesystem::path directory_;
  /// By inode. Includes files that may get a name here later, such as those from O_TMPFILE.
  std::map<std::pair<dev_t, ino_t>, std::shared_ptr<File>> files_;
  Tree synced_tree_;
};

}  // namespace eddy::traced

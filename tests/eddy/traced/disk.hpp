#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "tests/eddy/net/choices.hpp"

namespace eddy {

/// Knows what a power failure would leave of the files in a folder:
/// - what a file had when it was last synced, and a random first part of what was written since;
/// - the names of files (new, renamed, deleted) as they are, or as they were when a file or a
///   folder was last synced. A journal, such as that of ext4 or XFS, writes them in order;
/// - the new length of a file that was truncated.
class Disk {
 public:
  explicit Disk(std::filesystem::path folder) : folder_(std::move(folder)) {}

  /// To be called when fsync() ends, and with `writes_through` after open() with O_SYNC: what is
  /// written to the file from then on is on the disk at once. `file` may be a link to it.
  void sync(const std::filesystem::path& file, bool writes_through = false);
  void sync_all();
  /// To be called when a file may have become shorter.
  void truncate();

  /// Leaves the files as a power failure would. Returns the names of those that have changed.
  std::vector<std::string> lose_unsynced(Random& random);

 private:
  struct File;
  using Files = std::map<std::string, std::shared_ptr<File>>;  ///< by name

  Files find_files() const;

  std::filesystem::path folder_;
  Files files_;  ///< at the last sync
};

}  // namespace eddy

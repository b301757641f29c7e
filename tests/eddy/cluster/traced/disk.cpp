#include "tests/eddy/cluster/traced/disk.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <cstring>
#include <fstream>
#include <set>

#include "tests/eddy/cluster/os.hpp"

namespace eddy::traced {
namespace {

/// Disks write a sector completely or not at all.
constexpr off_t sector_bytes = 512;

/// The contents of a file by offset. Sectors that contain only zeros are left out.
using Sectors = std::map<off_t, std::string>;

[[noreturn]] void throw_file_error(const fs::path& path) {
  throw fs::filesystem_error("", path, std::error_code(errno, std::generic_category()));
}

/// Discards the bytes from `size` on.
void truncate_sectors(Sectors& sectors, off_t size) {
  sectors.erase(sectors.lower_bound(size), sectors.end());
  const auto last = sectors.find(size - size % sector_bytes);
  if (last == sectors.end()) return;
  std::fill(last->second.begin() + size % sector_bytes, last->second.end(), '\0');
  if (last->second.find_first_not_of('\0') == std::string::npos) sectors.erase(last);
}

}  // namespace

/// The file stays open, so that its inode number is not reused after it is deleted.
struct Disk::File {
  explicit File(const fs::path& first_path)
      : path(first_path), fd(open(path.c_str(), O_RDONLY | O_CLOEXEC)) {
    if (fd < 0) throw_file_error(path);
  }
  ~File() { close(fd); }
  File(const File&) = delete;
  File& operator=(const File&) = delete;

  struct stat status() const {
    struct stat result = {};
    fstat(fd, &result);
    return result;
  }

  /// Reads the sectors that overlap the range, and skips holes.
  Sectors read(off_t begin, off_t end) const {
    static constexpr char zeros[sector_bytes] = {};
    Sectors sectors;
    for (off_t at = begin; (at = lseek(fd, at, SEEK_DATA)) >= 0 && at < end;) {
      at -= at % sector_bytes;
      char chunk[32 * sector_bytes] = {};
      if (pread(fd, chunk, sizeof chunk, at) < 0) throw_file_error(path);
      for (char* data = chunk; data < std::end(chunk) && at < end; data += sector_bytes) {
        if (std::memcmp(data, zeros, sector_bytes) != 0)
          sectors.emplace_hint(sectors.end(), at, std::string(data, sector_bytes));
        at += sector_bytes;
      }
    }
    return sectors;
  }

  void truncate() {
    synced_size = std::min(synced_size, status().st_size);
    truncate_sectors(synced, synced_size);
  }

  void sync(off_t begin, off_t end) {
    begin -= begin % sector_bytes;
    end = std::min(end, status().st_size);
    if (begin >= end) return;
    if (begin > synced_size) written.emplace_back(synced_size, begin);
    synced.erase(synced.lower_bound(begin), synced.lower_bound(end));
    synced.merge(read(begin, end));
    synced_size = std::max(synced_size, end);
  }

  void sync() {
    truncate();
    sync(is_tracked ? synced_size : 0, status().st_size);
    for (const auto& [begin, end] : std::exchange(written, {})) sync(begin, end);
  }

  /// Syncs a random prefix of the unsynced changes: overwritten sectors, then appended bytes.
  /// Returns whether any remain.
  bool sync_random_prefix(Random& random) {
    truncate();
    Sectors current = read(0, synced_size);
    truncate_sectors(current, synced_size);
    Sectors overwritten;
    std::set_symmetric_difference(current.begin(), current.end(), synced.begin(), synced.end(),
                                  std::inserter(overwritten, overwritten.end()));
    if (const auto kept = random.below(overwritten.size() + 1); kept < overwritten.size()) {
      sync(0, std::next(overwritten.begin(), static_cast<std::ptrdiff_t>(kept))->first);
      return true;
    }
    const auto appended = static_cast<std::uint64_t>(status().st_size - synced_size);
    sync(0, synced_size + static_cast<off_t>(random.below(appended + 1)));
    return synced_size < status().st_size;
  }

  void write_synced(const fs::path& copy) const {
    std::ofstream out(copy, std::ios::binary);
    for (const auto& [offset, sector] : synced) out.seekp(offset) << sector;
    if (!out.flush()) throw_file_error(path);
    fs::resize_file(copy, static_cast<std::uintmax_t>(synced_size));
  }

  fs::path path;  ///< for errors
  int fd;
  Sectors synced = {};
  off_t synced_size = 0;
  std::vector<Range> written = {};  ///< since the last sync()
  bool is_tracked = true;           ///< whether `written` is complete
  bool had_name = false;
};

std::shared_ptr<Disk::File> Disk::find_file(const fs::path& path) {
  struct stat status = {};
  if (stat(path.c_str(), &status) != 0 || !S_ISREG(status.st_mode)) return nullptr;
  const std::pair inode(status.st_dev, status.st_ino);
  if (!files_.contains(inode)) files_.emplace(inode, std::make_shared<File>(path));
  files_[inode]->had_name |= status.st_nlink > 0;
  return files_[inode];
}

Disk::Tree Disk::scan(const fs::path& subdirectory) {
  Tree tree;
  // Sorted, so that files get the same descriptors on every file system.
  for (const fs::path& path :
       std::set<fs::path>(fs::directory_iterator(directory_ / subdirectory), {})) {
    struct stat status = {};
    if (lstat(path.c_str(), &status) != 0) throw_file_error(path);
    const fs::path name = subdirectory / path.filename();
    tree[name] = {status.st_mode, S_ISREG(status.st_mode) ? find_file(path) : nullptr,
                  S_ISLNK(status.st_mode) ? fs::read_symlink(path) : ""};
    if (S_ISDIR(status.st_mode)) tree.merge(scan(name));
  }
  return tree;
}

void Disk::record_write(const fs::path& file, std::optional<Range> range) {
  const std::shared_ptr<File> found = find_file(file);
  if (found && !range) found->is_tracked = false;
  if (found && range && range->first < found->synced_size) found->written.push_back(*range);
}

void Disk::record_truncation() {
  for (const auto& [inode, file] : files_) file->truncate();
}

void Disk::sync(const fs::path& file, std::optional<Range> range) {
  const std::string path = (fs::is_symlink(file) ? fs::read_symlink(file) : file) / "";
  if (path.starts_with((directory_ / "").string()))
    synced_tree_ = scan();
  else
    record_write(file);  // writes elsewhere are not recorded
  if (const auto found = find_file(file))
    range ? found->sync(range->first, range->second) : found->sync();
  std::erase_if(files_, [](const auto& entry) {  // files that no name can reach any more
    return entry.second.use_count() == 1 && entry.second->had_name &&
           entry.second->status().st_nlink == 0;
  });
}

void Disk::sync_all() {
  sync(directory_);
  for (const auto& [inode, file] : files_) file->sync();
}

Strings Disk::lose_unsynced(Random& random) {
  const Tree before = scan();
  const Tree after = random.below(2) == 0 ? synced_tree_ : before;
  std::set<std::string> changed;
  std::map<File*, nlink_t> names_inside;
  for (const auto& [name, entry] : before) {
    ++names_inside[entry.file.get()];
    if (!after.contains(name) || after.at(name) != entry) changed.insert(name);
  }

  const TemporaryDirectory restored;
  std::map<File*, std::string> first_names;
  for (const auto& [name, entry] : after) {
    const fs::path path = restored.path() / name;
    File* const file = entry.file.get();
    if (!before.contains(name)) changed.insert(name);
    if (S_ISDIR(entry.mode)) {
      fs::create_directory(path);
    } else if (S_ISLNK(entry.mode)) {
      fs::create_symlink(entry.target, path);
    } else if (!file) {
      if (mknod(path.c_str(), entry.mode, 0) != 0) throw_file_error(directory_ / name);
    } else if (!first_names.emplace(file, name).second) {
      fs::create_hard_link(restored.path() / first_names[file], path);
    } else {
      if (file->status().st_nlink > names_inside[file]) file->sync();  // it has a link outside
      const bool loses_data = file->sync_random_prefix(random);
      if (loses_data) changed.insert(name);
      const std::string original = "/proc/self/fd/" + std::to_string(file->fd);
      if (!loses_data &&
          linkat(AT_FDCWD, original.c_str(), AT_FDCWD, path.c_str(), AT_SYMLINK_FOLLOW) == 0)
        continue;
      file->write_synced(path);
      chmod(path.c_str(), entry.mode);
    }
  }
  for (const auto& [name, entry] : after)  // last, as they may be read-only
    if (S_ISDIR(entry.mode)) chmod((restored.path() / name).c_str(), entry.mode);

  fs::rename(directory_, TemporaryDirectory().path());
  fs::rename(restored.path(), directory_);
  files_.clear();
  sync_all();
  return {changed.begin(), changed.end()};
}

}  // namespace eddy::traced

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fstream>
#include <functional>
#include <set>
#include <sstream>

#include "tests/catch.hpp"
#include "tests/eddy/cluster/os.hpp"
#include "tests/eddy/cluster/traced/disk.hpp"

using namespace eddy;
using traced::Disk;

namespace {

namespace fs = std::filesystem;

/// The contents of files by name; "/" for a directory, and "-> target" for a symbolic link.
using Listing = std::map<std::string, std::string>;
using Listings = std::set<Listing>;

void append_to(const fs::path& file, const std::string& text) {
  std::ofstream(file, std::ios::app) << text;
}

void overwrite(Disk& disk, const fs::path& file, off_t offset, const std::string& text) {
  std::fstream(file).seekp(offset) << text;
  disk.record_write(file, Disk::Range{offset, offset + std::ssize(text)});
}

Listing listing_of(const fs::path& root) {
  Listing listing;
  for (const auto& entry : fs::recursive_directory_iterator(root)) {
    std::ostringstream text;
    if (entry.is_symlink())
      text << "-> " << fs::read_symlink(entry).filename().string();
    else if (entry.is_directory())
      text << '/';
    else
      text << std::ifstream(entry.path()).rdbuf();
    listing[entry.path().lexically_relative(root)] = text.str();
  }
  return listing;
}

/// Everything that a power failure may leave after these steps.
Listings left_after(const std::function<void(Disk&, const fs::path& root)>& steps) {
  Listings all;
  for (std::uint64_t seed = 0; seed < 40; ++seed) {
    const TemporaryDirectory root;
    Disk disk(root.path());
    steps(disk, root.path());
    Random random(seed);
    disk.lose_unsynced(random);
    all.insert(listing_of(root.path()));
  }
  return all;
}

/// How many bytes this process has read so far.
long bytes_read() {
  std::string label;
  long count = 0;
  std::ifstream("/proc/self/io") >> label >> count;
  return count;
}

}  // namespace

TEST_CASE("a power failure keeps a first part of what was not synced") {
  CHECK(left_after([](Disk& disk, const fs::path& root) {
          append_to(root / "log", "a");
          disk.sync(root / "log");
          append_to(root / "log", "bc");
        }) == Listings{{{"log", "a"}}, {{"log", "ab"}}, {{"log", "abc"}}});
  CHECK(left_after([](Disk&, const fs::path& root) { append_to(root / "log", "a"); }) ==
        Listings{{}, {{"log", ""}}, {{"log", "a"}}});
}

TEST_CASE("a power failure keeps or loses whole sectors that were overwritten") {
  const std::string a(512, 'a'), b(512, 'b'), zeros(512, '\0');
  CHECK(left_after([&](Disk& disk, const fs::path& root) {
          append_to(root / "db", a + a + a);
          disk.sync(root / "db");
          overwrite(disk, root / "db", 0, b);
          disk.sync(root / "db");
          overwrite(disk, root / "db", 512, zeros + b);
        }) == Listings{{{"db", b + a + a}}, {{"db", b + zeros + a}}, {{"db", b + zeros + b}}});
}

TEST_CASE("after a power failure a file may have its old name, and a new one may be empty") {
  const auto replaced = [](bool syncs_file, bool syncs_directory) {
    return left_after([&](Disk& disk, const fs::path& root) {
      append_to(root / "file", "old");
      disk.sync(root / "file");
      append_to(root / "new", "n");
      if (syncs_file) disk.sync(root / "new");
      fs::rename(root / "new", root / "file");
      if (syncs_directory) disk.sync(root);
    });
  };
  CHECK(replaced(true, true) == Listings{{{"file", "n"}}});
  CHECK(replaced(true, false) == Listings{{{"file", "n"}}, {{"file", "old"}, {"new", "n"}}});
  CHECK(replaced(false, false) == Listings{{{"file", ""}}, {{"file", "n"}}, {{"file", "old"}}});
}

TEST_CASE("a power failure undoes directories and symbolic links, and renames directories whole") {
  CHECK(left_after([](Disk& disk, const fs::path& root) {
          fs::create_directory(root / "work");
          append_to(root / "work/data", "x");
          disk.sync(root / "work/data");
          fs::rename(root / "work", root / "done");
          fs::create_symlink("done", root / "current");
        }) == Listings{{{"work", "/"}, {"work/data", "x"}},
                       {{"done", "/"}, {"done/data", "x"}, {"current", "-> done"}}});
}

TEST_CASE("a power failure affects read-only files, and keeps permissions and hard links") {
  std::set<std::uintmax_t> sizes;
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    const TemporaryDirectory root;
    const fs::path directory = root.path() / "directory", file = directory / "file";
    Disk disk(root.path());
    fs::create_directory(directory);
    append_to(file, "x");
    fs::create_hard_link(file, root.path() / "link");
    chmod(file.c_str(), 0440);
    chmod(directory.c_str(), 0550);
    disk.sync(directory);
    Random random(seed);
    disk.lose_unsynced(random);
    sizes.insert(fs::file_size(file));
    CHECK(fs::status(file).permissions() == fs::perms(0440));
    CHECK(fs::status(directory).permissions() == fs::perms(0550));
    CHECK(fs::equivalent(file, root.path() / "link"));
  }
  CHECK(sizes == std::set<std::uintmax_t>{0, 1});
}

TEST_CASE("a file that was synced elsewhere keeps its contents when it is moved in") {
  const TemporaryDirectory outside;
  CHECK(left_after([&](Disk& disk, const fs::path& root) {
          append_to(outside.path() / "new", "x");
          disk.sync(outside.path() / "new");
          disk.sync(root);
          fs::rename(outside.path() / "new", root / "file");
          disk.sync(root);
        }) == Listings{{{"file", "x"}}});
}

TEST_CASE("a power failure changes nothing outside the directory") {
  const TemporaryDirectory outside;
  append_to(outside.path() / "file", "precious");
  left_after([&](Disk& disk, const fs::path& root) {
    fs::create_directory(root / "directory");
    append_to(root / "directory/file", "own");
    append_to(root / "file", "own");
    fs::create_hard_link(outside.path() / "file", root / "hard link");
    disk.sync(root);
    fs::remove_all(root / "directory");
    fs::remove(root / "file");
    fs::create_directory_symlink(outside.path(), root / "directory");
    fs::create_symlink(outside.path() / "file", root / "file");
  });
  CHECK(listing_of(outside.path()) == Listing{{"file", "precious"}});
}

TEST_CASE("a sync reads only what was written, or in a mapped file what is not a hole") {
  const TemporaryDirectory root;
  const fs::path dense = root.path() / "dense", sparse = root.path() / "sparse";
  Disk disk(root.path());
  append_to(dense, std::string(1 << 22, 'x'));
  disk.sync(dense);
  const long before = bytes_read();
  overwrite(disk, dense, 1 << 20, "y");
  append_to(dense, "z");
  disk.sync(dense);
  append_to(sparse, "x");
  fs::resize_file(sparse, 1 << 27);
  disk.record_write(sparse);
  disk.sync(sparse);
  CHECK(bytes_read() - before < 1 << 20);
}

TEST_CASE("a temporary directory is removed although a subdirectory is read-only") {
  fs::path path;
  {
    const TemporaryDirectory root;
    path = root.path();
    fs::create_directories(path / "closed/read-only");
    append_to(path / "closed/read-only/file", "x");
    chmod((path / "closed/read-only").c_str(), 0500);
    chmod((path / "closed").c_str(), 0);
  }
  CHECK(!fs::exists(path));
}

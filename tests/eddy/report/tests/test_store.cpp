#include <unistd.h>

#include <fstream>

#include "tests/catch.hpp"
#include "tests/eddy/check/text.hpp"
#include "tests/eddy/report/store.hpp"

using namespace eddy;
namespace fs = std::filesystem;

namespace {

struct StoreDirectory {
  StoreDirectory() { fs::create_directories(path); }
  ~StoreDirectory() { fs::remove_all(path); }
  fs::path path = fs::temp_directory_path() / ("eddy-store-" + std::to_string(getpid()));
};

}  // namespace

TEST_CASE("a store has a directory for each test, and a link to the latest") {
  const StoreDirectory directory;
  for (int i = 0; i < 2; ++i)
    write_file(create_store_directory(directory.path, "echo") / "run", std::to_string(i));
  CHECK(std::distance(fs::directory_iterator(directory.path / "echo"), {}) == 2);
  const fs::path latest = directory.path / "latest";
  CHECK(read_file(latest / "run") == "1");
}

TEST_CASE("a file that cannot be written leaves nothing behind") {
  const StoreDirectory directory;
  write_file(directory.path / "a", "text");
  CHECK(read_file(directory.path / "a") == "text");
  fs::create_directory(directory.path / "taken");
  CHECK_THROWS_WITH(write_file(directory.path / "taken", "text"),
                    "cannot write " + (directory.path / "taken").string() + ": Is a directory");
  CHECK(std::distance(fs::directory_iterator(directory.path), fs::directory_iterator()) == 2);
  const fs::path missing = directory.path / "none" / "a";
  CHECK_THROWS_WITH(write_file(missing, "text"),
                    "cannot write " + missing.string() + ": No such file or directory");
}

TEST_CASE("a store that cannot be created is named") {
  const StoreDirectory directory;
  std::ofstream(directory.path / "file") << "no directory";
  CHECK_THROWS_WITH(
      create_store_directory(directory.path / "file", "echo"),
      "cannot write " + (directory.path / "file/echo").string() + ": Not a directory");
}

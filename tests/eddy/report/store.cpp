#include "tests/eddy/report/store.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <ctime>
#include <fstream>
#include <iostream>
#include <stdexcept>
#include <system_error>

namespace eddy {
namespace {

namespace fs = std::filesystem;

/// Returns the local time to the millisecond, as in 20261123T221044.123.
std::string time_stamp() {
  const auto now = std::chrono::system_clock::now();
  const std::time_t seconds = std::chrono::system_clock::to_time_t(now);
  char stamp[32];
  std::strftime(stamp, sizeof stamp, "%Y%m%dT%H%M%S", std::localtime(&seconds));
  return fmt::format("{}.{:03}", stamp,
                     now.time_since_epoch() / std::chrono::milliseconds(1) % 1000);
}

}  // namespace

Store::Store(const fs::path& root, const std::string& workload)
    : directory_(root / workload / time_stamp()) {
  is_usable_ = attempt([&] {
    fs::create_directories(root / workload);
    if (fs::create_directory(directory_)) return;
    directory_ += fmt::format("-{}", getpid());  // another trial began in the same millisecond
    fs::create_directory(directory_);
  });
  // Replace the link atomically: another trial may be doing the same.
  const fs::path link = root / fmt::format("latest.{}", getpid());
  attempt([&] {
    fs::create_symlink(workload / directory_.filename(), link);
    fs::rename(link, root / "latest");
  });
  unlink(link.c_str());  // in case it could not be renamed
}

bool Store::attempt(const std::function<void()>& write) {
  if (!is_usable_) return false;
  try {
    write();
    return true;
  } catch (const fs::filesystem_error& error) {
    const fs::path& path = error.path2().empty() ? error.path1() : error.path2();
    std::cerr << "eddy: cannot write " << path.string() << ": " << error.code().message() << '\n';
  } catch (const std::runtime_error& error) {
    std::cerr << "eddy: " << error.what() << '\n';
  }
  has_failed_ = true;
  return false;
}

std::string read_file(const fs::path& path) {
  std::ifstream in(path, std::ios::binary);
  if (!in) throw std::runtime_error("cannot open " + path.string());
  std::string text(fs::file_size(path), '\0');
  if (!in.read(text.data(), static_cast<std::streamsize>(text.size())))
    throw std::runtime_error("cannot read " + path.string());
  return text;
}

void write_file(const fs::path& path, const std::string& text) {
  const fs::path unfinished = fmt::format("{}.unfinished-{}", path.string(), getpid());
  errno = 0;
  std::ofstream file(unfinished, std::ios::binary);
  file << text;
  file.close();
  std::error_code error(errno == 0 ? EIO : errno, std::generic_category());
  if (file) fs::rename(unfinished, path, error);  // clears the error if it succeeds
  if (!error) return;
  std::error_code ignored;
  fs::remove(unfinished, ignored);
  throw std::runtime_error(fmt::format("cannot write {}: {}", path.string(), error.message()));
}

}  // namespace eddy

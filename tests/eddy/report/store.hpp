#pragma once

#include <filesystem>
#include <functional>
#include <string>

// Reads and writes the files in which trials are saved.

namespace eddy {

/// The directory of one trial: <root>/<workload>/<time>/. The symbolic link <root>/latest points to
/// it. Write errors are printed rather than thrown, so that the trial still reaches its verdict.
class Store {
 public:
  /// Creates the directory.
  Store(const std::filesystem::path& root, const std::string& workload);

  const std::filesystem::path& directory() const { return directory_; }

  /// Calls `write`, and returns whether it succeeded, that is, threw no std::runtime_error.
  bool attempt(const std::function<void()>& write);
  bool has_failed() const { return has_failed_; }
  void set_failed() { has_failed_ = true; }  ///< for an error in a forked process

 private:
  std::filesystem::path directory_;
  bool is_usable_ = true;  ///< false if the directory could not be created
  bool has_failed_ = false;
};

// These functions throw std::runtime_error with the name of the file and the reason.

std::string read_file(const std::filesystem::path& path);

inline std::string read_file_if_any(const std::filesystem::path& path) {
  return std::filesystem::exists(path) ? read_file(path) : "";
}

/// Creates or replaces the file atomically.
void write_file(const std::filesystem::path& path, const std::string& text);

}  // namespace eddy

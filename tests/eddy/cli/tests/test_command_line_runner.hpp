#pragma once

#include <sys/wait.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>

// EDDY is the path of the program.

namespace eddy {

/// Runs `eddy` in a directory of its own.
class CommandLine {
 public:
  CommandLine()
      : directory_(std::filesystem::temp_directory_path() / ("eddy-" + std::to_string(getpid()))) {
    std::filesystem::create_directories(directory_);
  }
  ~CommandLine() { std::filesystem::remove_all(directory_); }

  /// Returns the exit status. `under` precedes `eddy` on the command line.
  int run(const std::string& arguments, const std::string& under = "") {
    const std::string command = "cd " + directory_.string() + " && " + under + EDDY " " +
                                arguments + " > " + (directory_ / "output").string() + " 2>&1";
    const int status = std::system(command.c_str());
    return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
  }

  const std::filesystem::path& directory() const { return directory_; }

  /// What the last run printed.
  std::string output() const { return text_of("output"); }

  std::string text_of(const std::filesystem::path& file) const {
    std::ostringstream text;
    text << std::ifstream(directory_ / file).rdbuf();
    return text.str();
  }

  /// Writes a file that can be executed.
  void write(const std::filesystem::path& file, const std::string& text) const {
    std::filesystem::create_directories((directory_ / file).parent_path());
    std::ofstream(directory_ / file) << text;
    std::filesystem::permissions(directory_ / file, std::filesystem::perms::owner_all);
  }

 private:
  std::filesystem::path directory_;
};

}  // namespace eddy

#pragma once

#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>

#include "tests/eddy/cluster/os.hpp"

/// Runs a command as env(1) does, and discards its output. Returns whether its exit status is 0.
inline bool command_succeeds(eddy::Strings command) {
  command.insert(command.begin(), "/usr/bin/env");
  const int null = open("/dev/null", O_RDWR | O_CLOEXEC);
  eddy::ChildProcess process(command, {null, null, null});
  close(null);
  return process.terminate(std::chrono::hours(1)) == 0;
}

/// Whether there is a process with the word in its command line.
inline bool process_lives(const std::string& word) {
#ifdef __APPLE__
  return command_succeeds({"pgrep", "-f", word});
#else
  for (const auto& process : std::filesystem::directory_iterator("/proc")) {
    std::ostringstream command_line;
    command_line << std::ifstream(process.path() / "cmdline").rdbuf();
    if (command_line.str().find(word) != std::string::npos) return true;
  }
  return false;
#endif
}

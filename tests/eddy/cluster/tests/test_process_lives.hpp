#pragma once

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>

/// Whether there is a process with the word in its command line.
inline bool process_lives(const std::string& word) {
#ifdef __APPLE__
  // The first letter is in brackets, so that the shell's own command line does not match.
  const std::string pattern = '[' + word.substr(0, 1) + ']' + word.substr(1);
  return std::system(("pgrep -f '" + pattern + "' >/dev/null").c_str()) == 0;
#else
  for (const auto& process : std::filesystem::directory_iterator("/proc")) {
    std::ostringstream command_line;
    command_line << std::ifstream(process.path() / "cmdline").rdbuf();
    if (command_line.str().find(word) != std::string::npos) return true;
  }
  return false;
#endif
}

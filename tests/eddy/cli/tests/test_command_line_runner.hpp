#pragma once

#include <fstream>
#include <sstream>
#include <thread>

#include "tests/eddy/cluster/os.hpp"

// CMake defines EDDY and the other paths.

namespace eddy {

/// Returns whether the condition becomes true within two minutes.
inline bool eventually(const std::function<bool()>& condition) {
  for (int i = 0; i < 12'000 && !condition(); ++i) std::this_thread::sleep_for(10ms);
  return condition();
}

/// Runs `eddy` in a directory of its own. No shell is involved: split_words() turns a string into
/// the list of arguments. The project's path may contain spaces, so arguments name programs through
/// the links broken_node, careless_node, build/ and testdata/ in that directory.
class CommandLine {
 public:
  /// Runs in the new process, to change its streams, limits or environment.
  using Prepare = std::function<void()>;

  CommandLine() {
    fs::create_symlink(EDDY_BROKEN_NODE, directory() / "broken_node");
    fs::create_symlink(CARELESS_NODE, directory() / "careless_node");
    fs::create_symlink(BUILD, directory() / "build");
    fs::create_symlink(SOURCE "/tests/eddy/testdata", directory() / "testdata");
  }

  /// Connects a standard stream to a file.
  static Prepare redirect(int stream, const char* file) {
    const int mode = stream == STDIN_FILENO ? O_RDONLY : O_WRONLY | O_CREAT;
    return [=] { dup2(open(file, mode | O_CLOEXEC, 0600), stream); };
  }

  /// Returns the exit status, or -1 if a signal killed eddy.
  int run(const std::string& arguments, const Prepare& prepare = nullptr) {
    start(arguments, prepare);
    return wait();
  }

  void start(const std::string& arguments, const Prepare& prepare = nullptr) {
    Strings command = split_words(arguments);
    command.insert(command.begin(), EDDY);
    for (const char* file : {"output", "errors"}) fs::remove(directory() / file);
    process_.emplace([&]() -> int {
      fs::current_path(directory());
      signal(SIGINT, SIG_DFL);  // shells ignore it in background jobs
      redirect(STDIN_FILENO, "/dev/null")();
      redirect(STDOUT_FILENO, "output")();
      redirect(STDERR_FILENO, "errors")();
      if (prepare) prepare();
      exec_program(command, {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO});
    });
  }

  bool is_running() const { return process_ && !process_->has_exited(); }

  int wait() {
    const int status = process_->terminate(std::chrono::hours(1));
    return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
  }

  /// Sends a signal to eddy alone once it has printed the text, and waits for its end.
  int signal_after(const std::string& text, int signal_number) {
    eventually([&] { return contains(output(), text) || !is_running(); });
    kill(process_->pid(), signal_number);
    return wait();
  }

  const fs::path& directory() const { return directory_.path(); }

  /// What the last run printed: its standard output, and then its standard error.
  std::string output() const { return text_of("output") + text_of("errors"); }

  /// Returns the arguments of the `eddy test` that the last run printed as `again`.
  std::string again() const {
    const std::string text = output();
    const std::size_t begin = text.find(" test -w", text.find("\nagain "));
    return text.substr(begin, text.find('\n', begin) - begin);
  }

  std::string text_of(const fs::path& file) const {
    std::ostringstream text;
    text << std::ifstream(directory() / file).rdbuf();
    return text.str();
  }

  /// Writes a file that can be executed.
  void write(const fs::path& file, const std::string& text) const {
    fs::create_directories((directory() / file).parent_path());
    std::ofstream(directory() / file) << text;
    fs::permissions(directory() / file, fs::perms::owner_all);
  }

 private:
  TemporaryDirectory directory_;
  std::optional<ChildProcess> process_;
};

}  // namespace eddy

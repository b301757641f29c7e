#include "tests/eddy/workloads/program/run_program.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdio>
#include <cstring>
#include <memory>
#include <sstream>
#include <stdexcept>
#include <system_error>
#include <thread>

#include "tests/eddy/history/sentence.hpp"
#include "tests/eddy/time/scheduler.hpp"
#include "tests/platform.hpp"
#include "tests/process.hpp"

namespace eddy {
namespace {

using File = std::unique_ptr<std::FILE, int (*)(std::FILE*)>;

/// A file without a name that has this text, and is read from its beginning.
File temporary_file(const std::string& text) {
  File file(std::tmpfile(), std::fclose);
  if (!file || std::fwrite(text.data(), 1, text.size(), file.get()) < text.size() ||
      std::fflush(file.get()) != 0)
    throw_errno("cannot write a temporary file");
  lseek(fileno(file.get()), 0, SEEK_SET);
  return file;
}

/// The end of what a program wrote to its standard error.
std::string end_of(std::FILE* log) {
  std::string text(2000, ' ');
  std::fseek(log, 0, SEEK_END);
  std::fseek(log, -std::min(std::ftell(log), 2000L), SEEK_CUR);
  text.resize(std::fread(text.data(), 1, text.size(), log));
  while (text.ends_with('\n')) text.pop_back();
  return text.empty() ? "" : ":\n" + text;
}

}  // namespace

std::vector<std::string> run_program(std::vector<std::string> command, const std::string& input,
                                     std::size_t max_lines,
                                     std::optional<glomers::Time> time_limit) {
  constexpr std::size_t max_line_bytes = 1 << 20;
  // Files and not pipes: the program may write before it has read everything, or read nothing.
  const File in = temporary_file(input);
  const File log = temporary_file("");
  const Pipe out = make_pipe();
  std::vector<char*> words;
  for (std::string& word : command) words.push_back(word.data());
  words.push_back(nullptr);
  const pid_t pid = fork();
  if (pid < 0) throw_errno("fork");
  if (pid == 0) {
    end_with_parent();
    setpgid(0, 0);
    signal(SIGPIPE, SIG_DFL);
    dup2(fileno(in.get()), STDIN_FILENO);
    dup2(out.write_end, STDOUT_FILENO);
    dup2(fileno(log.get()), STDERR_FILENO);
    execv(words[0], words.data());
    const char* const hint =
        errno == ENOEXEC ? ": a script needs a first line such as #!/usr/bin/env python3" : "";
    dprintf(STDERR_FILENO, "cannot run it: %s%s\n", std::strerror(errno), hint);
    _exit(127);
  }
  setpgid(pid, pid);  // here, too, as the child may not have run yet
  close(out.write_end);

  std::string text;
  std::string fault;
  std::size_t lines = 0;
  bool has_ended = false;
  const auto started = std::chrono::steady_clock::now();
  const auto is_late = [&] {
    return time_limit && std::chrono::steady_clock::now() - started > *time_limit;
  };
  while (!has_ended && lines < max_lines && fault.empty() && !is_interrupted()) {
    if (is_late()) fault = fmt::format("has not printed enough within {} s", *time_limit / 1s);
    pollfd output = {out.read_end, POLLIN, 0};
    if (poll(&output, 1, 100) <= 0) continue;
    char buffer[1 << 16];
    const ssize_t count = read(out.read_end, buffer, sizeof buffer);
    has_ended = count <= 0;
    if (has_ended) break;
    text.append(buffer, static_cast<std::size_t>(count));
    lines += static_cast<std::size_t>(std::count(buffer, buffer + count, '\n'));
    if (text.size() > (lines + 1) * max_line_bytes) fault = "prints without newlines";
  }
  if (!has_ended) kill(-pid, SIGKILL);
  int status = 0;
  while (waitpid(pid, &status, WNOHANG) == 0) {  // it may close its output and live on
    if (is_late() && fault.empty()) fault = "has not ended";
    if (!fault.empty() || is_interrupted()) kill(-pid, SIGKILL);
    std::this_thread::sleep_for(1ms);
  }
  close(out.read_end);
  if (is_interrupted()) throw Interrupted();
  if (has_ended && fault.empty() && WIFSIGNALED(status))
    fault = std::string("was ended by a signal: ") + strsignal(WTERMSIG(status));
  else if (has_ended && fault.empty() && status != 0)
    fault = fmt::format("exited with status {} instead of 0", WEXITSTATUS(status));
  if (!fault.empty())
    throw std::invalid_argument(
        fmt::format("`{}` {}{}", joined(command, " "), fault, end_of(log.get())));

  std::vector<std::string> result;
  std::istringstream all(text);
  for (std::string line; std::getline(all, line);)
    if (has_ended || !all.eof()) result.push_back(line);  // the last one may be incomplete
  return result;
}

}  // namespace eddy

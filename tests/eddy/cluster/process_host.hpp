#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tests/eddy/cluster/node_host.hpp"
#include "tests/eddy/cluster/os.hpp"

namespace eddy {

/// A node in a process of its own, which reads and writes messages as lines of JSON. It leads a
/// process group, so that whatever it starts is paused and killed with it. It runs in a directory
/// of its own, which is empty at first and lives as long as this object. If it exits or prints
/// something else, the loop's run() throws NodeFailure.
class ProcessHost : public NodeHost {
 public:
  /// `command` is the program's absolute path and its arguments.
  ProcessHost(PollLoop& loop, std::vector<std::string> command, const std::string& id,
              const NodeLog::Options& log, OnMessage on_message);
  ~ProcessHost() override { kill(); }

  const std::string& id() const { return id_; }

  void start() override;
  void kill() override;
  void pause() override;
  void resume() override;
  void set_clock_rate(double rate) override;
  void deliver(const Message& message) override;
  std::deque<std::string> last_log_lines() const override { return log_.last_lines(); }
  bool has_read_all() const override;
  std::size_t unread_messages() const override { return unwritten_lines_; }
  std::string note() const override { return note_; }

  /// Throws NodeFailure.
  [[noreturn]] void fail(const char* kind, const std::string& cause, const std::string& line = "");

 protected:
  const std::filesystem::path& directory() const { return directory_.path(); }
  /// Starts the program in the node's directory, and returns its process id.
  virtual pid_t start_process(const std::vector<std::string>& command, Streams streams);
  /// Kills the process and everything that it started. If it is about to exit by itself, gives it
  /// time to do so. Returns its status, as waitpid() does.
  virtual int end_process(bool is_exiting);

  virtual void write_input();
  virtual void read_output();
  virtual void read_log();

 private:
  void handle_line(const std::string& line);
  void drain_and_fail();
  [[noreturn]] void handle_exit();
  void close_file(int& fd);
  void close_files();

  PollLoop& loop_;
  std::vector<std::string> command_;
  std::string id_;
  NodeLog log_;
  TemporaryDirectory directory_;
  OnMessage on_message_;

  std::optional<ChildProcess> process_;  ///< unless a subclass starts the process
  bool is_running_ = false;
  int input_fd_ = -1;
  int output_fd_ = -1;
  int log_fd_ = -1;
  int exit_fd_ = -1;                 ///< see open_process()
  std::size_t unwritten_lines_ = 0;  ///< in to_write_
  std::string to_write_;
  std::size_t written_ = 0;   ///< bytes of to_write_ that the pipe has taken
  std::string partial_line_;  ///< output that does not end with a newline yet
  std::string note_;
};

/// Reads a line of a node's output, with Maelstrom's rules: an object with strings `src` and
/// `dest`, any `body`, perhaps an integer `id`, and no other field. What follows the object does
/// not count, and sets `has_more`. An empty line is a message without `src` and `dest`. Throws
/// std::invalid_argument.
Message parse_output_line(std::string_view line, bool& has_more);

/// Explains why a script cannot run if the cause is its first line ("#!..."); the system only
/// reports that there is no such file. Empty if the line is fine, or if the program is not a
/// script.
std::string shebang_error(const std::string& bin);

}  // namespace eddy

#pragma once

// Runs a node as a child process that reads and writes messages as lines of JSON.

#include <optional>
#include <string>
#include <string_view>

#include "tests/eddy/cluster/node_host.hpp"
#include "tests/eddy/cluster/os.hpp"

namespace eddy {

/// The process leads a process group, so its children are paused and killed with it. Its working
/// directory starts out empty and lives as long as this object. If it exits or prints anything but
/// messages, the loop's run() throws NodeFailure.
class ProcessHost : public NodeHost {
 public:
  /// `command` is the program's absolute path and its arguments.
  ProcessHost(PollLoop& loop, Strings command, const std::string& id, const NodeLog::Options& log,
              OnMessage on_message);
  ~ProcessHost() override { kill(); }

  void start() override;
  void kill() override;
  void pause() override;
  void resume() override;
  void deliver(const Message& message) override;
  bool has_read_all() const { return to_write_.empty() && bytes_in(input_fd_) == 0; }
  std::size_t unread_messages() const override { return unwritten_lines_; }

 protected:
  Time now() const { return loop_.now(); }
  const std::filesystem::path& directory() const { return directory_.path(); }
  /// Starts the program in the node's directory, and returns its process id.
  virtual pid_t start_process(const Strings& command, StandardStreams streams);
  /// Kills the process group, after a grace period if `is_exiting`. Returns the waitpid() status.
  virtual int end_process(bool is_exiting);

  virtual void write_input();
  virtual void read_output();
  void read_log() override;

 private:
  bool is_running() const { return output_fd_ >= 0; }
  int shut_down(bool is_exiting);
  void handle_exit();
  void close_file(int& fd);

  PollLoop& loop_;
  Strings command_;
  TemporaryDirectory directory_;

  std::optional<ChildProcess> process_;  ///< unless a subclass starts the process
  int input_fd_ = -1;
  int output_fd_ = -1;
  int log_fd_ = -1;
  int exit_fd_ = -1;                 ///< see open_process()
  std::size_t unwritten_lines_ = 0;  ///< in to_write_
  std::string to_write_;
  std::size_t written_ = 0;   ///< bytes of to_write_ already written
  std::string partial_line_;  ///< output after the last newline
};

}  // namespace eddy

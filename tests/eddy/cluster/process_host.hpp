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
  ProcessHost(PollLoop& loop, NodeProgram program, const std::string& id,
              const NodeLog::Options& log, OnMessage on_message);
  ~ProcessHost() override { kill(); }

  void start() override;
  void kill() override;
  void pause() override;
  void resume() override;
  void deliver(const Message& message) override;
  bool has_read_all() const override { return !pipes_ || unread_input_bytes() == 0; }
  /// Returns how many bytes wait in the pipe of its STDOUT_FILENO or STDERR_FILENO.
  int unread_bytes(int stream) const {
    if (!pipes_) return 0;
    return bytes_in(stream == STDOUT_FILENO ? pipes_->ends().output : pipes_->ends().errors);
  }

 protected:
  Time now() const { return loop_.now(); }
  const std::filesystem::path& directory() const { return directory_.path(); }
  /// Starts the program in the node's directory, and returns its process id.
  virtual pid_t start_process(const NodeProgram& program, StandardStreams streams);
  /// Kills the process group, after a grace period if `is_exiting`. Returns the waitpid() status.
  virtual int end_process(bool is_exiting);

  virtual void write_input();
  virtual void read_output();
  void read_log() override;

 private:
  std::size_t unread_input_bytes() const {
    return pipes_->queued_bytes() + static_cast<std::size_t>(bytes_in(pipes_->ends().input));
  }
  int count_unread_messages() const override;
  int shut_down(bool is_exiting);
  void handle_exit();

  PollLoop& loop_;
  NodeProgram program_;
  TemporaryDirectory directory_;

  std::optional<ChildProcess> process_;   ///< unless a subclass starts the process
  std::optional<ChildPipes> pipes_;       ///< while the node runs
  int exit_fd_ = -1;                      ///< see open_process()
  std::vector<std::size_t> input_sizes_;  ///< of the messages to the node, in bytes
  std::size_t unread_bytes_at_exit_ = 0;
};

}  // namespace eddy

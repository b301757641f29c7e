#pragma once

// Runs a node as a child process in virtual time, using the protocol in glomers/lockstep.hpp.

#include <fstream>
#include <optional>
#include <string>
#include <string_view>

#include "tests/eddy/cluster/os.hpp"
#include "tests/eddy/cluster/stepped_host.hpp"

namespace eddy {

/// The process runs only while eddy waits for it. Its working directory starts out empty and lives
/// as long as this object. A call throws NodeFailure if the process exits, blocks, loops, or prints
/// anything but messages, and Interrupted after Ctrl-C. If that happens before the node has ever
/// been ready, the program may not implement the protocol, and start() throws
/// std::invalid_argument.
///
/// The input of the node's latest process is saved as <node>.steps beside its log. A debugger can
/// run the program on that file to repeat what the node did.
class LockstepHost : public SteppedHost {
 public:
  LockstepHost(const Options& options, NodeProgram program);

 private:
  void start_node(std::uint64_t seed, Time wall_clock_offset) override;
  void end_node() override;
  Step handle_message(const Message& message, Time now, Time received) override;
  Step run_due_timers(Time now) override;
  void read_log() override;

  Step run_step(const std::string& input);
  std::string exchange(std::string_view input, std::string_view expected,
                       std::vector<Message>& messages);
  void transfer();
  void check_progress(bool is_starting);

  NodeProgram program_;
  TemporaryDirectory directory_;
  std::string steps_path_;  ///< empty if the log is not saved
  std::ofstream steps_;
  std::optional<ChildPipes> pipes_;
  std::optional<ChildProcess> process_;
  bool has_been_ready_ = false;

  // How the current step has spent its real time.
  Time blocked_time_{0};
  std::optional<Time> initial_cpu_time_;
};

}  // namespace eddy

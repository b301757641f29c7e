#pragma once

#include "tests/eddy/cluster/node_host.hpp"
#include "tests/eddy/cluster/os.hpp"
#include "tests/eddy/cluster/traced/pacing.hpp"

namespace eddy::traced {

/// The virtual time at which a trial begins. Some programs treat time 0 as unset.
constexpr Time boot_time = 1000s;

/// Starts a node's process, and makes it see virtual time, and the same memory and random numbers
/// in each run.
class Launcher {
 public:
  /// The node runs in `directory`, and draws from `random`.
  Launcher(std::string directory, bool has_disk, Random& random);
  ~Launcher();

  /// Forks a traced process that runs `program`. Calls `follow` with its id, to handle its stops.
  /// Within its namespace, the program has the id `own_pid`.
  void launch(const NodeProgram& program, StandardStreams streams, pid_t own_pid,
              const std::function<void(pid_t)>& follow);
  /// Call when a thread has stopped in execve(), before the new program runs.
  void patch_program(pid_t tid);
  /// Call before a process may read /dev/random or /dev/urandom.
  void fill_random_pipe();
  /// Creates a named pipe, in place of any earlier one with this name. Returns the address at which
  /// the node finds its path until the next call.
  std::uint64_t make_pipe_file(const std::string& name);
  ClockPage& clock_page() const { return *page_; }

 private:
  std::string directory_;
  bool has_disk_;
  Random& random_;
  TemporaryDirectory pipe_directory_;
  std::string random_pipe_ = pipe_directory_.path() / "random";  ///< replaces the random devices
  int random_fd_;
  int page_id_;  ///< shared memory id of `page_`
  ClockPage* page_;
};

}  // namespace eddy::traced

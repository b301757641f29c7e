#pragma once

#include "tests/eddy/loop.hpp"
#include "tests/eddy/options.hpp"
#include "tests/eddy/verdict.hpp"

namespace eddy {

/// One life of a node's process, which ends with this object. If the process exits or hangs,
/// NodeFailure is thrown, from these methods or from the loop.
class NodeProcess {
 public:
  struct Setup {
    std::string id;
    std::string directory;  ///< for ID.log, and in virtual time ID.replay
    std::function<void(const std::string& line)> on_output;
    Random random;    ///< used only in virtual time
    Time wall_clock;  ///< at the start, in virtual time
  };

  /// Starts the program in lockstep if the loop is virtual, and else as Maelstrom does. Throws
  /// UsageError if the program cannot run in that way.
  static std::unique_ptr<NodeProcess> start(Loop& loop, const Options& options, Setup setup);

  virtual ~NodeProcess() = default;

  virtual void deliver(const std::string& line) = 0;
  virtual void pause() = 0;
  virtual void resume() = 0;

  /// The output that no newline has followed yet.
  const std::string& partial_line() const { return process_.partial_line(); }

  bool has_replied_to_init = false;

 protected:
  NodeProcess(Loop& loop, const Options& options, Setup setup, Strings extra_environment);

  std::string file(const char* extension) const {
    return text(setup_.directory, '/', setup_.id, extension);
  }

  /// In lockstep, a node can only fail on its latest input. In real time, we cannot know which
  /// input it was handling, so we keep the last few.
  void remember_input(const std::string& line);

  /// Throws NodeFailure, with the last inputs as details.
  [[noreturn]] void fail(const std::string& kind, const std::string& what) const;

  Loop& loop_;
  const Options& options_;
  Setup setup_;
  const std::string working_directory_ = std::filesystem::temp_directory_path();
  Process process_;
  std::deque<std::string> last_inputs_;
};

}  // namespace eddy

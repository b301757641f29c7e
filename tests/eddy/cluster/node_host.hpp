#pragma once

#include <deque>
#include <fstream>
#include <functional>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "glomers/message.hpp"
#include "glomers/random.hpp"

namespace eddy {

using glomers::Message;

/// A node exited, did not start, or broke the protocol. what() names the node, the reason, the line
/// that it printed, and the last lines of its log.
struct NodeFailure : std::runtime_error {
  NodeFailure(std::string what_kind, std::string node_id, const std::string& cause,
              const std::string& line, const std::deque<std::string>& last_log_lines);

  std::string kind;  ///< what happened, in a word: "exited"
  std::string node;
};

/// Appended to the cause of a failure for which Maelstrom does not end the test.
inline constexpr const char* maelstrom_goes_on =
    "\n  (Maelstrom would go on without a word, and ignore what the node prints from here on)";

/// What one node writes to its standard error.
class NodeLog {
 public:
  struct Options {
    /// The log is written to <node>.log there, and the node's files are left in <node>/. Empty: no
    /// files.
    std::string directory;
    bool show = false;  ///< also print it on eddy's own standard error
    /// Called for each line that last_lines() may have; may be null.
    std::function<void(const std::string& node, const std::string& line)> on_line = nullptr;
  };

  NodeLog(const std::string& node, const Options& options);

  /// Adds text, which need not be whole lines.
  void write(std::string_view text);

  /// Says that the node is about to get a message.
  void on_message();

  /// The last 20 lines, each cut off after 64 KiB. If the node has written more since its last
  /// message, then the first and the last ones: some languages print an error before its trace,
  /// others after it. Lines of Maelstrom's Go library that only repeat a message are left out.
  std::deque<std::string> last_lines() const;

 private:
  std::string node_;
  Options options_;
  std::ofstream file_;
  std::string unfinished_;
  std::deque<std::string> lines_;   ///< the last ones
  std::vector<std::string> first_;  ///< the first ones since the last message
  std::size_t since_message_ = 0;   ///< how many have come since then
};

/// Runs a node, either in a process of its own or in eddy's.
class NodeHost {
 public:
  /// Called for each message that the node sends.
  using OnMessage = std::function<void(Message message)>;

  virtual ~NodeHost() = default;

  /// Starts a new node, without any state of an earlier one but its files.
  virtual void start() = 0;
  virtual void kill() = 0;
  /// Takes from the files of a dead node what it had not synced, as a power failure does. Returns
  /// the names of those that have changed.
  virtual std::vector<std::string> lose_unsynced() { return {}; }
  /// Stops the node until resume(). Messages wait.
  virtual void pause() = 0;
  virtual void resume() = 0;
  /// The speed of the node's clock; 1 is correct.
  virtual void set_clock_rate(double rate) = 0;
  /// Replaces the generator of the node's random delays, if its steps take virtual time.
  virtual void reseed(glomers::Random) {}

  virtual void deliver(const Message& message) = 0;

  virtual std::deque<std::string> last_log_lines() const = 0;
  /// Whether the node has read all its input.
  virtual bool has_read_all() const { return true; }
  /// How many delivered messages do not fit into the node's input yet.
  virtual std::size_t unread_messages() const { return 0; }
  /// What the user should know about the node's output, to be printed after its name; or empty.
  virtual std::string note() const { return ""; }
  /// Output of the node that does not yet end with a newline.
  virtual std::string unfinished_line() const { return ""; }
};

/// Creates the host of the node with this id.
using MakeHost =
    std::function<std::unique_ptr<NodeHost>(const std::string& id, NodeHost::OnMessage)>;

}  // namespace eddy

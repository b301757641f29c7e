#pragma once

// The interface through which a cluster runs one node, and helpers for its implementations.

#include <cmath>
#include <deque>
#include <fstream>
#include <functional>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

#include "tests/eddy/check/json.hpp"
#include "tests/eddy/cluster/event_loop.hpp"
#include "tests/eddy/cluster/latency.hpp"

namespace eddy {

enum class FailureKind {
  death,
  stuck,       ///< blocked, or in an infinite loop
  flood,       ///< more input or output than eddy can buffer
  bad_output,  ///< a line that is not a message
  bad_address,
  bad_start,  ///< no valid reply to `init` or to a setup request
  other
};

/// A node exited, failed to start, or violated the protocol. what() is a message for the user.
struct NodeFailure : std::runtime_error {
  /// `text` follows the node's name.
  NodeFailure(const std::string& id, const std::string& text, FailureKind how)
      : std::runtime_error("node " + id + ' ' + text), kind(how), node(id) {}

  FailureKind kind;
  std::string node;
  /// Tells deaths apart: a hash of the exit, the logged error and its place in the source.
  std::size_t fingerprint = 0;
  int unread_messages = 0;  ///< those that were delivered last, and that the node never read
};

/// Appended to the cause of a failure for which Maelstrom does not end the test.
inline const std::string maelstrom_continues =
    "\n  (Maelstrom would silently continue, and ignore all further output of the node)";

/// The standard error of one node.
class NodeLog {
 public:
  struct Options {
    std::string directory;  ///< where <node>.log is written; empty for no file
    bool show = false;      ///< also print it on eddy's own standard error
  };

  NodeLog(const std::string& node, const Options& options);

  /// Adds text, which need not be whole lines.
  void write(std::string_view text);

  /// Call before the node receives a message.
  void on_message() { lines_since_event_ = 0; }

  /// Returns the last 20 lines, each truncated to 64 KiB. If the node has written more than that
  /// since its last message or error, drops lines from the middle, so that a long stack trace does
  /// not push out its error. Omits routine lines, such as those of Maelstrom's Go library.
  std::deque<std::string> last_lines() const;

  /// Returns the first report of Go's race detector or of a sanitizer, with its place, or "".
  std::string sanitizer_report() const {
    return sanitizer_report_ +
           (contains(sanitizer_report_, report_place_) ? "" : " at " + report_place_);
  }

  /// Returns the first of the exceptions or panics that the node is least likely to have handled,
  /// or "".
  const std::string& exception() const { return exception_; }

 private:
  enum class Severity { none, mentioned, with_traceback, uncaught };

  void look_for_exception();

  std::string node_;
  Options options_;
  std::ofstream file_;
  std::string unfinished_;
  std::deque<std::string> last_lines_;
  std::size_t lines_since_event_ = 0;  ///< since the last message or error
  std::string exception_;
  Severity severity_ = Severity::none;  ///< of `exception_`
  bool has_dead_thread_ = false;
  std::string sanitizer_report_;
  std::string report_place_;
};

struct NodeProgram {
  Strings command;         ///< the program's absolute path, and its arguments
  Strings variables = {};  ///< NAME=VALUE; these override the host's
};

/// Runs one node.
class NodeHost {
 public:
  /// Called for each message that the node sends.
  using OnMessage = std::function<void(Message message)>;

  NodeHost(const std::string& id, const NodeLog::Options& log, OnMessage on_message)
      : id_(id), log_(id, log), on_message_(std::move(on_message)) {}
  virtual ~NodeHost() = default;

  const std::string& id() const { return id_; }
  const NodeLog& log() const { return log_; }

  /// Starts the node. Only its files survive from earlier starts.
  virtual void start() = 0;
  virtual void kill() = 0;
  /// Discards a dead node's unsynced writes. Returns the names of the files that changed.
  virtual Strings lose_unsynced() { return {}; }
  /// Stops the node until resume(). Its messages are buffered.
  virtual void pause() = 0;
  virtual void resume() = 0;
  /// Sets the speed of the node's clock; 1 is correct.
  virtual void set_clock_rate(double) { throw std::logic_error("skew requires --simulate"); }
  /// Replaces the generator of the node's random delays, if its steps take virtual time.
  virtual void reseed(Random) {}

  virtual void deliver(const Message& message) = 0;

  /// Whether the node has read all its input, as far as the host can tell.
  virtual bool has_read_all() const { return true; }
  /// Returns a warning to print after the node's name, or "".
  virtual std::string note() const { return note_; }

  /// Throws a NodeFailure that shows the cause, any offending output, and the end of the log.
  [[noreturn]] void fail(const std::string& cause, const std::string& line = "",
                         FailureKind kind = FailureKind::other);

 protected:
  /// Appends the node's new output to the log.
  virtual void read_log() {}
  /// Returns how many messages the node has not begun to read, as far as the host can tell.
  virtual int count_unread_messages() const { return 0; }

  /// Returns the message as a line of the node's input, with its newline.
  static std::string format_input(const Message& message);
  /// Returns the message in a line of the node's output, or calls fail().
  Message parse_output(const std::string& line);
  /// Calls fail() for a process that has ended with this status of waitpid().
  [[noreturn]] void fail_exit(int status, const std::string& unfinished_line);

  const std::string id_;
  NodeLog log_;
  const OnMessage on_message_;

 private:
  std::string note_;
};

/// Parses a line of a node's output by Maelstrom's rules: an object with the strings `src` and
/// `dest`, any `body`, an optional integer `id`, and no other field. Ignores text after the object,
/// and sets `has_trailing_text` if there is any. An empty line yields an empty `src` and `dest`.
/// Throws std::invalid_argument.
Message parse_output_line(std::string_view line, bool& has_trailing_text);

/// Creates the host of the node with this id.
using MakeHost =
    std::function<std::unique_ptr<NodeHost>(const std::string& id, NodeHost::OnMessage)>;

/// The wall-clock time at time 0: 2035-01-01T00:00:00Z. Trials must not depend on the real date.
/// This one is later than any epoch that a program's author chose, and still fits into 31 bits.
constexpr Time first_wall_clock = std::chrono::seconds(2051222400);
/// After a restart a node's wall clock may be wrong by this much.
constexpr Time max_wall_clock_step = std::chrono::seconds(10);

/// A node's clock in virtual time. It may run too fast or too slow.
class SkewedClock {
 public:
  /// Converts between the event loop's time and the time on this clock.
  Time to_local(Time now) const { return shown_then_ + scaled(now - set_at_, rate_); }
  Time to_global(Time shown) const { return set_at_ + scaled(shown - shown_then_, 1 / rate_); }

  /// Makes the clock count from zero again. Returns the time that it showed.
  Time restart(Time now) {
    set_rate(rate_, now);
    return std::exchange(shown_then_, Time(0));
  }

  /// A rate of 1 is correct.
  void set_rate(double rate, Time now) {
    shown_then_ = to_local(now);
    set_at_ = now;
    rate_ = rate;
  }

 private:
  static Time scaled(Time span, double factor) {
    return Time(std::llround(static_cast<double>(span.count()) * factor));
  }

  double rate_ = 1;
  Time set_at_{0};      ///< true time when the rate was set
  Time shown_then_{0};  ///< time on this clock when the rate was set
};

}  // namespace eddy

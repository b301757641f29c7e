#pragma once

// The part of a run that explains a finding. It is chosen by times and nodes alone, because eddy
// cannot know why a node has sent a message.

#include "tests/eddy/run.hpp"

namespace eddy {

/// Operations, messages and faults of a run, to which it points.
struct Trace {
  struct Line {
    Time time;
    std::string text;
    std::variant<const Op*, const MessageRecord*, const Fault*> subject;
    std::string arrival = {};  ///< continues the text of a message, where no arrow shows it
  };

  std::vector<const Op*> ops;
  std::vector<const MessageRecord*> messages;
  std::vector<const Fault*> faults;
  std::size_t omitted_messages = 0;  ///< that would have made it too long

  /// In the order of time. An operation has two. Values are shortened to this many bytes.
  std::vector<Line> lines(std::size_t max_value_size) const;
  std::string to_text(std::size_t max_value_size) const;
};

/// At most 25 lines: the finding's operations, the messages that matter, those that went the other
/// way, and the faults meanwhile. The messages that matter are those
///
///   - from the node of one operation to the node of another, from the start of the first to the
///     end of the second,
///   - between a node and the services while its operation is in progress, and
///   - if the finding involves only one node, all of its other messages during that time.
Trace trace_of(const Finding& finding, const Run& run);

/// The finding's problem and what became of the messages that matter, in one sentence.
std::string summary_of(const Finding& finding, const Run& run);

/// A few operations and messages from the middle of a run.
Trace sample_of(const Run& run);

Trace whole_trace(const Run& run);

/// With microseconds, as in "0.100250 s".
std::string format_time(Time time);

}  // namespace eddy

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tests/eddy/run/options.hpp"

namespace eddy {

// What an explored test does: the script of its operations, and the schedule, which says where the
// run deviates from the regular one.

struct ScriptedOperation {
  std::size_t thread;  ///< of the client
  Invocation invocation;
  Time wait{0};  ///< the minimum time since the previous operation started
};

using ClientScript = std::vector<ScriptedOperation>;

/// A tiny test whose schedules are all run.
struct ExploredTest {
  TestOptions options;  ///< schedules may deviate until its time limit
  ClientScript script;
  Time long_fault = 1s;  ///< how long a node is cut off, paused or dead
};

/// Generates operations and assigns them to the threads round-robin. The first two are conflicting
/// writes, and all use the same keys: a few operations of the usual load would rarely interact.
ClientScript generate_script(const TestOptions& options, std::size_t count);

/// Returns a short script that contains each type of operation.
ClientScript example_script(const TestOptions& options);

/// Parses operations such as "n0 broadcast 1; wait 5000; n1 read": a node, an operation and its
/// value as JSON. A node's clients take turns, unless one is named: "n0/1" is the second client of
/// n0. Throws UsageError, with an example for the workload.
ClientScript parse_script(const TestOptions& options, const std::string& text);
std::string to_string(const TestOptions& options, const ClientScript& script);

/// What may happen at a choice point instead of the regular event. schedule.cpp describes each one.
enum class Deviation : std::uint8_t {
  lost,
  duplicated,
  overtaken,
  overdue,
  timer_first,
  cut,
  deaf,
  mute,
  paused,
  killed,
  dead,
  crashed,
  early,
  late
};

std::string to_string(Deviation deviation);

/// The faults of --nemesis that allow some deviation.
Strings explorable_faults();

/// Returns those of the deviations that these faults allow. `early` and `late` are always allowed.
std::vector<Deviation> filter_deviations(std::vector<Deviation> deviations, const Strings& faults);

/// "n1's read to n0 #2 is lost", if `event` is "n1's read to n0 #2". `sees_timers` is false
/// for processes, which do not report their timers.
std::string describe(Deviation deviation, const std::string& event, const std::string& node,
                     Time fault_time, bool sees_timers);

struct Choice {
  std::uint32_t point;  ///< the choice point, counted from 0 in the order of the run
  Deviation deviation;

  bool operator==(const Choice&) const = default;
};

/// Choices in ascending order of their points. The regular schedule has none.
using Schedule = std::vector<Choice>;

/// "12:lost,31:killed"; "regular" for the empty schedule.
std::string to_string(const Schedule& schedule);

/// Throws UsageError.
Schedule parse_schedule(const std::string& text);

}  // namespace eddy

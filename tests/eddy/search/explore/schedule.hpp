#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tests/eddy/check/faults.hpp"
#include "tests/eddy/cluster/event_loop.hpp"

// A schedule says where an explored trial deviates from the regular order of events, in which
// nothing goes wrong. The moments at which it may deviate are its choice points.

namespace eddy {

/// An alternative to the regular event at a choice point. schedule.cpp describes each one.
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
  crash_stopped,
  early,
  late
};

std::string to_string(Deviation deviation);
/// Returns nothing for a mere change of timing.
std::optional<FaultKind> fault_of(Deviation deviation);

/// The faults of --nemesis that allow some deviation.
FaultKinds explorable_faults();

/// Returns those of the deviations that these faults allow. `early` and `late` are always allowed.
std::vector<Deviation> filter_deviations(std::vector<Deviation> deviations,
                                         const FaultKinds& faults);

/// "n1's read to n0 #2 is lost", if `event` is "n1's read to n0 #2". `sees_timers` is false for
/// processes, which do not report their timers.
std::string describe(Deviation deviation, const std::string& event, const std::string& node,
                     Time fault_time, bool sees_timers);

struct Choice {
  std::uint32_t point;  ///< the choice point, counted from 0 in the order of the trial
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

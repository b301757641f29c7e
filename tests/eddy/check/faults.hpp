#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tests/eddy/check/history.hpp"

// The faults that a history records. Checkers use them to decide what a node can be blamed for.

namespace eddy {

/// Which data must survive when nodes crash.
enum class CrashTolerance {
  none,       ///< a crash may lose acknowledged operations or stop progress
  survivors,  ///< what a surviving node has acknowledged or read reaches all survivors
  durable     ///< nothing acknowledged is lost
};
inline const std::vector<std::string> crash_tolerance_names = {"none", "survivors", "durable"};

/// The links that a fault has cut, as pairs (from, to).
using Cut = std::set<std::pair<std::string, std::string>>;

/// A fault's effect on each node, worded to follow "n0 was": "cut off from n1 n2", "dead". The key
/// "" stands for all nodes.
using Effects = std::map<std::string, std::string>;

enum class FaultKind {
  partition,
  one_way,
  stall,
  loss,
  duplicate,
  reorder,
  hold,
  slow,
  services,
  pause,
  kill,
  skew,
  power_failure,
  crash_stop,
};

using FaultKinds = std::vector<FaultKind>;

/// Describes a kind of fault, and how a history records it.
struct FaultSpec {
  enum Trait {
    between_nodes = 1,        ///< needs at least two nodes
    stops = 2,                ///< stops nodes
    kills = 4,                ///< discards the nodes' memory
    loses_unsynced = 8,       ///< discards unsynced writes
    needs_virtual_time = 16,  ///< requires --simulate
    permanent = 32            ///< never ends
  };

  FaultKind kind;
  std::string name;    ///< the name for --nemesis
  std::string effect;  ///< as in Effects; empty if the fault cuts links
  int traits = 0;
  std::string begin_f = "start-" + name;  ///< the nemesis's ops that start and end it
  std::string end_f = "stop-" + name;

  bool has(Trait trait) const { return (traits & trait) != 0; }
};

const FaultSpec& fault_spec(FaultKind kind);

/// Returns all faults, in the order in which --help lists them.
FaultKinds all_faults();

Strings fault_names(const FaultKinds& faults = all_faults());
/// Throws std::invalid_argument if a name is unknown.
FaultKinds faults_named(const Strings& names);

/// Returns the fault that the op starts, or null.
const FaultSpec* fault_begun_by(const Op& op);

/// Returns those of the faults that have the trait.
FaultKinds faults_with(FaultSpec::Trait trait, FaultKinds faults);

/// One occurrence of a fault.
struct FaultSpan {
  const FaultSpec* spec;
  std::int64_t began_ns = 0;
  std::int64_t ended_ns = std::numeric_limits<std::int64_t>::max();  ///< max(): never
  Json value = nullptr;  ///< the value of the op that started it
  Effects effects = {};

  /// Returns "" if the fault did not affect the node, or if its effect is unknown.
  std::string effect_on(const std::string& node) const;
  bool has_ended() const { return ended_ns != std::numeric_limits<std::int64_t>::max(); }
  /// Whether the fault was active at any point in this interval.
  bool overlaps(std::int64_t begin_ns, std::int64_t end_ns) const {
    return began_ns <= end_ns && begin_ns < ended_ns;
  }
};

/// Returns the faults of the history, ordered by start time.
std::vector<FaultSpan> fault_spans(const History& history);

}  // namespace eddy

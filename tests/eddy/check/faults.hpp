#pragma once

#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tests/eddy/check/history.hpp"

// The faults that a history records. Checkers use them to decide what a node can be blamed for.

namespace eddy {

/// The links that a fault has cut: from, to.
using Cut = std::set<std::pair<std::string, std::string>>;

/// What a fault does to each node, to follow "n0 was": "cut off from n1 n2", "dead". The entry of
/// "" is for all nodes.
using Effects = std::map<std::string, std::string>;

/// A kind of fault, and how a history records it.
struct FaultKind {
  enum Trait {
    between_nodes = 1,    ///< it does nothing if there is only one
    only_loses = 2,       ///< lost messages are its only effect
    stops = 4,            ///< nodes do not run
    kills = 8,            ///< and lose their memory
    loses_unsynced = 16,  ///< and what they have not synced
    simulated = 32,       ///< it needs virtual time
    permanent = 64        ///< it never ends
  };

  std::string name;  ///< as --nemesis takes it
  std::function<Effects(const Json& value)> effects;
  int traits = 0;
  std::string begin_f = "start-" + name;  ///< the ops of the nemesis that begin and end it
  std::string end_f = "stop-" + name;

  bool has(Trait trait) const { return (traits & trait) != 0; }
};

/// The names of all faults, in the order of --help.
std::vector<std::string> fault_names();

/// Throws std::invalid_argument if the name is unknown.
const FaultKind& fault_kind(const std::string& name);

/// The kind of fault that the op begins; null if there is none.
const FaultKind* fault_begun_by(const Op& op);

/// Returns the named faults that have the trait.
std::vector<std::string> faults_with(FaultKind::Trait trait, std::vector<std::string> names);

/// A fault from its beginning to its end.
struct FaultSpan {
  const FaultKind* kind;
  std::int64_t began_ns = 0;
  std::int64_t ended_ns = std::numeric_limits<std::int64_t>::max();  ///< max(): never
  Json value = nullptr;  ///< what it does, as in the history
  Effects effects = {};

  /// Empty if the fault did not affect the node.
  std::string effect_on(const std::string& node) const;
  bool has_ended() const { return ended_ns != std::numeric_limits<std::int64_t>::max(); }
  /// Whether it was on at some time between these two.
  bool overlaps(std::int64_t begin_ns, std::int64_t end_ns) const {
    return began_ns <= end_ns && begin_ns < ended_ns;
  }
};

/// All faults of the history, in the order in which they began.
std::vector<FaultSpan> fault_spans(const History& history);

}  // namespace eddy

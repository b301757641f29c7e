#pragma once

// What a node declares about itself, so that eddy knows what to check.

#include <optional>
#include <string>

namespace glomers {

/// Which data survives when nodes crash.
enum class CrashTolerance {
  none,       ///< a crash may lose acknowledged operations or stop progress
  survivors,  ///< what a surviving node has acknowledged or read reaches all survivors
  durable     ///< nothing acknowledged is lost
};

struct Guarantees {
  CrashTolerance crash_tolerance = CrashTolerance::none;
  std::string consistency_model = {};  ///< the strongest that transactions satisfy, by eddy's name
};

/// The argument of Node::run(). It does not change how the node behaves.
struct Declaration {
  std::optional<Guarantees> guarantees = {};
  bool becomes_quiescent = false;  ///< the nodes stop sending messages when their clients do
};

}  // namespace glomers

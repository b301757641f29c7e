#pragma once

// Finds a module's global state, which simulated nodes would share if it were loaded only once.

#include <string>
#include <string_view>

namespace eddy {

struct ModuleState {
  /// The ways to isolate a node from the others, cheapest first.
  enum class Needs {
    nothing,
    own_copy,    ///< of the module, for its static variables
    own_process  ///< for state that a copy does not separate: thread_local, rand(), files
  };

  Needs needs = Needs::nothing;
  std::string reason = {};  ///< for the user: "uses `rand`"
};

/// Reads the symbol table of a module, given the contents of its file: 64-bit ELF or Mach-O. A
/// symbol does not show whether a variable ever changes, so every variable in writable memory
/// counts, unless it is in a namespace `shared_by_nodes`. A module whose symbols are missing or
/// cannot be read needs its own copy.
ModuleState analyze_module(std::string_view file);

}  // namespace eddy

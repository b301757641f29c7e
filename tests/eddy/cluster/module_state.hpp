#pragma once

#include <string>
#include <string_view>

namespace eddy {

/// The state of a node's module outside its Node, which simulated nodes would share if they all ran
/// the same loaded code.
struct ModuleState {
  /// What each start of a node needs so that it shares nothing. Ordered by cost.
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
ModuleState module_state(std::string_view file);

}  // namespace eddy

#pragma once

// Loads the module that glomers_node() builds beside a node's program, for simulation in eddy's own
// process.

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "glomers/node.hpp"
#include "tests/eddy/check/text.hpp"

namespace eddy {

/// Describes a module's global state, which simulated nodes would share if they ran the same loaded
/// code.
struct ModuleState {
  /// What a node needs to be isolated from the others, cheapest first.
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

/// Returns whether there is a module beside the program.
bool has_module(const std::string& bin);

/// Returns the module_state() of the program's module.
const ModuleState& cached_module_state(const std::string& bin);

/// Loads the program of a node from the module `bin`.so beside its executable. Throws
/// std::invalid_argument if there is none, or if it was built with another version of the library.
const glomers::Program& load_program(const std::string& bin);

/// Returns the function that installs the program's application, with these arguments, on a node.
/// Throws std::invalid_argument, also for arguments that the program does not accept.
///
/// Each node needs its own copy of the function, which must outlive it: if the module has static
/// variables, every call loads it afresh, and unloads what the previous call had loaded.
const glomers::Install& load_application(const std::string& bin, const Strings& arguments);

/// Returns the directory that contains this project's nodes, each named after its workload.
std::filesystem::path solutions_directory();

}  // namespace eddy

#pragma once

// Loads a node's module for simulation in eddy's own process. glomers_node() builds the module
// `bin`.so beside the executable `bin`.

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

#include "glomers/program.hpp"
#include "tests/eddy/check/text.hpp"

namespace eddy {

/// A module's global state, which simulated nodes would share if it were loaded only once.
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

struct Module {
  std::string contents;  ///< of its file
  ModuleState state;
  void* library = nullptr;                  ///< from dlopen(); never unloaded
  std::optional<glomers::Program> program;  ///< nullopt if this build of eddy cannot use the module
  std::string error;                        ///< why not
};

/// Returns null if the program has no module. The result is cached, and is never freed.
const Module* find_module(const std::string& bin);

/// Returns the function that installs the program's application, with these arguments, on a node.
/// Throws std::invalid_argument if the module cannot be loaded or rejects the arguments.
///
/// Each node needs its own copy of the function, which must outlive it: if the module has static
/// variables, every call loads it afresh, and unloads what the previous call had loaded.
glomers::Install load_application(const std::string& bin, const Strings& arguments);

/// Returns the directory that contains this project's nodes, each named after its workload.
std::filesystem::path solutions_directory();

}  // namespace eddy

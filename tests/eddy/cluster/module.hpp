#pragma once

// Loads a node's module for simulation in eddy's own process. glomers_node() builds the module
// `bin`.so beside the executable `bin`.

#include <filesystem>
#include <optional>
#include <string>

#include "glomers/program.hpp"
#include "tests/eddy/check/text.hpp"
#include "tests/eddy/cluster/module_state.hpp"

namespace eddy {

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
const glomers::Install& load_application(const std::string& bin, const Strings& arguments);

/// Returns the directory that contains this project's nodes, each named after its workload.
std::filesystem::path solutions_directory();

}  // namespace eddy

#pragma once

// Loads a node's module for simulation in eddy's own process. glomers_node() builds the module
// `bin`.so beside the executable `bin`. Each module is read only once.

#include <filesystem>
#include <string>

#include "glomers/program.hpp"
#include "tests/eddy/check/text.hpp"
#include "tests/eddy/cluster/module_state.hpp"

namespace eddy {

/// Returns null if the program has no module.
const ModuleState* cached_module_state(const std::string& bin);

/// Returns null if the program has no module, or if this build of eddy cannot load it.
const glomers::Program* load_program(const std::string& bin);

/// Returns the function that installs the program's application, with these arguments, on a node.
/// Throws std::invalid_argument if the module cannot be loaded or rejects the arguments.
///
/// Each node needs its own copy of the function, which must outlive it: if the module has static
/// variables, every call loads it afresh, and unloads what the previous call had loaded.
const glomers::Install& load_application(const std::string& bin, const Strings& arguments);

/// Returns the directory that contains this project's nodes, each named after its workload.
std::filesystem::path solutions_directory();

}  // namespace eddy

// glomers_node() (CMake) compiles this file with the source that defines node_program().

#include "glomers/program.hpp"
#include "glomers/version.hpp"

// eddy finds a module's static variables in its symbol table. If this name is not there, the module
// has been stripped.
static glomers::Program glomers_local_symbol() {
  return glomers::node_program();
}

extern "C" {
extern __attribute__((visibility("default"))) const glomers::ProgramModule glomers_module;
const glomers::ProgramModule glomers_module = {GLOMERS_BUILD_ID, &glomers_local_symbol};
}

int main(int argc, char** argv) {
  return glomers::run_program(glomers::node_program(), argc, argv);
}

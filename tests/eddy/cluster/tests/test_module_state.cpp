#include <fstream>
#include <sstream>

#include "tests/catch.hpp"
#include "tests/eddy/check/text.hpp"
#include "tests/eddy/cluster/module.hpp"

// CMake defines STATE_PROBES as the directory with the modules of broken_node/state_probe.cpp.

using namespace eddy;

TEST_CASE("each kind of state in a module is found") {
  using enum ModuleState::Needs;
  const auto state_of = [](const std::string& probe) {
    const Module* const found = find_module(STATE_PROBES "/" + probe);
    REQUIRE(found);
    return found->state;
  };
  CHECK(state_of("FUNCTION_LOCAL").needs == own_copy);
  CHECK(contains(state_of("FUNCTION_LOCAL").reason, "calls"));
  CHECK(state_of("INLINE_MEMBER").needs >= own_copy);
  CHECK(state_of("THREAD_LOCAL").needs == own_process);
  CHECK(state_of("RAND").needs == own_process);
  CHECK(state_of("SHARED").needs == nothing);
#ifdef __linux__
  CHECK(state_of("LIBRARY").needs == own_process);
  CHECK(contains(state_of("LIBRARY").reason, "libstate_library"));
#endif
}

TEST_CASE("a module whose symbols cannot be read is assumed to have static variables") {
  std::ostringstream contents;
  contents << std::ifstream(STATE_PROBES "/SHARED.so").rdbuf();
  std::string file = contents.str();
  CHECK(analyze_module(file.substr(0, 200)).needs == ModuleState::Needs::own_copy);
  for (std::size_t at = 0; (at = file.find("local_symbol", at)) != std::string::npos;)
    file[at] = 'x';
  CHECK(analyze_module(file).needs == ModuleState::Needs::own_copy);
}

TEST_CASE("the library and the solutions have no static variables, which slow down simulations") {
  for (const std::string workload :
       {"echo", "unique-ids", "broadcast", "g-counter", "kafka", "txn-rw-register"}) {
    const Module* const found = find_module(solutions_directory() / workload);
    REQUIRE(found);
    INFO(workload << " " << found->state.reason << ". Make it constexpr, or see common/README.md.");
    CHECK(found->state.needs == ModuleState::Needs::nothing);
  }
}

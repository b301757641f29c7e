# The functions that add tests. There are three levels, and each includes those before it:
#
#   ctest           the unit tests of the library and the nodes
#   ctest -C full   the tests of the scripts, the documents and eddy, as in scripts/test.sh
#   ctest -C slow   tests that sweep seeds, build other projects or hunt mutants
#
# ctest first builds the level's target: unit_tests, full_tests or slow_tests.

include(Catch)

add_custom_target(unit_tests)
add_custom_target(full_tests)
add_custom_target(slow_tests)
add_dependencies(full_tests unit_tests)
add_dependencies(slow_tests full_tests)

# A fixture would build the unit tests too late, because ctest gets their names from the programs.
configure_file(${CMAKE_CURRENT_LIST_DIR}/CTestCustom.cmake.in
  ${PROJECT_BINARY_DIR}/CTestCustom.cmake @ONLY)

set(build ${PROJECT_SOURCE_DIR}/scripts/jobs.sh ${CMAKE_COMMAND} --build ${PROJECT_BINARY_DIR})
add_test(NAME build_full CONFIGURATIONS full slow COMMAND ${build} --target all full_tests)
add_test(NAME build_slow CONFIGURATIONS slow COMMAND ${build} --target slow_tests)
set_tests_properties(build_full PROPERTIES FIXTURES_SETUP built_full)
set_tests_properties(build_slow PROPERTIES FIXTURES_SETUP built_slow FIXTURES_REQUIRED built_full)

# Tests compile faster with less optimization, and libFuzzer need not observe them.
add_library(test_options INTERFACE)
target_compile_options(test_options INTERFACE
  $<$<CONFIG:Release>:-O1> $<$<BOOL:${GLOMERS_FUZZ}>:-fno-sanitize=fuzzer-no-link>)

# unit_tests(<name> SOURCES <source>... [LIBRARIES <library>...]): the Catch2 program <name>_tests.
# Each of its cases is the test <name>.<case>, unless it is tagged [.slow].
function(unit_tests name)
  cmake_parse_arguments(arg "" "" "SOURCES;LIBRARIES" ${ARGN})
  add_executable(${name}_tests ${arg_SOURCES})
  target_link_libraries(${name}_tests
    PRIVATE ${arg_LIBRARIES} glomers::testing Catch2::Catch2WithMain test_options)
  target_compile_definitions(${name}_tests PRIVATE BUILD="${PROJECT_BINARY_DIR}")
  add_dependencies(unit_tests ${name}_tests)
  catch_discover_tests(${name}_tests TEST_PREFIX ${name}. PROPERTIES
    SKIP_REGULAR_EXPRESSION "SKIPPED: .*(All tests passed|assertions: - none -)"
    FAIL_REGULAR_EXPRESSION "No test cases matched")  # Catch2 2 would exit with status 0
endfunction()

# A test that leaves out a case prints "SKIPPED: <case>: <reason>". ctest shows it as skipped if it
# then ends with status 77, or with the line by which Catch2 or unittest says that nothing failed.
function(allow_skipping name)
  set_tests_properties(${name} PROPERTIES
    SKIP_RETURN_CODE 77
    SKIP_REGULAR_EXPRESSION "SKIPPED: .*\n(All tests passed|assertions: - none -|OK)[^\n]*\n*$")
endfunction()

# full_test(<name> <command>...)
function(full_test name)
  add_test(NAME ${name} CONFIGURATIONS full slow COMMAND ${ARGN})
  allow_skipping(${name})
  set_tests_properties(${name} PROPERTIES FIXTURES_REQUIRED built_full)
endfunction()

# slow_test(<name> <command>...): `ctest -C slow -L slow` runs only these.
function(slow_test name)
  add_test(NAME ${name} CONFIGURATIONS slow COMMAND ${ARGN})
  allow_skipping(${name})
  set_tests_properties(${name} PROPERTIES LABELS slow FIXTURES_REQUIRED built_slow
    ENVIRONMENT "CXX=${CMAKE_CXX_COMPILER};CMAKE_GENERATOR=${CMAKE_GENERATOR}")
endfunction()

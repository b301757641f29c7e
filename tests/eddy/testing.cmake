# How eddy's tests are built. They are so large that they are not optimized, which halves the time
# to compile them.

# link_test_program(<name> <object library> <library>...): a program from unoptimized objects. The
# linker keeps the first copy of each template instance. The libraries' objects come first, or they
# would call the unoptimized copies of nlohmann/json.
function(link_test_program name objects)
  add_executable(${name} EXCLUDE_FROM_ALL)
  add_dependencies(full_tests ${name})
  foreach(library glomers_common glomers_testing ${ARGN} ${objects})
    get_target_property(type ${library} TYPE)
    if(NOT type STREQUAL INTERFACE_LIBRARY)
      target_sources(${name} PRIVATE $<TARGET_OBJECTS:${library}>)
    endif()
  endforeach()
  target_link_libraries(${name} PRIVATE ${objects})
endfunction()

# test_program(<name> <library>...): a Catch2 program. test_sources() adds its sources. There are few
# programs because each one takes seconds to compile, however small it is.
function(test_program name)
  add_library(${name}_cases OBJECT EXCLUDE_FROM_ALL)
  target_link_libraries(${name}_cases
    PUBLIC glomers_testing Catch2::Catch2WithMain ${ARGN} PRIVATE eddy_unoptimized)
  target_compile_definitions(${name}_cases PRIVATE
    BUILD="${PROJECT_BINARY_DIR}" SOURCE="${PROJECT_SOURCE_DIR}"
    HAS_SANITIZERS=$<BOOL:${GLOMERS_SANITIZE}>)
  link_test_program(${name} ${name}_cases ${ARGN})
endfunction()

# test_sources(<program> <prefix> <source>...): adds the sources to the program. ctest runs the cases
# of test_NAME.cpp as <prefix>NAME, and those that are tagged [.slow] as <prefix>NAME.slow.
function(test_sources program prefix)
  foreach(source IN LISTS ARGN)
    cmake_path(ABSOLUTE_PATH source)
    cmake_path(GET source STEM stem)
    string(REGEX REPLACE "^test_" ${prefix} name ${stem})
    target_sources(${program}_cases PRIVATE ${source})
    file(STRINGS ${source} cases REGEX "^TEST_CASE")
    file(STRINGS ${source} slow_cases REGEX "\\[\\.slow\\]")
    if(NOT cases STREQUAL slow_cases)  # Catch2 3 fails if no case matches
      full_test(${name} ${program} --filenames-as-tags "[#${stem}]~[slow]")
    endif()
    if(slow_cases)
      slow_test(${name}.slow ${program} --filenames-as-tags "[#${stem}][slow]")
    endif()
  endforeach()
endfunction()

# The tests of this directory start Python thousands of times, so they bypass slow wrappers such as
# pyenv's.
function(bypass_python_wrappers)
  execute_process(COMMAND python3 -c "import sys; print(sys.executable, end='')" OUTPUT_VARIABLE python)
  if(python)
    set(bin ${CMAKE_CURRENT_BINARY_DIR}/bin)
    file(REAL_PATH ${python} python)
    file(MAKE_DIRECTORY ${bin})
    file(CREATE_LINK ${python} ${bin}/python3 SYMBOLIC)
    get_directory_property(tests TESTS)
    set_tests_properties(${tests} PROPERTIES ENVIRONMENT_MODIFICATION PATH=path_list_prepend:${bin})
  endif()
endfunction()

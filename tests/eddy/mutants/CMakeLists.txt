# The nodes, the replication engines and Raft with all mutants of the catalogue, and the program that
# hunts them.
set(catalogue ${CMAKE_CURRENT_SOURCE_DIR}/catalogue.txt)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${catalogue})
file(STRINGS ${catalogue} sources REGEX "^file ")
list(TRANSFORM sources REPLACE "^file +" "")
set(root ${CMAKE_CURRENT_BINARY_DIR}/instrumented)
list(TRANSFORM sources PREPEND ${root}/ OUTPUT_VARIABLE instrumented)
list(TRANSFORM sources PREPEND ${PROJECT_SOURCE_DIR}/)

add_executable(instrument instrument.cpp catalogue.cpp)
add_custom_command(OUTPUT ${instrumented}
  COMMAND instrument ${catalogue} ${PROJECT_SOURCE_DIR} ${root}
  DEPENDS instrument ${catalogue} ${sources}
  COMMENT "Adding the mutants to the sources"
  VERBATIM)
add_custom_target(instrumented DEPENDS ${instrumented})

# The whole libraries, so that the linker takes nothing from the originals. Headers have mutants too.
set(directories common broadcast kafka_log)
list(TRANSFORM directories PREPEND ${root}/ OUTPUT_VARIABLE instrumented_directories)
list(TRANSFORM directories PREPEND ${PROJECT_SOURCE_DIR}/)
list(TRANSFORM directories APPEND /glomers/*.cpp OUTPUT_VARIABLE patterns)
file(GLOB_RECURSE library CONFIGURE_DEPENDS ${patterns})
list(REMOVE_ITEM library ${sources})
list(FILTER instrumented EXCLUDE REGEX "/echo.cpp$")
add_library(mutant_library STATIC ${library} ${instrumented} ../examples/raft/storage.cpp)
add_dependencies(mutant_library instrumented)
target_include_directories(mutant_library BEFORE
  PUBLIC ${instrumented_directories} ${root} ${directories})
target_link_libraries(mutant_library PUBLIC nlohmann_json::nlohmann_json)

# echo has nothing but its main(), so it runs as a process. The other nodes are linked.
add_executable(mutant_echo ${root}/echo/echo.cpp)
target_link_libraries(mutant_echo PRIVATE mutant_library)

# For `eddy fuzz`: see README.md.
add_executable(mutant_lin_kv ../examples/lin_kv/main.cpp)
target_link_libraries(mutant_lin_kv PRIVATE mutant_library)

add_executable(eddy_mutants main.cpp catalogue.cpp)
target_include_directories(eddy_mutants BEFORE PRIVATE ${instrumented_directories} ${root})
target_link_libraries(eddy_mutants PRIVATE mutant_library eddy_cli)
target_compile_definitions(eddy_mutants PRIVATE
  MUTANTS_CATALOGUE="${catalogue}" BUILD="${PROJECT_BINARY_DIR}")
add_dependencies(eddy_mutants mutant_echo challenges durable_broadcast lin_kv)

add_dependencies(slow_tests eddy_mutants)
slow_test(mutants eddy_mutants)
slow_test(mutants_explored eddy_mutants --explore)
set_tests_properties(mutants mutants_explored PROPERTIES PROCESSORS 2)

# More nodes to read. They are built on request, and for the slow tests.
add_library(example_raft STATIC raft/raft.cpp raft/replicated_state.cpp raft/storage.cpp)
target_link_libraries(example_raft PUBLIC glomers::common)

foreach(example lin_kv txn_list_append)
  add_executable(${example} ${example}/main.cpp)
  target_link_libraries(${example} PRIVATE example_raft)
endforeach()
add_dependencies(slow_tests lin_kv txn_list_append)

test_program(raft_tests example_raft)
test_sources(raft_tests raft. raft/test_raft.cpp raft/test_replicated_state.cpp)

# Real software. A test is skipped if the system lacks its package, or forbids namespaces or ptrace.
function(python_test name script)
  full_test(examples.${name} ${CMAKE_COMMAND} -E env EDDY=$<TARGET_FILE:eddy>
    ${CMAKE_CURRENT_SOURCE_DIR}/${script} ${ARGN})
endfunction()
if(CMAKE_SYSTEM_NAME STREQUAL Linux AND EXISTS /usr/bin/python3 AND NOT GLOMERS_SANITIZE)
  python_test(tunnel servers/test_tunnel.py)
  python_test(etcd test_real_software.py EtcdTest)
  python_test(pysyncobj test_real_software.py PySyncObjTest)
  set_tests_properties(examples.etcd examples.pysyncobj PROPERTIES COST 200)  # starts them early
endif()

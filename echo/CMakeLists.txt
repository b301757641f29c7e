glomers_node(echo echo.cpp WORKLOAD echo)
add_executable(naive_echo EXCLUDE_FROM_ALL naive.cpp)
target_compile_options(naive_echo PRIVATE ${GLOMERS_TEST_OPTIONS})
target_link_libraries(naive_echo PRIVATE glomers_common)

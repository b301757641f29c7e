glomers_node(echo echo.cpp WORKLOAD echo)
add_executable(naive_echo EXCLUDE_FROM_ALL naive.cpp)
glomers_test_settings(naive_echo)
target_link_libraries(naive_echo PRIVATE glomers_common)

add_executable(echo echo.cpp)
target_link_libraries(echo PRIVATE glomers::common)

add_executable(naive_echo naive.cpp)
target_link_libraries(naive_echo PRIVATE glomers::common)

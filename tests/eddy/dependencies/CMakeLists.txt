# The libraries that only eddy needs. This project's compiler options do not apply to them.
set_directory_properties(PROPERTIES COMPILE_OPTIONS "" LINK_OPTIONS "")
set(CMAKE_UNITY_BUILD OFF)

FetchContent_Declare(CLI11
  URL https://github.com/CLIUtils/CLI11/archive/refs/tags/v2.5.0.tar.gz
  URL_HASH SHA256=17e02b4cddc2fa348e5dbdbb582c59a3486fa2b2433e70a0c3bacb871334fd55
  SYSTEM FIND_PACKAGE_ARGS 2.1 GLOBAL)
FetchContent_Declare(fmt
  URL https://github.com/fmtlib/fmt/archive/refs/tags/12.2.0.tar.gz
  URL_HASH SHA256=8b852bb5aa6e7d8564f9e81394055395dd1d1936d38dfd3a17792a02bebd7af0
  SYSTEM FIND_PACKAGE_ARGS 9 GLOBAL)
FetchContent_Declare(ZLIB
  URL https://github.com/madler/zlib/releases/download/v1.3.1/zlib-1.3.1.tar.gz
  URL_HASH SHA256=9a93b2b7dfdac77ceba5a558a580e74667dd6fede4585b91eefb60f03b72df23
  SYSTEM FIND_PACKAGE_ARGS GLOBAL)

set(FMT_MODULE OFF CACHE BOOL "")
set(ZLIB_BUILD_EXAMPLES OFF CACHE BOOL "")  # ctest would run them
if(NOT APPLE)  # every Mac has zlib
  set(ZLIB_USE_STATIC_LIBS ${GLOMERS_STATIC})
endif()
FetchContent_MakeAvailable(CLI11 fmt ZLIB)
if(NOT TARGET ZLIB::ZLIB)  # downloaded: its own build does not define this target
  target_include_directories(zlibstatic SYSTEM INTERFACE ${zlib_SOURCE_DIR} ${zlib_BINARY_DIR})
  add_library(ZLIB::ZLIB ALIAS zlibstatic)
endif()

# Uses the installed libraries, and downloads the others. FetchContent can do both only since
# CMake 3.24.
include(FetchContent)
if(CMAKE_VERSION VERSION_GREATER_EQUAL 3.25)
  set(without_warnings SYSTEM)
endif()

set(missing_libraries "")
set(missing_packages "")
macro(find_or_declare name min_version debian_package url sha256)
  find_package(${name} ${min_version} QUIET)
  if(NOT ${name}_FOUND)
    FetchContent_Declare(${name} URL ${url} URL_HASH SHA256=${sha256} ${without_warnings})
    list(APPEND missing_libraries ${name})
    string(APPEND missing_packages " ${debian_package}")
  endif()
endmacro()

find_or_declare(nlohmann_json 3.10 nlohmann-json3-dev
  https://github.com/nlohmann/json/releases/download/v3.11.3/json.tar.xz
  d6c65aca6b1ed68e7a182f4757257b107ae403032760ed6ef121c9d55e81757d)

if(PROJECT_IS_TOP_LEVEL AND BUILD_TESTING)
  add_subdirectory(tests/testing/catch2_probe)
  find_or_declare(Catch2 "" catch2
    https://github.com/catchorg/Catch2/archive/refs/tags/v3.7.1.tar.gz
    c991b247a1a0d7bb9c39aa35faf0fe9e19764213f28ffba3109388e62ee0269c)

  find_package(CLI11 2.1 QUIET)
  option(GLOMERS_EDDY "Build eddy, which needs CLI11, and the tests that use eddy" ${CLI11_FOUND})
  if(GLOMERS_EDDY)
    find_or_declare(CLI11 2.1 libcli11-dev
      https://github.com/CLIUtils/CLI11/archive/refs/tags/v2.5.0.tar.gz
      17e02b4cddc2fa348e5dbdbb582c59a3486fa2b2433e70a0c3bacb871334fd55)
  else()
    message(STATUS "Skipping eddy and the tests that use it. To build them, add -DGLOMERS_EDDY=ON, "
      "which downloads CLI11 if it is not installed")
  endif()
endif()

# A failed download ends CMake with a hundred lines of errors. So we leave our advice in a file,
# which the scripts print after those errors.
set(advice_file ${PROJECT_BINARY_DIR}/download_failed.txt)
if(missing_libraries)
  set(advice "Install these packages (the names are Debian's):${missing_packages}")
  message(STATUS "Downloading the missing libraries. No network? ${advice}")
  file(WRITE ${advice_file} "CMake cannot download the missing libraries. ${advice}\n")
  FetchContent_MakeAvailable(${missing_libraries})
endif()
file(REMOVE ${advice_file})

if(PROJECT_IS_TOP_LEVEL AND catch2_SOURCE_DIR)  # downloaded
  list(APPEND CMAKE_MODULE_PATH ${catch2_SOURCE_DIR}/extras)
  set_target_properties(Catch2 PROPERTIES UNITY_BUILD OFF)
endif()

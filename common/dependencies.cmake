# Uses the installed libraries, and downloads the others. FetchContent can do both only since
# CMake 3.24.
include(FetchContent)
if(CMAKE_VERSION VERSION_GREATER_EQUAL 3.25)
  set(without_warnings SYSTEM)
endif()

set(missing_libraries "")
set(packages_to_download "")
macro(find_or_declare name min_version debian_package url sha256)
  find_package(${name} ${min_version} QUIET)
  if(NOT ${name}_FOUND)
    FetchContent_Declare(${name} URL ${url} URL_HASH SHA256=${sha256} ${without_warnings})
    list(APPEND missing_libraries ${name})

    string(TOLOWER ${name} lower_name)
    string(TOUPPER ${name} upper_name)
    if(NOT EXISTS ${FETCHCONTENT_BASE_DIR}/${lower_name}-src/CMakeLists.txt
        AND NOT FETCHCONTENT_SOURCE_DIR_${upper_name})
      string(APPEND packages_to_download " ${debian_package}")
      set(last_url ${url})
    endif()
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

# Without a network, FetchContent may retry silently for over a minute, and then prints a hundred
# lines of errors. So we try a download ourselves first.
set(advice_file ${PROJECT_BINARY_DIR}/download_failed.txt)  # the scripts print it last
file(REMOVE ${advice_file})
if(PROJECT_IS_TOP_LEVEL AND packages_to_download)
  message(STATUS "Downloading the libraries that are not installed:${packages_to_download}")
  file(DOWNLOAD ${last_url} STATUS status TIMEOUT 30)
  list(POP_FRONT status error_code reason)
  if(error_code)
    if("CLI11" IN_LIST missing_libraries)
      unset(GLOMERS_EDDY CACHE)  # so that a later build without eddy still works
    endif()
    set(advice "Install these packages (the names are Debian's):${packages_to_download}")
    file(WRITE ${advice_file} "${advice}\n")
    message(FATAL_ERROR "Cannot download ${last_url}: ${reason}\n${advice}")
  endif()
endif()
if(missing_libraries)
  FetchContent_MakeAvailable(${missing_libraries})
endif()

if(PROJECT_IS_TOP_LEVEL AND catch2_SOURCE_DIR)  # downloaded
  list(APPEND CMAKE_MODULE_PATH ${catch2_SOURCE_DIR}/extras)
  set_target_properties(Catch2 PROPERTIES UNITY_BUILD OFF)
endif()

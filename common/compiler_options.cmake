# Compiler options for all of this project's targets.

# Every translation unit pays seconds for nlohmann/json, so each target is compiled as one unit.
if(NOT DEFINED CMAKE_UNITY_BUILD)
  set(CMAKE_UNITY_BUILD ON)
endif()
set(CMAKE_UNITY_BUILD_BATCH_SIZE 0)

# Fused multiplication and addition rounds differently, and simulations must not depend on the
# machine.
add_compile_options(-ffp-contract=off)

add_compile_options(-Wall -Wextra -Wpedantic -Wshadow -Wnon-virtual-dtor -Wold-style-cast)
if(GLOMERS_WERROR)
  add_compile_options(-Werror)
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  # GCC 12 sees overlaps and overflows in std::string where there are none (GCC bug 105651).
  add_compile_options(-Wno-restrict -Wno-stringop-overflow -Wno-array-bounds
    -Wno-stringop-overread)
  # In a unity build GCC treats sources as headers, and warns of unnamed namespaces in them.
  add_compile_options(-Wno-subobject-linkage)
  # GCC 13 and 14 suspect every function that takes a temporary and returns a reference.
  if(CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 13)
    add_compile_options(-Wno-dangling-reference)
  endif()
  # With sanitizers, GCC 14 warns of reading an empty optional where none is read.
  if(GLOMERS_SANITIZE)
    add_compile_options(-Wno-maybe-uninitialized)
  endif()
endif()

if(GLOMERS_SANITIZE)
  # _GLIBCXX_ASSERTIONS checks indices, iterators and empty optionals. The checks that are turned
  # off overlap with the address sanitizer's, and would double the time to compile.
  add_compile_definitions(_GLIBCXX_ASSERTIONS)
  add_compile_options(-fsanitize=address,undefined -fno-sanitize-recover=all -fno-omit-frame-pointer
    -fno-sanitize=null,alignment,vptr,object-size,pointer-overflow)
  add_link_options(-fsanitize=address,undefined)
endif()
if(GLOMERS_FUZZ)
  # The tests run in this build too. Tracing comparisons and the stack's depth would slow them down.
  add_compile_options(-fsanitize=fuzzer-no-link -fno-sanitize-coverage=trace-cmp,stack-depth)
endif()

# Not optimizing halves the time to compile tests. The code that runs long is in the libraries.
add_library(test_options INTERFACE)
target_compile_options(test_options INTERFACE
  -O0 $<$<BOOL:${GLOMERS_FUZZ}>:-fno-sanitize=fuzzer-no-link>)

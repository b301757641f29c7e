#!/usr/bin/env bash
# build.sh TARGET...: installs missing dependencies and builds the targets in build/.
# Set PRESET to use another configuration from CMakePresets.json; it builds in build-PRESET/.
source "$(dirname "$0")/common.sh"
cd "$root"
(($# > 0)) && [[ $1 != -* ]] || usage

preset=${PRESET:-release}
directory=build
[[ $preset == release ]] || directory=build-$preset

has_libfuzzer() {
  echo 'extern "C" int LLVMFuzzerTestOneInput() { return 0; }' |
    clang++ -fsanitize=fuzzer,address -x c++ - -o /dev/null 2>/dev/null
}
scripts/setup.sh
[[ $preset != fuzz ]] || has_libfuzzer || scripts/setup.sh clang libclang-rt-dev
# A directory that `cmake -B build` has configured keeps its generator and settings. One that was
# configured without eddy gets it now.
if [[ ! -e $directory/CTestTestfile.cmake ]]; then
  ! command -v ninja >/dev/null || export CMAKE_GENERATOR=${CMAKE_GENERATOR:-Ninja}
  cmake --preset "$preset"
elif grep -qE '^GLOMERS_(EDDY|TESTS):BOOL=(OFF|0|NO|FALSE)' "$directory/CMakeCache.txt"; then
  cmake -B "$directory" -DGLOMERS_EDDY=ON -DGLOMERS_TESTS=ON
fi
cmake --build "$directory" --parallel "$(getconf _NPROCESSORS_ONLN)" --target "$@"

#!/usr/bin/env bash
# build.sh TARGET...: installs missing dependencies and builds the targets in build/.
# Set PRESET to use another configuration from CMakePresets.json; it builds in build-PRESET/.
set -euo pipefail
cd "$(dirname "$0")/.."
(($# > 0)) && [[ $1 != -* ]] || { sed -n '2,3s/^# //p' "$0" >&2 && exit 254; }

preset=${PRESET:-release}
directory=build
[[ $preset == release ]] || directory=build-$preset

has_libfuzzer() {
  echo 'extern "C" int LLVMFuzzerTestOneInput() { return 0; }' |
    clang++ -fsanitize=fuzzer,address -x c++ - -o /dev/null 2>/dev/null
}
scripts/setup.sh
[[ $preset != fuzz ]] || has_libfuzzer || scripts/setup.sh clang libclang-rt-dev lld
# A directory that `cmake -B build` has configured keeps its generator and settings. One that was
# configured without eddy gets it now.
if [[ ! -e $directory/CTestTestfile.cmake ]]; then
  ! command -v ninja >/dev/null || export CMAKE_GENERATOR=${CMAKE_GENERATOR:-Ninja}
  cmake --preset "$preset"
elif grep -qE '^GLOMERS_(EDDY|TESTS):BOOL=(OFF|0|NO|FALSE)' "$directory/CMakeCache.txt"; then
  cmake -B "$directory" -DGLOMERS_EDDY=ON -DGLOMERS_TESTS=ON
fi
# With one job more than cores, no core is left idle while the last large unit compiles.
cmake --build "$directory" --parallel "$(($(getconf _NPROCESSORS_ONLN) + 1))" --target "$@"

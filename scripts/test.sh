#!/usr/bin/env bash
# test.sh [PRESET] [CTEST_OPTION...]: installs missing dependencies, builds, and runs the unit
# tests and those of the scripts and eddy. The slow tests run only with `-C slow`.
# PRESET is one of:
#   release   the default
#   check     sanitizers and -Werror
#   fuzz      the same with Clang and libFuzzer
#   dev       full debug information, and each source file is compiled on its own
source "$(dirname "$0")/common.sh"
cd "$root"

preset=release
[[ $# == 0 || $1 == -* ]] || { preset=$1 && shift; }
targets=(all full_tests)
! has_eddy || targets+=(eddy)
PRESET=$preset scripts/build.sh "${targets[@]}"

status=0
ctest --preset "$preset" "$@" || status=$?
log=$(build_directory "$preset")/Testing/Temporary/LastTest.log
if skipped=$(grep -sa '^SKIPPED: ' "$log" | sort -u); then
  printf '\n%s\n%s\n' "Only these cases were skipped; the other cases of their tests ran:" "$skipped"
fi
exit "$status"

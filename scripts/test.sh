#!/usr/bin/env bash
# test.sh [PRESET]: installs missing dependencies, builds, and runs all but the slow tests.
# PRESET is release (the default), check (sanitizers and -Werror) or fuzz (the same with libFuzzer).
source "$(dirname "$0")/common.sh"
cd "$root"

preset=${1:-release}
[[ $# -le 1 && $preset != -* ]] || usage
targets=(all)
! has_eddy || targets+=(eddy)
PRESET=$preset scripts/build.sh "${targets[@]}"
ctest --preset "$preset"

#!/usr/bin/env bash
# test.sh [PRESET]: installs missing dependencies, builds, and runs all but the slow tests.
# PRESET is release (the default), check (sanitizers and -Werror) or fuzz (the same with libFuzzer).
set -euo pipefail
cd "$(dirname "$0")/.."

preset=${1:-release}
[[ $# -le 1 && $preset != -* ]] || { sed -n '2,3s/^# //p' "$0" >&2 && exit 254; }
PRESET=$preset scripts/build.sh all
ctest --preset "$preset"

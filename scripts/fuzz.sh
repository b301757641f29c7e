#!/usr/bin/env bash
# fuzz.sh [MINUTES]: fuzzes the nodes and eddy's history parsers with libFuzzer (default: 1 minute).
# Stops at the first failing input and saves it as build-fuzz/found-*. To turn that input into a
# regression test, move it to the fuzzer's inputs/ directory. Installs Clang if it is missing.
source "$(dirname "$0")/common.sh"
cd "$root"

minutes=${1:-1}
[[ $minutes =~ ^[1-9][0-9]*$ ]] || usage

export PRESET=fuzz ASAN_OPTIONS=malloc_context_size=2:quarantine_size_mb=16 # a quarter less time
fuzz() { # program, directory of its first inputs
  local found=build-fuzz/inputs/${1##*/} # kept for the next run
  echo "fuzz: $1"
  mkdir -p "$found"
  "build-fuzz/$1" -max_total_time=$((30 * minutes)) -max_len=4096 -timeout=30 -verbosity=0 \
    -print_final_stats=1 -artifact_prefix=build-fuzz/found- "$found" "$2"
}

scripts/build.sh fuzz_node
fuzz tests/fuzz/fuzz_node tests/fuzz/inputs
if has_eddy; then
  scripts/build.sh eddy fuzz_history
  fuzz tests/eddy/fuzz_history tests/eddy/fuzz/inputs
fi

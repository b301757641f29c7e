#!/usr/bin/env bash
# malformed_input.sh [SECONDS]: lets libFuzzer search for input that breaks a node (default: 60 s).
# Stops at the first such input, and saves it as build-libfuzzer/found-*. To turn it into a
# regression test, move it to tests/malformed_input/inputs/. Installs Clang if it is missing.
. "$(dirname "$0")/common.sh"
cd "$root"

seconds=${1:-60}
[[ $seconds =~ ^[1-9][0-9]*$ ]] || usage

PRESET=libfuzzer scripts/build.sh malformed_input
mkdir -p build-libfuzzer/inputs # kept for the next run
build-libfuzzer/tests/malformed_input/malformed_input -max_total_time="$seconds" -max_len=4096 \
  -timeout=30 -verbosity=0 -print_final_stats=1 -artifact_prefix=build-libfuzzer/found- \
  build-libfuzzer/inputs tests/malformed_input/inputs

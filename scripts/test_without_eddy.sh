#!/usr/bin/env bash
# test_without_eddy.sh: builds and tests a copy of the project from which tests/eddy is deleted.
# The copy is configured without a preset, so each source must compile on its own.
source "$(dirname "$0")/common.sh"
[[ $# == 0 ]] || usage

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
copy="$work/without eddy" # also shows that a path may contain a space
mkdir "$copy"
copy_sources "$copy"
cd "$copy"
rm -rf tests/eddy

scripts/new_node.sh my_node
cmake -B build
scripts/test.sh
ctest --test-dir build -R '^my_node\.' --no-tests=error
(! scripts/run_all.sh --eddy 2>&1) | grep -e --maelstrom

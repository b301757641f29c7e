#!/usr/bin/env bash
# test_without_eddy.sh: builds and tests a copy of the project from which tests/eddy is deleted.
source "$(dirname "$0")/common.sh"
[[ $# == 0 ]] || usage

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
copy="$work/without eddy" # also shows that a path may contain a space
mkdir "$copy"
copy_sources "$copy"
cd "$copy"
rm -rf tests/eddy

scripts/setup.sh
cmake -B build
scripts/jobs.sh cmake --build build
ctest --test-dir build -j 4 --output-on-failure --no-tests=error

scripts/test.sh -R '^start_' # the other tests have just run
scripts/new_node.sh my_node
scripts/build.sh my_node my_node_test
build/my_node/my_node_test
(! scripts/run_all.sh 2>&1) | grep -e --maelstrom

#!/usr/bin/env bash
# test_getting_started.sh BUILD: runs the commands of GETTING_STARTED.md with the programs in the
# directory BUILD and a copy of the examples. Exits with 77 if Go is not installed.
source "$(dirname "$0")/../../../scripts/common.sh"
has_program go || { echo "SKIPPED: GETTING_STARTED.md: Go is not installed" && exit 77; }
directory=$(mktemp -d)
trap 'rm -rf "$directory"' EXIT

mkdir -p "$directory/tests/eddy/examples"
cp -r "$root"/tests/eddy/examples/{go,python} "$directory/tests/eddy/examples"
ln -s "$1" "$directory/build"
"$root/scripts/readmes.py" --in "$directory" tests/eddy/GETTING_STARTED.md

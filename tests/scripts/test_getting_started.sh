#!/usr/bin/env bash
# test_getting_started.sh BUILD: runs the commands of GETTING_STARTED.md with the programs in the
# directory BUILD and a copy of the examples. Exits with 77 if Go is not installed.
set -euo pipefail
command -v go >/dev/null || { echo "go is not installed" && exit 77; }
source=$(cd "$(dirname "$0")/../.." && pwd)
directory=$(mktemp -d)
trap 'rm -rf "$directory"' EXIT

mkdir -p "$directory/tests/examples"
cp -r "$source"/tests/examples/{go,python} "$directory/tests/examples"
ln -s "$1" "$directory/build"
"$source/scripts/readmes.py" --in "$directory" tests/eddy/GETTING_STARTED.md

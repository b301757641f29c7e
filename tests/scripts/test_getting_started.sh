#!/usr/bin/env bash
# test_getting_started.sh EDDY: runs the commands of GETTING_STARTED.md beside the nodes in Go. Exits with 77 if Go is
# not installed.
set -euo pipefail
command -v go >/dev/null || { echo "go is not installed" && exit 77; }
source=$(cd "$(dirname "$0")/../.." && pwd)
directory=$(mktemp -d)
trap 'rm -rf "$directory"' EXIT

cp -r "$source"/tests/examples/{go,python} "$directory"
ln -s "$1" "$directory/go/eddy"
(cd "$directory/go" && go build -o bin/ ./...)  # the page begins with a test
"$source/scripts/readmes.py" --in "$directory/go" tests/eddy/GETTING_STARTED.md

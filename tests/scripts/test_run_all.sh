#!/usr/bin/env bash
# test_run_all.sh: scripts/run_all.sh chooses the right judge, and passes on the right options. The
# build and both judges are stand-ins that print their arguments.
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$work"/{scripts,build,bin,tests/eddy}
cp "$(dirname "$0")"/../../scripts/{run_all.sh,common.sh,challenges.txt} "$work/scripts"
cd "$work"

stand_in() { printf '#!/bin/sh\necho "<%s $*>"\n' "${1##*/}" >"$1" && chmod +x "$1"; }
for program in scripts/build.sh scripts/run_maelstrom.py build/eddy bin/python3; do stand_in $program; done
for program in bash dirname awk grep; do ln -s "$(command -v $program)" bin; done # and no Maelstrom

expect() { # status, pattern of the whole output, argument...
  local output status=0
  output=$(PATH=$work/bin scripts/run_all.sh "${@:3}" 2>&1) || status=$?
  # shellcheck disable=SC2053  # a pattern
  [[ $status == "$1" && $output == $2 ]] || { echo "run_all.sh ${*:3}: status $status: $output" && exit 1; }
}

expect 0 'eddy judges*minute*--maelstrom*<build.sh eddy challenges>?<eddy suite>'
expect 0 'Maelstrom judges*<run_maelstrom.py --maelstrom a b --simple>' --maelstrom 'a b' --simple

stand_in bin/maelstrom
expect 0 'Maelstrom judges*minutes*--eddy*<run_maelstrom.py --only 3,6b,kafka>' --only=3,6b,kafka
expect 0 'eddy judges*<eddy suite>' --eddy
expect 0 'eddy judges*<eddy suite --quiescent --crash-tolerance survivors --simulate>' --simulate
expect 0 'eddy judges*<eddy suite --lockstep --program 3c=x>' --lockstep --program 3c=x
expect 0 'eddy judges*<eddy suite --store x>' -- --store x

expect 254 "run_all: unknown option '--lokstep'; see --help" --lokstep
expect 254 'run_all: --only needs a value; see --help' --only --simple
expect 254 "run_all: there is no part '7'*them" --only 3,7
for option in --eddy --quick --lockstep --simulate; do
  expect 254 "run_all: $option is only for eddy*--maelstrom" --maelstrom $option
done
expect 254 'run_all: --json is only for eddy*' --maelstrom -- --json

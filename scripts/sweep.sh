#!/usr/bin/env bash
# sweep.sh HOSTS SEEDS OPTIONS: runs `eddy test --simulate OPTIONS` with the seeds 1 to SEEDS, rounded up to hundreds, on
# many machines, and prints which seeds fail. HOSTS is a comma-separated list for GNU parallel, where `:` is this
# machine. Each needs this directory, built, at the same path. tests/eddy/README.md shows the same for Slurm.
set -euo pipefail
cd "$(dirname "$0")/.."
(($# > 2)) || { sed -n 's/^# //p;4q' "$0" && exit 254; }
command -v parallel >/dev/null || scripts/setup.sh parallel

export PARALLEL_SHELL=bash  # or it runs nothing where SHELL is not set
# For each hundred eddy prints a sum, the seeds that fail, and the smallest test that fails like the first.
seq 1 100 "$2" | { parallel --jobs 1 --sshlogin "$1" --workdir "$PWD" --quote \
  "${EDDY:-build/eddy}" test --simulate --keep-going --seeds 100 --seed '{}' "${@:3}" || true; } | awk -v asked="$2" '
  / seeds passed, / { passed += $1; failed += $4; next }
  / were inconclusive: / { inconclusive += $1 }
  { print }
  END {
    print passed + 0 " seeds passed, " failed + 0 " failed"
    if (passed + failed + inconclusive < asked) { print "sweep: not all seeds were run" > "/dev/stderr"; exit 255 }
    exit failed > 0
  }'

# Sourced by the other scripts. Handles --help, which prints the comment at the top of the script,
# and sets $root to the root of the repository.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
help=$(awk 'NR > 1 && !/^#/ { exit } NR > 1 { print substr($0, 3) }' "$0")

# The project is complete without eddy.
has_eddy() { [[ -d $root/tests/eddy ]]; }

copy_sources() { # into this directory
  tar -C "$root" -cf - --exclude='./build' --exclude='./build-*' --exclude=./store --exclude=./.git . |
    tar -C "$1" -xf -
}

# Ends the script because of invalid arguments.
usage() {
  echo "$help" >&2
  exit 254
}

if [[ ${1:-} == --help ]]; then
  echo "$help"
  exit 0
fi

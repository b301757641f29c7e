#!/usr/bin/env bash
# Installs what is missing, builds, and runs all parts of the challenges. Takes the options of `eddy suite`.
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)

"$root/scripts/build.sh" eddy challenges
exec "$root/build/eddy" suite "$@"

#!/usr/bin/env bash
# run_all.sh [OPTION...]: installs missing dependencies, builds the nodes and runs every challenge.
# Accepts the options of `eddy suite`.
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)

"$root/scripts/build.sh" eddy challenges
exec "$root/build/eddy" suite "$@"

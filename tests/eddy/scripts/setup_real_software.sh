#!/usr/bin/env bash
# setup_real_software.sh: installs the Debian packages that tests/eddy/examples/{pysyncobj,servers} test.
# Debian would also start the servers, now and at every boot. This script prevents both.
source "$(dirname "$0")/../../../scripts/common.sh"
[[ ${GLOMERS_INSTALL:-} != no ]] || exit 0
[[ $# == 0 ]] || usage
command -v apt-get >/dev/null || { echo "setup: this needs Debian or Ubuntu" >&2 && exit 1; }
((EUID == 0)) || { echo "setup: running this script with sudo" >&2 && exec sudo "$0"; }

packages=(python3-pysyncobj python3-redis)
services=()
server() { # package, its program and service. One that the user has installed is left alone.
  command -v "$2" >/dev/null || { packages+=("$1") && services+=("$2"); }
}
server etcd-server etcd
server redis-server redis-server

# While this file exists, packages may not start services: see invoke-rc.d(8).
policy=/usr/sbin/policy-rc.d
if [[ -e $policy ]]; then mv "$policy" "$policy.saved"; fi
trap 'rm "$policy"; if [[ -e $policy.saved ]]; then mv "$policy.saved" "$policy"; fi' EXIT
printf '#!/bin/sh\nexit 101\n' >"$policy"
chmod +x "$policy"

"$root/scripts/setup.sh" "${packages[@]}"
for service in "${services[@]}"; do update-rc.d "$service" disable; done

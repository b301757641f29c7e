#!/usr/bin/env bash
# setup_real_software.sh: gets the software that tests/eddy/examples/{pysyncobj,servers} test.
# Installing the servers' packages would start them as services, so this script only unpacks their
# programs into tests/eddy/examples/servers/bin. Requires Debian or Ubuntu.
source "$(dirname "$0")/../../../scripts/common.sh"
[[ $# == 0 ]] || usage
[[ ${GLOMERS_INSTALL:-} != no ]] || exit 0
has_program apt-get || { echo "setup: this needs Debian or Ubuntu" >&2 && exit 1; }

"$root/scripts/setup.sh" python3-pysyncobj python3-redis redis-tools
bin=$root/tests/eddy/examples/servers/bin
mkdir -p "$bin"
ln -sf /usr/bin/redis-check-rdb "$bin/redis-server" # the same link as in the package redis-server

if [[ ! -e $bin/etcd ]]; then
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  cd "$work"
  with_package_lists apt-get -qq download etcd-server
  dpkg-deb --extract etcd-server_*.deb .
  mv usr/bin/etcd "$bin"
fi

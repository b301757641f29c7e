#!/bin/sh
# test_as_user.sh PROGRAM ARGUMENT...: runs a test without root's privileges.
# Exits with 77 (skipped) if the caller is not root, or cannot become another user.
skip() { echo "SKIPPED: the tests as another user: $1" && exit 77; }
[ "$(id -u)" = 0 ] || skip "this user is not root"
unset TMPDIR
export HOME=/nonexistent
# The second way keeps access to a build or libraries under /root.
for become in "setpriv --reuid=65534 --regid=65534 --clear-groups" \
  "unshare --map-user=65534 --map-group=65534"; do
  # shellcheck disable=SC2086
  if $become "$1" --help >/dev/null 2>&1; then exec $become "$@"; fi
done
skip "no other user can run $1"

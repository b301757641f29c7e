#!/usr/bin/env bash
# screenshot.sh: regenerates the README's screenshot of a report. Requires Chromium.
source "$(dirname "$0")/../../../scripts/common.sh"
cd "$root"

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
build/eddy test -w broadcast --lockstep --bin build/broadcast/naive_broadcast --nemesis partition --time-limit 10 --seed 1 \
  --store "$work" >/dev/null || true
options=(--headless --disable-gpu --hide-scrollbars '--window-size=1200,880' --virtual-time-budget=3000)
((EUID != 0)) || options+=(--no-sandbox)
chromium "${options[@]}" --screenshot="$PWD/tests/eddy/report/failure.png" "file://$work/latest/smallest/report.html"

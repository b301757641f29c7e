#!/usr/bin/env bash
# test_report.sh [DIRECTORY]: tests every workload's HTML report in headless Chromium, and saves
# screenshots in DIRECTORY if given. Installs Chromium, Node.js and playwright-core.
source "$(dirname "$0")/../../../scripts/common.sh"
[[ $# == 0 || ($# == 1 && $1 != -*) ]] || usage
export SCREENSHOTS=''
(($# == 0)) || SCREENSHOTS=$(realpath "$1")
cd "$root"

scripts/build.sh eddy challenges broken_node
has_program "${CHROMIUM:-chromium}" || scripts/setup.sh chromium
export CHROMIUM=${CHROMIUM:-$(command -v chromium)}
has_program npm || scripts/setup.sh nodejs npm
tests=tests/eddy/report/browser # its Playwright is the last that runs on Debian 12's Node.js 18
[[ -d $tests/node_modules/playwright-core ]] || npm ci --prefix "$tests" --no-audit --no-fund >/dev/null

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
build/eddy suite "$tests/runs.txt" --lockstep --store "$work" || (($? <= 2))
# A suite does not shrink its parts.
build/eddy test -w broadcast --bin build/tests/eddy/broken_node --lockstep --seed 1 --time-limit 5 \
  --node-count 3 --nemesis partition --store "$work/latest/broadcast-invalid" -- --bug none || (($? == 1))
export REPORTS=$work/reports
mkdir "$REPORTS"
for run in "$work"/latest/*/latest; do ln -s "$run" "$REPORTS/$(basename "$(dirname "$run")")"; done
ln -s "$work/latest/broadcast-invalid/latest/smallest" "$REPORTS/broadcast-smallest"

# A test of the real Maelstrom, which found it invalid.
mkdir -p "$REPORTS/long-integers/node-logs"
echo '<b>started' >"$REPORTS/long-integers/node-logs/n0.log"
echo '{:workload :broadcast}' >"$REPORTS/long-integers/jepsen.log"
echo '{:net {:valid? true}, :workload {:valid? false}, :valid? false}' >"$REPORTS/long-integers/results.edn"
cat >"$REPORTS/long-integers/history.edn" <<'END_OF_HISTORY'
{:index 0, :type :invoke, :f :broadcast, :value 9007199254740993, :process 0, :time 1000000}
{:index 1, :type :ok, :f :broadcast, :value 9007199254740993, :process 0, :time 2000000}
{:index 2, :type :invoke, :f :read, :value nil, :process 0, :time 3000000, :final? true}
{:index 3, :type :ok, :f :read, :value [9007199254740993], :process 0, :time 4000000, :final? true}
{:index 4, :type :info, :f :kill, :value :majority, :process :nemesis, :time 5000000}
{:index 5, :type :info, :f :kill, :value {"n0" :killed}, :process :nemesis, :time 6000000}
END_OF_HISTORY
build/eddy report "$REPORTS/long-integers"

# Go programs send null for an empty list.
mkdir "$REPORTS/null-list"
echo '{:workload :kafka}' >"$REPORTS/null-list/jepsen.log"
cat >"$REPORTS/null-list/history.edn" <<'END_OF_HISTORY'
{:type :invoke, :f :poll, :value [[:poll]], :process 0, :time 1000000}
{:type :ok, :f :poll, :value [[:poll {"3" nil}]], :process 0, :time 2000000}
END_OF_HISTORY
build/eddy report "$REPORTS/null-list"

node --test "$tests/unit.test.mjs" "$tests/report.test.mjs"

#!/usr/bin/env bash
# run_all.sh [OPTION...]: installs missing dependencies, builds the nodes and runs every challenge.
# The judge is eddy, which needs no JVM, unless you ask for Maelstrom.
#   --maelstrom [PATH]       use Maelstrom: this one, or else the one on the PATH, or else release
#                            0.2.4, which is downloaded into build/
#   --only PART,...          run only these parts or challenges: 3,5c
#   --simple                 run the simple solutions of challenges 3 to 6
#   --program PART=FILE,...  run other programs: 3c=./gossip,5=./log
#   --lockstep               run in virtual time, which is much faster. Other programs need --simulate
# `build/eddy suite --help` lists eddy's other options.
source "$(dirname "$0")/common.sh"

arguments=" $* "
has_option() { [[ $arguments == *" $1"[\ =]* ]]; }

if has_option --maelstrom; then
  has_program python3 || "$root/scripts/setup.sh"
  exec "$root/scripts/run_maelstrom.py" "$@"
fi
if ! has_eddy; then
  echo "run_all: this tree has no tests/eddy. Run: scripts/run_all.sh --maelstrom" >&2
  exit 254
fi

targets=(eddy challenges)
command=("$root/build/eddy" suite)
for argument in "$@"; do
  [[ $argument == --simple ]] || command+=("$argument")
done
# This project's nodes support lockstep, and promise more than the challenges ask.
if { has_option --lockstep || has_option --simulate; } && ! has_option --program && ! has_option --bin-dir; then
  promises=(--quiescent --crash-tolerance survivors)
  ! has_option --simple || promises=(--crash-tolerance none)
  command=("${command[@]:0:2}" --lockstep "${promises[@]}" "${command[@]:2}")
fi
if has_option --simple; then
  targets=(eddy echo unique_ids simple_solutions)
  programs=1=$root/build/echo/echo,2=$root/build/unique_ids/unique_ids
  for challenge in 3=broadcast 4=g_counter 5=kafka_log 6=txn_rw_register; do
    name=${challenge#*=}
    programs+=,${challenge%=*}=$root/build/$name/simple_$name
  done
  command+=(--program "$programs")
fi

"$root/scripts/build.sh" "${targets[@]}"
status=0
"${command[@]}" || status=$?
((status == 254)) || has_option --json || echo "To let Maelstrom judge, run: scripts/run_all.sh --maelstrom"
exit "$status"

#!/usr/bin/env bash
# run_all.sh [--simple] [OPTION...]: installs missing dependencies, builds the nodes and runs every
# challenge.
#   --simple          run the simple solutions of challenges 3 to 6 instead of the optimized ones
#   --lockstep        run in virtual time, which takes seconds
#   --only PART,...   run only these parts or challenges: 3,5c
#   --maelstrom PATH  run the tests with Maelstrom
# `build/eddy suite --help` lists the other options.
source "$(dirname "$0")/common.sh"

targets=(eddy challenges)
command=("$root/build/eddy" suite)
for argument in "$@"; do
  if [[ $argument != --simple ]]; then
    command+=("$argument")
    continue
  fi
  targets=(eddy echo unique_ids simple_solutions)
  programs=1=$root/build/echo/echo,2=$root/build/unique_ids/unique_ids
  for challenge in 3=broadcast 4=g_counter 5=kafka_log 6=txn_rw_register; do
    name=${challenge#*=}
    programs+=,${challenge%=*}=$root/build/$name/simple_$name
  done
  command+=(--program "$programs")
done

"$root/scripts/build.sh" "${targets[@]}"
exec "${command[@]}"

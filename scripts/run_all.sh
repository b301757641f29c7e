#!/usr/bin/env bash
# run_all.sh [OPTION...] [-- EDDY_OPTION...]: installs missing dependencies, builds the nodes and
# runs every challenge. Maelstrom judges if it is on the PATH. Otherwise eddy does, which needs no JVM.
#   --only PART,...          run only these parts or challenges: 3,5c
#   --simple                 run the simple solutions of challenges 3 to 6
#   --program PART=FILE,...  run other programs: 3c=./gossip,5=./log
#   --maelstrom [PATH]       use Maelstrom: this one, or else the one on the PATH, or else release
#                            0.2.4, which is downloaded into build/
#   --eddy                   use eddy. So does each of the following options
#   --lockstep               run in virtual time, which is much faster, for nodes on our library
#   --simulate               run any program in virtual time, by tracing it
#   --quick                  send requests for only 5 s in each part
#   -- EDDY_OPTION...        pass on more options: see `build/eddy suite --help`
source "$(dirname "$0")/common.sh"

refuse() { echo "run_all: $1" >&2 && exit 254; }

# Options.

eddy=("$root/build/eddy" suite)
maelstrom=("$root/scripts/run_maelstrom.py")
judge='' eddy_option='' solutions=optimized

add_for_both() { # option, list of parts
  local items item
  [[ $2 == [!-]* ]] || refuse "$1 needs a value; see --help"
  IFS=, read -ra items <<<"$2"
  for item in "${items[@]}"; do
    grep -qE "^${item%%=*}[a-z]?[ -]| -w ${item%%=*} " "$root/scripts/challenges.txt" ||
      refuse "there is no part '${item%%=*}'; scripts/challenges.txt lists them"
  done
  eddy+=("$1" "$2") maelstrom+=("$1" "$2")
}

while (($# > 0)); do
  option=$1
  shift
  case $option in
    --only=* | --program=* | --maelstrom=*) set -- "${option%%=*}" "${option#*=}" "$@" ;;
    --only | --program) add_for_both "$option" "${1:-}" && shift ;;
    --simple) solutions=simple maelstrom+=(--simple) ;;
    --maelstrom)
      judge=maelstrom
      if [[ ${1:-} == [!-]* ]]; then maelstrom+=(--maelstrom "$1") && shift; fi
      ;;
    --eddy) eddy_option=$option ;;
    --lockstep | --simulate | --quick) eddy_option=$option eddy+=("$option") ;;
    --) eddy_option=${1:-$eddy_option} eddy+=("$@") && break ;;
    *) refuse "unknown option '$option'; see --help" ;;
  esac
done

# Maelstrom.

if [[ -n $eddy_option ]]; then
  [[ $judge != maelstrom ]] || refuse "$eddy_option is only for eddy, so it cannot go with --maelstrom"
elif [[ $judge == maelstrom ]] || has_program maelstrom; then
  other=''
  ! has_eddy || other=' For eddy, which is faster, use --eddy.'
  echo "Maelstrom judges. All parts take about 20 minutes, after the build.$other"
  has_program python3 || "$root/scripts/setup.sh"
  exec "${maelstrom[@]}"
fi

# eddy.

has_eddy || refuse "this tree has no tests/eddy. Run: scripts/run_all.sh --maelstrom"
has_option() { [[ " ${eddy[*]} " == *" $1"[\ =]* ]]; }

if has_option --lockstep || has_option --simulate; then
  # This project's nodes promise more than the challenges ask.
  if ! has_option --program && ! has_option --bin-dir; then
    promises=(--quiescent --crash-tolerance survivors)
    [[ $solutions == optimized ]] || promises=(--crash-tolerance none)
    eddy=("${eddy[@]:0:2}" "${promises[@]}" "${eddy[@]:2}")
  fi
fi

targets=(eddy challenges)
if [[ $solutions == simple ]]; then
  targets=(eddy echo unique_ids simple_solutions)
  programs=1=$root/build/echo/echo,2=$root/build/unique_ids/unique_ids
  for challenge in 3=broadcast 4=g_counter 5=kafka_log 6=txn_rw_register; do
    name=${challenge#*=}
    programs+=,${challenge%=*}=$root/build/$name/simple_$name
  done
  eddy+=(--program "$programs")
fi

prepare() {
  echo "eddy judges. All parts take about a minute, after the build. For Maelstrom, use --maelstrom."
  "$root/scripts/build.sh" "${targets[@]}"
}
if has_option --json; then prepare >&2; else prepare; fi
exec "${eddy[@]}"

#!/usr/bin/env bash
# fuzz_nodes.sh [FIRST_SEED]: runs `eddy fuzz` on each node, with all the faults that it
# claims to survive. The seeds are fixed (default: from 1), so the result depends only on the commit.
source "$(dirname "$0")/common.sh"
cd "$root"

seed=${1:-1}
[[ $# -le 1 && $seed =~ ^[0-9]+$ ]] || usage
scripts/build.sh eddy challenges simple_solutions durable_broadcast lin_kv

fuzz() { # seeds, workload, crash tolerance, further faults, options
  local options=(-w "$2" --seed "$seed" --crash-tolerance "$3" --nemesis "default,skew$4" "${@:5}")
  echo "== eddy fuzz ${options[*]}"
  build/eddy fuzz --lockstep --seeds "$1" "${options[@]}"
  # Only a traced node runs the main loop that it uses under Maelstrom.
  [[ $can_trace == no ]] || build/eddy fuzz --seeds 3 "${options[@]}"
}
can_trace=yes
build/eddy fuzz -w echo --seed 1 --seeds 1 >/dev/null || { (($? == 254)) && can_trace=no; }
[[ $can_trace == yes ]] || echo "SKIPPED: fuzzing traced nodes: this system cannot trace"

all=,services,kill,crash-stop
fuzz 100 echo durable ,kill,crash-stop --quiescent
fuzz 100 unique-ids durable ,kill,crash-stop --quiescent
fuzz 200 broadcast survivors ,crash-stop --quiescent
fuzz 200 broadcast durable $all --quiescent --bin build/tests/examples/durable_broadcast
fuzz 200 g-counter durable $all --quiescent
fuzz 200 kafka durable $all --quiescent
fuzz 200 txn-rw-register survivors ,crash-stop --quiescent --consistency-models causal
fuzz 200 txn-rw-register durable $all --quiescent --consistency-models strict-serializable \
  --bin build/txn_rw_register/serializable_txn_rw_register
fuzz 100 broadcast none '' --quiescent --bin build/broadcast/simple_broadcast
fuzz 100 g-counter durable $all --bin build/g_counter/simple_g_counter
fuzz 100 kafka durable ,kill,crash-stop --quiescent --bin build/kafka_log/simple_kafka_log
fuzz 100 txn-rw-register none '' --quiescent --consistency-models read-committed \
  --bin build/txn_rw_register/simple_txn_rw_register
fuzz 100 lin-kv durable ,kill --bin build/tests/eddy/examples/lin_kv

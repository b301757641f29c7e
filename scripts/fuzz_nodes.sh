#!/usr/bin/env bash
# fuzz_nodes.sh [FIRST_SEED]: runs `eddy fuzz` on each node and mode, with all the faults that it
# claims to survive. The seeds are fixed (default: from 1), so the result depends only on the commit.
source "$(dirname "$0")/common.sh"
cd "$root"

seed=${1:-1}
[[ $# -le 1 && $seed =~ ^[0-9]+$ ]] || usage
scripts/build.sh eddy challenges simple_solutions lin_kv

fuzz() { # seeds, workload, further faults, options
  echo "== eddy fuzz -w $2 ${*:4}"
  build/eddy fuzz --seed "$seed" --seeds "$1" -w "$2" --nemesis "default,skew$3" "${@:4}"
}
durable=,services,kill,crash-stop
fuzz 100 echo ,kill,crash-stop
fuzz 100 unique-ids ,kill,crash-stop
fuzz 200 broadcast ,crash-stop
fuzz 200 broadcast $durable -- --durable
fuzz 200 g-counter $durable
fuzz 200 kafka $durable
fuzz 100 kafka '' -- --acks local
fuzz 200 txn-rw-register ,crash-stop
fuzz 200 txn-rw-register $durable -- --durable
fuzz 100 broadcast '' --bin build/broadcast/simple_broadcast
fuzz 100 g-counter ,services,crash-stop --bin build/g_counter/simple_g_counter
fuzz 100 kafka ,kill,crash-stop --bin build/kafka_log/simple_kafka_log
fuzz 100 txn-rw-register '' --bin build/txn_rw_register/simple_txn_rw_register
fuzz 100 lin-kv ,kill --bin build/tests/eddy/examples/lin_kv
# Partitions alone allow the strictest check of how soon values must be visible.
for workload in broadcast g-counter kafka txn-rw-register; do
  for nodes in 3 5 7; do
    build/eddy test --simulate --strict --seed "$seed" --seeds 30 -w "$workload" --node-count "$nodes" --nemesis partition \
      --concurrency 20n --rate 20 --time-limit 20 --latency 50 --latency-dist exponential --consistency-models causal
  done
done

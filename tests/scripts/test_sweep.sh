#!/usr/bin/env bash
# test_sweep.sh EDDY NODE DIRECTORY: scripts/sweep.sh on two "machines" that are this one.
set -euo pipefail
export EDDY=$1
node=$2 directory=$3
# A hosted machine need not have it.
unset SHELL
command -v parallel >/dev/null || { echo "GNU parallel is not installed" && exit 77; }
cd "$(dirname "$0")/../.."
rm -rf "$directory" && mkdir -p "$directory"

# Runs the command here, and remembers for whom.
cat >"$directory/ssh" <<'END'
#!/usr/bin/env bash
echo "$1" >>"$(dirname "$0")/machines"
shift
if [[ $1 == -- ]]; then shift; fi
exec bash -c "$*"
END
chmod +x "$directory/ssh"
export PARALLEL_SSH=$directory/ssh PARALLEL_HOME=$directory

sweep() { # status, options
  local expected=$1 status=0
  shift
  scripts/sweep.sh "$@" >"$directory/output" 2>&1 || status=$?
  cat "$directory/output"
  ((status == expected)) || { echo "status $status instead of $expected" && exit 1; }
}
says() {
  grep -q -- "$1" "$directory/output" || { echo "it does not say '$1'" && exit 1; }
}
options=(-w echo --bin "$node" --node-count 1 --time-limit 2 --rate 20)

sweep 0 1/one,1/two 300 "${options[@]}"
says '300 seeds passed, 0 failed'
for machine in one two; do grep -qx "$machine" "$directory/machines"; done

sweep 1 1/one,1/two 200 "${options[@]}" -- --bug wrong-echo
says '0 seeds passed, 200 failed'
says 'seed 101 and 99 more: echo[ :]'
says '^smallest '

sweep 255 1/one 100 "${options[@]}" -- --bug no-such-bug
says 'no-such-bug'

# A machine that runs nothing, and calls it a success.
printf '#!/bin/sh\n' >"$directory/ssh"
sweep 255 1/one 100 "${options[@]}"
says 'not all seeds were run'

sweep 254 :
says 'HOSTS SEEDS OPTIONS'

#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
# retry: the controller itself applies process faults, so a stall of the host can cover a window of three seconds
#
# Which processes a kill reaches, and which exits it explains.
. "$(dirname "$0")/../lib/tap.sh"
need_root
for program in jq python3; do
	command -v $program >/dev/null || skip_all "no $program"
done

tmp=$(mktemp -d) own=''
trap '[ -z "$own" ] || kill -KILL $own 2>/dev/null; wait; forget_runs "\"$tmp/"; rm -rf "$tmp"' EXIT

# run NAME: runs the spec on standard input.
run()
{
	{
		printf 'apiVersion: netchaos.dev/v1alpha1\nkind: Experiment\nspec:\n'
		cat
	} >"$tmp/$1.yaml"
	"$CHAOS" run --out "$tmp/$1" "$tmp/$1.yaml" >"$tmp/$1.out" 2>&1 </dev/null
}
# crashes NAME: prints the nodes on which a server has exited without a fault that explains it.
crashes() { jq -rs '[.[] | select(.type == "server_exit" and (.fault | not)).node] | sort | join(" ")' "$tmp/$1/events.jsonl"; }

# The database is up only while its process has the name `up`, which it gets three seconds after its start.
cp "$(command -v sleep)" "$tmp/up"
run order <<YAML
  duration: 8s
  lab:
    nodes:
      db: {sh: true, run: "sleep 3; exec $tmp/up 600", ready: {command: "sh -c 'grep -qx up /proc/*/comm'", within: 60s}}
      web: {sh: true, run: "grep -qx up /proc/*/comm && exec sleep 600", depends_on: [db]}
  faults: [{name: power, at: 1s, for: 3s, to: [web, db], kill: true}]
YAML
like "a server that is restarted before its dependency has not crashed" '^unknown power: .*depends_on' \
	"$(jq -r '"\(.verdict) \(.verdict_reasons[0])"' "$tmp/order/summary.json")" || diag "$(cat "$tmp/order.out")"

run later <<'YAML'
  duration: 12s
  lab:
    nodes:
      replaced: {run: sleep 600}
      master: {sh: true, run: "tail -f /dev/null; timeout 6 tail -f /dev/null; exit 1"}
      polls: {sh: true, run: "tail -f /dev/null; sleep 5; exit 1"}
      launcher: {sh: true, run: "tail -f /dev/null; exit 1"}
      server: {run: "python3 -c 'import os, socket; s = socket.create_server((\"\", 80)); exit(os.system(\"tail -f /dev/null\") > 0)'", ready: {command: "sh -c 'grep -qx tail /proc/*/comm && grep -q \" 0A \" /proc/net/tcp'", within: 60s}}
      parent: {sh: true, run: "tail -f /dev/null; exit 1"}
  faults:
    - {name: node, at: 1s, to: replaced, kill: true}
    - {name: new, at: 2s, to: replaced, command: {sh: true, run: "(sleep 4; exit 1) &"}}
    - {name: worker, at: 1s, to: [master, polls, launcher, server], kill: tail}
    - {name: freeze, at: 1s, for: 7s, to: parent, pause: sh}
YAML
is "a kill explains no later exit, nor that of a server whose helper it ends" "master replaced server" "$(crashes later)" || diag "$(cat "$tmp/later.out")"
like "a pause says that it leaves children running" 'freeze: a paused process has children' "$(cat "$tmp/later.out")"

run launchers <<YAML
  duration: 12s
  lab:
    nodes:
      slow: {sh: true, run: "tail -f /dev/null; sleep 6; exit 137"}
      orphan: {run: "timeout 600 flock -n $tmp/lock sh -c 'sleep 600'", ready: {command: "sh -c '! flock -n $tmp/lock true'", within: 60s}}
  faults:
    - {name: child, at: 1s, for: 3s, to: slow, kill: tail}
    - {name: parent, at: 1s, for: 3s, to: orphan, kill: timeout}
YAML
is "a launcher may exit after the fault, or fail beside its orphan" "" "$(crashes launchers)" || diag "$(cat "$tmp/launchers.out")"
is "the first is restarted, and the second is not" parent \
	"$(jq -r 'select(.kind == "not_restarted").fault' "$tmp/launchers/events.jsonl" | uniq)" || diag "$(cat "$tmp/launchers.out")"

# Each server prints a line as soon as the other has closed their FIFO.
mkfifo "$tmp/fifo"
cat >"$tmp/pair.py" <<PY
import os, select, sys, time
fd = os.open('$tmp/fifo', os.O_RDONLY if sys.argv[1] == 'reader' else os.O_WRONLY)
open('$tmp/' + sys.argv[1], 'w')
p = select.poll()
p.register(fd, 0)
p.poll()
print('survived', flush=True)
time.sleep(600)
PY
run power <<YAML
  duration: 5s
  lab:
    nodes:
      n1: {run: python3 $tmp/pair.py reader, ready: {command: test -e $tmp/reader, within: 60s}}
      n2: {run: sleep 600}
      n3: {run: python3 $tmp/pair.py writer, ready: {command: test -e $tmp/writer, within: 60s}}
  faults:
    - {name: partial, at: 0s, for: 3s, to: [n1, n2], pause: sleep}
    - {name: power, at: 3s, to: [n1, n2, n3], kill: true}
YAML
like "a name that only some nodes have is reported" 'partial: reached no process of n1' "$(cat "$tmp/power.out")"
is "no node sees the death of another in the same kill" "" "$(grep -rlx survived "$tmp/power/nodes")"

# The server forks every few milliseconds, and its workers would outlive it.
cp "$(command -v bash)" "$tmp/fork$$"
# shellcheck disable=SC2016 # for the other shell
"$tmp/fork$$" -c 'exec 3<>"$0"; for ((i = 0; i < 5000; i++)); do read -rt 2 -u 3 & read -rt 0.005 -u 3; done' "$tmp/fifo" &
own=$!
wait_until 60 pgrep -P $own >/dev/null
{ "$CHAOS" inject kill --to "comm:fork$$" >"$tmp/forks.out" 2>&1 </dev/null; wait $own; } 2>/dev/null
is "outside a lab, a kill includes the children that are forked meanwhile" 0 "$(pgrep -cx -r S "fork$$")" ||
	diag "$(cat "$tmp/forks.out")"

for delay in 0 6; do
	sh -c "tail --pid=\$\$ -f /dev/null; sleep $delay; exit 1" 2>/dev/null &
	own=$!
	wait_until 60 pgrep -x -P $own tail >/dev/null
	run "outside$delay" <<YAML
  duration: $((delay + 5))s
  endpoints: {p: "tree:$own"}
  faults: [{name: k, at: 0s, for: 3s, to: p, kill: tail}]
YAML
	wait $own
	own=''
done
is "outside a lab, a launcher may follow its killed child" "" "$(crashes outside0)" || diag "$(cat "$tmp/outside0.out")"
is "but not after the fault" "p" "$(crashes outside6)" || diag "$(cat "$tmp/outside6.out")"
finish

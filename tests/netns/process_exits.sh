#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# Which exits a kill explains, and the order in which it restarts the nodes of a lab.
. "$(dirname "$0")/../lib/tap.sh"
need_root
command -v jq >/dev/null || skip_all "no jq"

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

# The database is up only while its process has the name `up`, which it gets a second after its start.
cp "$(command -v sleep)" "$tmp/up"
run order <<YAML
  duration: 8s
  lab:
    nodes:
      db: {sh: true, run: "sleep 1; exec $tmp/up 600", ready: {command: "sh -c 'grep -qx up /proc/*/comm'", within: 60s}}
      web: &web {sh: true, run: "grep -qx up /proc/*/comm && echo started && exec sleep 600", depends_on: [db]}
      jobs: *web
  faults:
    - {name: first, at: 1s, for: 1s, to: jobs, kill: true}
    - {name: power, at: 1s, for: 1s, to: [web, db], kill: true}
    - {name: last, at: 7s, for: 1s, to: [web, db], kill: true}
YAML
is "a node is restarted after those that it depends on" "" "$(crashes order)" || diag "$(cat "$tmp/order.out")"
is "also by another fault, and at the end of the run" "web 3, jobs 2" "$(jq -rs '[.[] | select(.event == "started").node] as $v |
	["web", "jobs"] | map(. as $n | "\($n) \($v | map(select(. == $n)) | length)") | join(", ")' "$tmp/order/events.jsonl")"

run later <<'YAML'
  duration: 9s
  lab:
    nodes:
      replaced: {run: sleep 600}
      master: {sh: true, run: "tail -f /dev/null; sleep 4; exit 1"}
      launcher: {sh: true, run: "tail -f /dev/null; exit 1"}
      parent: {sh: true, run: "tail -f /dev/null; exit 1"}
  faults:
    - {name: node, at: 1s, to: replaced, kill: true}
    - {name: new, at: 2s, to: replaced, command: {sh: true, run: "(sleep 3; exit 1) &"}}
    - {name: worker, at: 1s, to: [master, launcher], kill: tail}
    - {name: freeze, at: 1s, for: 1s, to: parent, pause: sh}
YAML
is "a permanent kill explains no later exit" "master replaced" "$(crashes later)" || diag "$(cat "$tmp/later.out")"
like "a pause says that it leaves children running" 'freeze: a paused process has children' "$(cat "$tmp/later.out")"

for delay in 0 4; do
	sh -c "tail --pid=\$\$ -f /dev/null; sleep $delay; exit 1" 2>/dev/null &
	own=$!
	wait_until 60 pgrep -x -P $own tail >/dev/null
	run "outside$delay" <<YAML
  duration: $((delay + 3))s
  endpoints: {p: "tree:$own"}
  faults: [{name: k, at: 0s, for: 1s, to: p, kill: tail}]
YAML
	wait $own
	own=''
done
is "outside a lab, a launcher may follow its killed child" "" "$(crashes outside0)" || diag "$(cat "$tmp/outside0.out")"
is "but not after the fault" "p" "$(crashes outside4)" || diag "$(cat "$tmp/outside4.out")"
finish

#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 120
#
# A random follower can be selected after the leader has died, so that an action can promote it. Each server is a file with its role.
. "$(dirname "$0")/../lib/tap.sh"
need_root
command -v jq >/dev/null || skip_all "jq is not installed"
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT

echo primary >"$tmp/n1"
echo replica | tee "$tmp/n2" >"$tmp/n3"
# A fault on a role is left out if a stall of the host covers all of it, so the partition is long.
cat >"$tmp/e.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 12s
  lab: {nodes: {n1: {}, n2: {}, n3: {}}}
  systems: [{name: file, command: "cat $tmp/\${node}", leader: primary, follower: replica}]
  faults:
    - {name: crash, at: 3s, to: {role: leader}, command: "rm $tmp/n1"}
    - {name: one, after: {fault: crash, begins: 4s}, to: {role: follower, random: 1}, command: 'true'}
    - {name: all, after: {fault: crash, begins: 4s}, to: {role: follower}, command: 'true'}
    - {name: cut, at: 9s, for: 2500ms, partition: {isolate: {role: follower, random: 1}}}
  observe: {roles: [{resource: r, system: file, endpoints: [n1, n2, n3], every: 200ms}]}
END
"$CHAOS" run --out "$tmp/run" "$tmp/e.yaml" >"$tmp/out" 2>&1

# ran FAULT: the nodes in which the action ran.
ran()
{
	jq -rs --arg name "$1-" 'map(select(.type == "action" and (.fault | startswith($name))).node) | sort | join(" ")' "$tmp/run/events.jsonl"
}
like "without a leader, an action runs on one follower of the last one" '^n[23]$' "$(ran one)" || diag "$(cat "$tmp/out")"
is "or on all followers" "n2 n3" "$(ran all)"
is "a fault has the same rule" cut-follower-of-n1 \
	"$(jq -r 'select(.type == "fault" and .event == "armed").fault | select(startswith("cut"))' "$tmp/run/events.jsonl")"
finish

#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 120
#
# Faults and actions select followers by what the servers report, also while there is no leader. Each server is a file with its role.
. "$(dirname "$0")/../lib/tap.sh"
need_root
command -v jq >/dev/null || skip_all "jq is not installed"
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT

# run ROLE...: n1 to n5 report these roles. One that is `dead` does not respond.
run()
{
	local i=0 role
	rm -rf "$tmp/run" "$tmp"/n?
	for role; do
		i=$((i + 1))
		[ "$role" = dead ] || echo "$role" >"$tmp/n$i"
	done
	"$CHAOS" run --out "$tmp/run" "$tmp/e.yaml" >"$tmp/out" 2>&1
}
# ran FAULT: the nodes in which the action ran.
ran() { jq -rs "map(select(.type == \"action\" and (.fault | startswith(\"$1-\"))).node) | sort | join(\" \")" "$tmp/run/events.jsonl"; }

cat >"$tmp/e.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  seed: 1
  duration: 12s
  lab: {nodes: {n1: {}, n2: {}, n3: {}, n4: {}, n5: {}}}
  systems: [{name: file, command: "cat $tmp/\${node}", leader: primary, candidate: voting, follower: replica}]
  faults:
    - {name: first, at: 3s, to: n1, command: 'true'}
    - {name: one, after: {fault: first}, to: {role: follower, random: 1}, command: 'true'}
    - {name: two, after: {fault: first}, to: {role: follower, random: 2}, command: 'true'}
    - {name: all, after: {fault: first}, to: {role: follower}, command: 'true'}
    - {name: again, at: 4s, for: 900ms, every: 1s, times: 7, to: {role: follower, random: 1}, command: 'true'}
    - {name: cut, after: {fault: first}, for: 2s, partition: {isolate: {role: follower, random: 1}}}
  observe: {roles: [{resource: r, system: file, endpoints: [n1, n2, n3, n4, n5], every: 500ms}]}
END
run dead replica voting sealed dead
like "without a leader, an action runs on one follower" '^n[23]$' "$(ran one)" || diag "$(cat "$tmp/out")"
is "or on two" "n2 n3" "$(ran two)"
is "or on all, which includes a candidate but no server without a role" "n2 n3" "$(ran all)"
like "each occurrence has a new sample" '^(n2 )+n3( n3)*$' "$(ran again)"
like "a fault has the same rule" '^cut-n[23]$' \
	"$(jq -r 'select(.type == "fault" and .event == "cleared") | .name // .fault | select(startswith("cut"))' "$tmp/run/events.jsonl")"

run dead dead primary backup dead
is "if no server reports the role, it is one that responds and does not lead" n4 "$(ran one)" || diag "$(cat "$tmp/out")"
is "too few followers are no sample" "" "$(ran two)"
finish

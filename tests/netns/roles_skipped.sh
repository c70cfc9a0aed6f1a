#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 120
#
# The report names the occurrences of a fault on the leader that had no leader to hit. Each server is a file with its role.
. "$(dirname "$0")/../lib/tap.sh"
need_root
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT

echo primary >"$tmp/n1"
echo replica | tee "$tmp/n2" >"$tmp/n3"
# A pause is left out if a stall of the host covers all of it, so each lasts at least 2 s.
cat >"$tmp/e.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 14s
  lab: {nodes: {n1: {run: sleep 100}, n2: {run: sleep 100}, n3: {run: sleep 100}}}
  systems: [{name: file, command: "cat $tmp/\${node}", leader: primary, follower: replica}]
  faults:
    - {name: always, at: 3s, to: {role: leader}, command: 'true'}
    - {name: some, at: 3s, for: 2s, every: 7s, to: {role: leader}, pause: true}
    - {name: demote, at: 6s, to: n1, command: "cp $tmp/n2 $tmp/n1"}
    - {name: never, at: 10s, for: 1s, every: 2s, partition: {isolate: {role: leader}}}
    - {name: chase, at: 11s, for: 1s, to: {role: leader, follow: true}, delay: 1ms}
    - {name: both, at: 4500ms, for: 3s, to: {role: follower}, pause: true}
  observe: {roles: [{resource: r, system: file, endpoints: [n1, n2, n3], every: 200ms}]}
  expect:
    - availability.leaderless >= 1s
    - faults[some].occurrences == 1
    - faults[never].occurrences == 1
    - faults[both].occurrences == 1
END
"$CHAOS" run --out "$tmp/run" "$tmp/e.yaml" >"$tmp/out" 2>&1

is "each fault with skipped occurrences has one finding" \
	"Fault some was skipped at +10.0 s, because none of its endpoints had the role.
Fault never was skipped at +10.0 s and +12.0 s, because none of its endpoints had the role.
Fault chase was skipped at +11.0 s, because none of its endpoints had the role." \
	"$(jq -r '.findings[] | select(test("^Fault .* was skipped"))' "$tmp/run/summary.json")" || diag "$(cat "$tmp/out")"
is "a fault that was always skipped makes the run unknown" unknown "$(jq -r .verdict "$tmp/run/summary.json")"
is "and only such a fault is given as the reason" "chase never" \
	"$(grep -oP 'fault .\K[\w-]*(?=. was never armed: none of its endpoints had the role)' "$tmp/run/summary.json" | sort -u | paste -sd ' ')"
like "an expectation names a fault on a role as the file does" "pass +faults.some..occurrences == 1" "$(cat "$tmp/out")"
like "but not one that was never active" "fault .never. was never armed[^:]" "$(cat "$tmp/out")"
like "nor one that had several targets" "fault .both. had several targets" "$(cat "$tmp/out")"
sed '/faults\[/d; s/name: \(some\|never\), //' "$tmp/e.yaml" >"$tmp/unnamed.yaml"
check "several faults on a role need no names" "$CHAOS" check "$tmp/unnamed.yaml"

# n1 is deposed but still claims. n2 leads, and stops responding once it has the fault.
echo primary 2 >"$tmp/n1"
echo primary 3 >"$tmp/n2"
cat >"$tmp/deposed.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 7s
  lab: {nodes: {n1: {run: sleep 100}, n2: {run: sleep 100}}}
  systems: [{name: file, command: "cat $tmp/\${node}", leader: primary, epoch: "([0-9]+)"}]
  faults:
    - {name: chase, at: 2s, for: 4s, to: {role: leader, follow: true}, delay: 1ms}
    - {name: mute, at: 3s, to: n2, command: "rm $tmp/n2"}
  observe: {roles: [{resource: r, system: file, endpoints: [n1, n2], every: 200ms}]}
END
"$CHAOS" run --out "$tmp/deposed" "$tmp/deposed.yaml" >"$tmp/out" 2>&1
is "a claim of an older epoch takes no fault from the leader" true \
	"$(jq -s 'map(select(.type == "fault" and .fault == "chase-n2").t_ns) | max >= 6e9' "$tmp/deposed/events.jsonl")" ||
	diag "$(cat "$tmp/out")"
finish

#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
# retry: a node whose probe has just timed out has no role, which a stall of the host can cause when the faults are due
#
# A fault on a role applies to the node that has the role when the fault starts, not when the run starts.
. "$(dirname "$0")/../lib/tap.sh"
need_root
command -v jq >/dev/null || skip_all "no jq"

tmp=$(mktemp -d) run=''
trap '[ -z "$run" ] || kill -INT $run 2>/dev/null; wait; rm -rf "$tmp"' EXIT

# The leader's name is in a file, which a probe may read at any time.
elect()
{
	echo "$1" >"$tmp/next" && mv "$tmp/next" "$tmp/leader"
}
has_logged()
{
	grep -q "$1" "$tmp/out" || gone "$run"
}
cat >"$tmp/x.yaml" <<YAML
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 14s
  lab: {nodes: {n1: {run: ["ping -q -i 0.1 \${n2.ip}"]}, n2: {run: ["ping -q -i 0.1 \${n1.ip}"]}, n3: {run: ["ping -q -i 0.1 \${n1.ip}"]}}}
  systems:
    - {name: file, sh: true, command: "cat $tmp/leader", leader: "^\${node}$", follower: "^n"}
  observe: {roles: [{resource: it, system: file, endpoints: [n1, n2, n3], every: 100ms}]}
  faults:
    - {name: cut, at: 7s, for: 6s, partition: {isolate: {role: leader}}}
    - {name: slow, at: 7s, for: 6s, from: {role: follower}, to: [n1, n2, n3], delay: 10ms}
    - {name: chase, at: 7s, for: 6900ms, to: {role: leader, follow: true}, pause: true}
YAML
elect n1
"$CHAOS" run --out "$tmp/run" "$tmp/x.yaml" >"$tmp/out" 2>&1 </dev/null &
run=$!
wait_until 60 has_logged "n1 claims to lead" && elect n2 && wait_until 60 has_logged "chase-n2: armed" && elect n3
wait $run
status=$?
run=''
# Exit status 1 is possible: the servers are probed one after another, so two may appear to claim leadership.
check "the run ends by itself" test "$status" -le 1 || diag "$(cat "$tmp/out")"
is "faults apply only to the nodes that have the role" "chase-n2 chase-n3 cut-n2 slow-n1 slow-n3" \
	"$(jq -r '.faults[] | select(.occurrences > 0) | .name' "$tmp/run/summary.json" | sort | xargs)"
check "the leader's packets were dropped" \
	jq -e '.faults[] | select(.name == "cut-n2") | .hits.dropped > 0' "$tmp/run/summary.json"
check "one of them moved with the role" jq -e '[.faults[] | select((.name | startswith("chase")) and .occurrences > 0)] |
	(.[0].cleared_at_s // 14) < 13.9 and .[1].armed_at_s > .[0].armed_at_s and .[1].cleared_at_s >= 13.9' "$tmp/run/summary.json"
check "the run's own experiment is valid" "$CHAOS" check "$tmp/run/experiment.yaml"

# The probe's program does not respond for its first 2 s. It is started once, before the run.
cat >"$tmp/late.yaml" <<'YAML'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 6s
  lab: {nodes: {n1: {run: ["ping -q -i 0.1 ${n2.ip}"]}, n2: {run: ["ping -q -i 0.1 ${n1.ip}"]}}}
  systems:
    - name: late
      session: {command: "sh -c 'sleep 2; while read -r q; do echo $$q ${node}; done'", send: 'I am\n'}
      leader: "^I am n1$"
      follower: "^I am"
  observe: {roles: [{resource: it, system: late, endpoints: [n1, n2], every: 100ms}]}
  faults: [{name: cut, at: 500ms, for: 5s, partition: {isolate: {role: leader}}}]
YAML
"$CHAOS" run --out "$tmp/late" "$tmp/late.yaml" >"$tmp/out" 2>&1 </dev/null
check "with a slow-starting probe program, the leader is known from the start" \
	jq -e '[.faults[] | select(.occurrences > 0)] | length == 1 and .[0].name == "cut-n1"' "$tmp/late/summary.json" ||
	diag "$(cat "$tmp/out")"
# Otherwise the first request of the run would take 2 s.
check "the run has waited for the program" jq -se 'map(select(.type == "role")) | group_by(.node) |
	any(.[0] | .role != "error" and (.recv_ns < 2e9 or .recv_ns - .send_ns < 1.5e9))' "$tmp/late/events.jsonl"

cat >"$tmp/idle.yaml" <<'YAML'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 3s
  lab: {nodes: {lead: {}, follow: {}, idle: {}}}
  systems: [{name: named, command: "echo ${node}", leader: ^lead, follower: ^follow}]
  faults: [{name: cut, at: 2s, for: 1s, partition: {isolate: {role: follower, random: 2}}}]
  observe: {roles: [{resource: r, system: named, endpoints: [lead, follow, idle], every: 200ms}]}
YAML
"$CHAOS" run --out "$tmp/idle" "$tmp/idle.yaml" >"$tmp/out" 2>&1 </dev/null
is "a warning names a random follower that has no role, and no other" idle \
	"$(jq -r 'select(.type == "note").text | capture("(?<n>[a-z]+) has no role").n' "$tmp/idle/events.jsonl")" ||
	diag "$(cat "$tmp/out")"

sed 's/observe:.*//' "$tmp/x.yaml" >"$tmp/y.yaml"
like "without a role probe it is refused" "y.yaml:10:.*there is no role probe" "$("$CHAOS" check "$tmp/y.yaml" 2>&1)"
finish

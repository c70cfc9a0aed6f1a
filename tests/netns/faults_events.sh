#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 120
# retry: etcd elects by its own timers, and a stall of the probes for over a second rightly leaves a sampling gap
#
# Faults triggered by events: a leader change, a number of writes, the start or end of another fault. A killed leader no
# longer claims its role.
. "$(dirname "$0")/../lib/tap.sh"
need_root
command -v jq >/dev/null || skip_all "no jq"
command -v etcd >/dev/null || skip_all "etcd is not installed"

tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
cat >"$tmp/x.yaml" <<'YAML'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 10s
  lab:
    nodes:
      n1: &node
        run:
          - >-
            etcd --name ${node} --data-dir ${dir}/data --heartbeat-interval 50 --election-timeout 500
            --listen-peer-urls http://${ip}:2380 --initial-advertise-peer-urls http://${ip}:2380
            --listen-client-urls http://${ip}:2379 --advertise-client-urls http://${ip}:2379 --unsafe-no-fsync
            --initial-cluster n1=http://${n1.ip}:2380,n2=http://${n2.ip}:2380,n3=http://${n3.ip}:2380
        ready: {tcp: 2379, within: 60s}
      n2: *node
      n3: *node
  faults:
    - {name: crash, at: 1s, for: 3s, to: {role: leader}, kill: true}
    - {name: cut, after: {leader_change: etcd, wait: 200ms}, for: 500ms, partition: {isolate: {role: leader}}}
    - {name: slow, after: {fault: crash, ends: 500ms}, for: 500ms, from: [n1, n2, n3], to: [n1, n2, n3], delay: 5ms}
    - {name: next, after: {fault: crash, begins: 100ms}, for: 50ms, from: {role: leader}, delay: 5ms}
    - {name: full, after: {writes: 20}, for: 100ms, to: n3, pause: true}
  observe:
    roles: [{resource: etcd, system: etcd, endpoints: [n1, n2, n3]}]
    workloads:
      - {name: w, system: etcd, check: set, endpoints: [n1, n2, n3], clients: 3, rate: 60/s, timeout: 500ms}
YAML
"$CHAOS" run --out "$tmp/run" "$tmp/x.yaml" >"$tmp/out" 2>&1 </dev/null
happened() { jq -r ".faults[] | select((.name | startswith(\"$1\")) and .occurrences > 0) | $2" "$tmp/run/summary.json"; }
is "each fault happened once" "crash cut full next slow" "$(happened "" .name | sed 's/-.*//' | sort | xargs)" ||
	diag "$(cat "$tmp/out")"
check "a leader change triggers a fault on the new leader" test "$(happened crash .name | cut -d- -f2)" != "$(happened cut .name | cut -d- -f2)"
check "without a leader, a fault on the leader waits for the next one" test "$(happened crash .name | cut -d- -f2)" != "$(happened next .name | cut -d- -f2)"
check "not before the leader was killed" jq -en "$(happened cut .armed_at_s) >= $(happened crash .armed_at_s) + 0.2"
# Each is recorded with the kernel's timestamp.
is "half a second after the other fault" 0.5 \
	"$(jq -n "($(happened slow .armed_at_s) - $(happened crash .cleared_at_s)) * 1000 | round / 1000")"
is "a killed leader makes the verdict neither inconclusive nor a crash" "[] 0" \
	"$(jq -c '[.verdict_reasons[] | select(test("sampled|armed|crash"))]' "$tmp/run/summary.json") $(jq .servers.crashed "$tmp/run/summary.json")"

refused()
{
	sed "s/after: {writes: 20}/$1/" "$tmp/x.yaml" >"$tmp/y.yaml"
	like "refused: $1" "$2" "$("$CHAOS" check "$tmp/y.yaml" 2>&1)"
}
refused "after: {fault: full}" "expected a fault that is listed before this one"
refused "after: {leader_change: redis}" "expected a resource of .observe.roles."
refused "after: {writes: 1, fault: cut}" "expected one of leader_change, writes, packets, fault"
refused "every: 1s" "a fault needs .at."
finish

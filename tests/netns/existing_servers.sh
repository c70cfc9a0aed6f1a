#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# Workloads on servers that chaos did not start: two on one address, and a log that an earlier run has used.
. "$(dirname "$0")/../experiments/lib.sh"
for program in redis-server etcd etcdctl; do
	command -v $program >/dev/null || skip_all "$program is not installed"
done
tmp=$(mktemp -d)
ns=existing-$$
pids=()
trap 'kill "${pids[@]}"; wait; ip netns del "$ns"; ip netns del "$ns-2"; rm -rf "$tmp"' EXIT
trap 'exit 1' HUP INT TERM
add_netns "$ns" && add_netns "$ns-2" && ip -n "$ns" link set lo up
inside=(ip netns exec "$ns")
for port in 7001 7002; do
	"${inside[@]}" redis-server --port $port --save "" --dir "$tmp" >/dev/null &
	pids+=($!)
done
"${inside[@]}" etcd --data-dir "$tmp/etcd" 2>/dev/null &
pids+=($!)
wait_until 60 "${inside[@]}" etcdctl put ready 1 >/dev/null 2>&1

# run_spec NAME: runs the members of `spec` on standard input.
run_spec()
{
	run=$tmp/$1
	{
		printf '%s\n' "apiVersion: netchaos.dev/v1alpha1" "kind: Experiment" "metadata: {name: $1}" spec:
		sed 's/^/  /'
	} >"$run.yaml"
	"${inside[@]}" "$CHAOS" run -q --out "$run" "$run.yaml" >"$run.out" 2>&1
}

# The second server is no replica, so every read from it misses the client's own write.
session='{name: s, system: redis, check: session, target: a, read_from: b, mode: closed, think: 20ms, timeout: 20s'
run_spec ports <<END
duration: 2s
endpoints: {a: "127.0.0.1:7001", b: "127.0.0.1:7002"}
observe: {workloads: [$session}], roles: [{resource: r, system: redis, endpoints: [a, b]}]}
END
holds "writes and reads go to the ports of their endpoints" '.checks[0].verdict == "fail"' .checks
holds "so do role probes" '.split_brain.resources[0].claims | map(.node) | unique == ["a", "b"]' .split_brain
run_spec groups <<END
duration: 1s
endpoints: {a: 127.0.0.1, b: "127.0.0.1:7002"}
observe:
  workloads: [{name: first, system: redis, check: set, target: a, port: 7001}, {name: second, system: redis, check: set, target: b}]
  roles: [{resource: one, system: redis, endpoints: a, port: 7001}, {resource: two, system: redis, endpoints: a, port: 7002},
          {resource: three, system: redis, endpoints: b}]
END
is "a workload belongs to the resource on its server and port" '[["two","three"],["one","two"]]' \
	"$(jq -c 'select(.type == "run").workloads | map(.unrelated)' "$run/events.jsonl")" || diag "$(cat "$run.out")"
run_spec topics <<END
duration: 1s
settle: 0s
endpoints: {a: 127.0.0.1}
observe:
  workloads: [{name: named, system: kafka, check: set, target: a, topic: orders}, {name: plain, system: kafka, check: set, target: a}]
  roles: [{resource: one, system: kafka, endpoints: a, topic: orders, partition: 2}, {resource: two, system: kafka, endpoints: a, topic: chaos-plain},
          {resource: controller, system: kafka, endpoints: a}]
END
is "and to that of its topic" '[["two"],["one"],2,0,true]' "$(jq -c 'select(.type == "run") |
	[(.workloads[].unrelated - ["controller"]), (.resources[] | .partition // .metadata)]' "$run/events.jsonl")" || diag "$(cat "$run.out")"
run_spec processes <<END
duration: 2s
endpoints: {a: "pid:${pids[0]}", b: "pid:${pids[1]}"}
observe: {workloads: [$session, port: 7001}]}
END
like "two servers that the clients cannot tell apart are refused" 'processes.yaml:7:.*same address and port' "$(cat "$run.out")"
run_spec replicas <<END
duration: 1s
allowHost: true
endpoints: {a: "127.0.0.1:7001", b: ["netns:$ns", "netns:$ns-2"]}
observe: {workloads: [$session}]}
END
like "so is one of several replicas" 'replicas.yaml:8:.*read_from.*several instances' "$(cat "$run.out")"
run_spec several <<END
duration: 1s
allowHost: true
endpoints: {b: ["netns:$ns", "netns:$ns-2"]}
observe: {workloads: [{name: s, system: redis, check: set, target: b, port: 7001, at: 500ms}]}
END
like "a target of several servers gets a warning" "2 instances, of which it uses only b/$ns" "$(grep warning "$run/events.jsonl")"

log='duration: 2s
endpoints: {db: 127.0.0.1}
observe: {workloads: [{name: puts, system: etcd, check: log, target: db, rate: 10/s, timeout: 20s}, {name: watch, consumes: puts}]}'
run_spec first <<<"$log"
like "the keys of a first run are deleted" '^[1-9]' "$("${inside[@]}" etcdctl del --prefix chaos/)"
run_spec second <<<"$log"
# shellcheck disable=SC2016
holds "the consumers of the next run get only its messages" '.writes.final as $n | $n > 0 and
	(.consumers[0] | .received == $n and .duplicates == 0 and .unexpected == 0)' '[.writes, .consumers]'
finish

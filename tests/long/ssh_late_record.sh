#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# The record of a consumer arrives 3 s after that of its producer. A guard does not take that for a lag.
# Nor is a machine missing while it sends a large message.
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/../lib/machines.sh"
need_root
command -v etcd >/dev/null || skip_all "etcd is not installed"
d=$machines_dir

machines_init && machine_start m1 && machine_start m2 || exit
machine_far m2 0.02
on m1 sh -c 'etcd --data-dir /var/tmp/etcd --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://10.77.0.1:2379 \
	>/var/tmp/log 2>&1 &'
wait_until 60 on m1 etcdctl put ready 1

experiment late <<-'END'
	duration: 9s
	endpoints: {a: {ssh: m1}, b: {ssh: far}}
	observe:
	  workloads:
	    - {name: log, system: etcd, check: log, endpoints: [a], rate: 30/s, timeout: 30s}
	    - {name: reader, consumes: log, endpoints: [b], target: a}
	guard: [{when: "consumers[reader].lag > 45"}]
END
"${controller[@]}" "$CHAOS" run "$d/late.yaml" --out "$d/late" >"$d/out" 2>&1 &
wait_until 60 grep -q '"received"' "$d/late/machines/1.jsonl"
set_delay 3
sleep 4
set_delay 0.02
wait $!
is "the run is complete" complete "$(jq -r .status "$d/late/summary.json")" || diag "$(cat "$d/out")"

# The output is one message, which takes longer than a machine may be silent.
on m1 tc qdisc add dev eth0 root tbf rate 2mbit burst 16k latency 100ms
experiment slow <<-'END'
	duration: 3s
	endpoints: {a: {ssh: m1}}
	observe: {workloads: [{name: job, command: seq 400000, endpoints: [a]}]}
END
"${controller[@]}" "$CHAOS" run "$d/slow.yaml" --out "$d/slow" >"$d/out" 2>&1
is "a machine on a slow link is not missing" 400000 "$(tail -qn 1 "$d"/slow/workloads/*job*)" || diag "$(cat "$d/out")"
finish

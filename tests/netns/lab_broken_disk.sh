#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# `disk: errors` makes fsync() fail during the fault, even in static programs, and a process that exits as a result is
# restarted. An etcd server, which is written in Go, stops and loses no writes.
. "$(dirname "$0")/../lib/tap.sh"
need_root
command -v jq >/dev/null || skip_all "jq is not installed"
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
summary() { jq -r "$1" "$tmp/$2/summary.json"; }

static=$(command -v busybox) && ! ldd "$static" >/dev/null 2>&1 || static=''
if [ "$static" ]; then
	cat >"$tmp/x.yaml" <<-END
		apiVersion: netchaos.dev/v1alpha1
		kind: Experiment
		metadata: {name: broken}
		spec:
		  duration: 8s
		  lab:
		    nodes:
		      # One process continues after an error, and one exits.
		      worn:
		        run:
		          - $static sh -c 'while :; do dd if=/dev/zero of=a bs=1 count=1 conv=fsync && echo yes || echo no; sleep 0.1; done'
		          - $static ash -c 'echo start; echo >b; while sync -d b; do sleep 0.1; done'
		        ready: {command: "sh -c 'grep -q yes busybox.log && test -s b'", within: 60s}
		      sound: {run: "$static sh -c 'while :; do dd if=/dev/zero of=a bs=1 count=1 conv=fsync || echo no; sleep 0.1; done'"}
		      idle: {run: sleep 100}
		  faults:
		    - {name: worn, at: 500ms, for: 4s, to: worn, disk: errors}
		    - {name: overlapping, at: 500ms, for: 3s, to: worn, disk: errors}
		    - {name: idle, at: 500ms, for: 4s, to: idle, disk: errors}
	END
	out=$("$CHAOS" run --out "$tmp/run" "$tmp/x.yaml" 2>&1)
	log=$(cat "$tmp"/run/nodes/worn/*.log)
	is "fsync fails during the fault" "yes no yes " "$(grep -E '^(yes|no)$' <<<"$log" | uniq | tr '\n' ' ')" || diag "$out"
	like "the error is EIO" "Input/output error" "$log"
	is "a process that exits as a result is restarted after the last fault, and is no crash" "2 0 1" \
		"$(grep -c '^start$' <<<"$log") $(summary '"\(.servers.crashed) \(.servers.exits | map(select(.fault | IN("worn", "overlapping"))) | length)"' run)"
	like "only the node's own processes are counted" "disk errors on idle: 1 process$" "$out"
	is "other nodes are unaffected" 0 "$(grep -c '^no$' "$tmp/run/nodes/sound/busybox.log")"
	like "the report says so" "Fault worn: worn had disk write errors at .[0-3]\.[0-9] s, until .[4-7]\.[0-9] s" "$(summary '.findings[]' run)"
	like "and that a server exited" "; a server on worn exited at" "$(summary '.findings[]' run)"
	like "a fault that reached no process is not a success" "fault .idle. reached no process" "$(summary '.verdict_reasons[]' run)"
else
	skip "fsync fails during the fault" "no static busybox"
fi

if command -v etcd >/dev/null && command -v etcdctl >/dev/null; then
	sed -e 's/^  duration: .*/  duration: 14s/' -e 's/- {name: cut, .*/- {name: worn, at: 3s, for: 5s, to: n1, disk: errors}/' \
		"$tap_root/chaos/experiments/etcd-leader-isolated.yaml" >"$tmp/etcd.yaml"
	"$CHAOS" run --out "$tmp/etcd" "$tmp/etcd.yaml" >"$tmp/out" 2>&1 </dev/null
	is "the leader of three etcd servers stops, and no acknowledged write is lost" "n1 worn 0" \
		"$(summary '"\(.servers.exits[] | "\(.node) \(.fault)") \(.writes.lost)"' etcd)" || diag "$(cat "$tmp/out")"
	check "it is restarted after the fault" \
		jq -es 'map(select(.type == "node" and .node == "n1" and .event == "started" and .t_ns > 3e9)) | length > 0' "$tmp/etcd/events.jsonl"
else
	skip "etcd stops" "etcd is not installed"
fi
finish

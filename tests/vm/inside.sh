#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
#
# inside.sh: tests a partition on the running kernel with each supported attach mode. It blocks traffic, heals, and
# leaves nothing behind, even after SIGKILL. faults.sh tests the other faults, and matrix.sh runs both on each kernel.
. "$(dirname "$0")/lib.sh"
private_host "$@"
need_meter
make_veth_pair || { fail "two namespaces and a veth pair"; finish; }

# blocks_and_heals NAME OPTION...: checks that the fault blocks traffic and heals.
blocks_and_heals()
{
	local name=$1

	shift
	if ! set_chaos "$@" --attach "$mode"; then
		fail "$mode: $name blocks IPv4" "$(cat "$work/out")"
		return
	fi
	check "$mode: $name blocks IPv4" wait_until 10 silent a 192.0.2.2
	check "$mode: $name blocks IPv6" silent a 2001:db8::2
	end_chaos
	check "$mode: then traffic passes" wait_until 10 can_ping a 192.0.2.2
	check "$mode: and IPv6" wait_until 10 can_ping a 2001:db8::2
}

# killed FAULT [VALUE] [OPTION...]: kills the run, and checks that `chaos clear` cleans up.
killed()
{
	local mode="$mode: $1"

	set_chaos "$@" --attach "${mode%%:*}" || { fail "$mode: SIGKILL" "$(cat "$work/out")"; return; }
	kill -KILL "$fault_pid"
	ended 10 2>/dev/null
	check "$mode: chaos clear after SIGKILL" "$CHAOS" clear
	check "$mode: then traffic passes" wait_until 10 can_ping a 192.0.2.2
	clean "$mode: and nothing is left"
}

traces >"$work/before"
check "the programs load" can bpf
diag "$features"
check "clsact" can clsact
modes=(clsact)
if can tcx; then
	modes=(tcx clsact)
else
	skip "tcx" "$(uname -r) has none"
fi
for mode in "${modes[@]}"; do
	blocks_and_heals "a partition" partition
done

clean "nothing is left"
for mode in "${modes[@]}"; do
	killed partition
done
# Also from b to itself, over lo.
killed delay 100ms --from netns:b

# An agent that is replaced leaves its delays pinned. That needs Linux 6.4, which every kernel with tcx is.
pinned_delay()
{
	local rtt

	cat >"$work/delay.yaml" <<-END
		apiVersion: netchaos.dev/v1alpha1
		kind: Experiment
		metadata: {name: pinned}
		spec:
		  duration: 600s
		  endpoints: {a: {netns: a}, b: {netns: b}}
		  faults: [{name: slow, at: 0s, for: 590s, from: a, to: b, delay: 200ms}]
	END
	start "$CHAOS" run --out "$work/pinned" --no-report --pins /sys/fs/bpf/run "$work/delay.yaml"
	check "a delay with pins starts" wait_until 60 grep -qs '"event":"armed"' "$work/pinned/events.jsonl"
	kill -KILL "$pid"
	ended 10 2>/dev/null
	rtt=$(ip netns exec a ping -n -c 3 -i 0.3 -W 5 192.0.2.2 | sed -nE 's/.* = ([0-9]+)[.0-9]*\/.*/\1/p')
	check "it stays active after SIGKILL (${rtt:-no reply} ms)" test "${rtt:-0}" -ge 200
	rm -r /sys/fs/bpf/run
	"$CHAOS" clear >/dev/null
	clean "without its pins, nothing is left"
}
if ! can tcx; then
	skip "a pinned delay with tcx" "$(uname -r) has none"
elif ! can fq; then
	skip "a pinned delay" "no fq qdisc"
else
	pinned_delay
fi
finish

#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
#
# pid_namespace.sh: in its own PID namespace, chaos receives the process events that other programs have subscribed to,
# but no reply to its own subscription. It does not wait for that reply, however many events arrive.
. "$(dirname "$0")/../lib/tap.sh"
need_root

ns=chpn$$ bg=() out=$(mktemp)
trap 'kill_own KILL "${bg[@]}"; ip netns del "$ns"; rm "$out"' EXIT
ip netns add "$ns"
partition=("$CHAOS" inject partition --from "netns:$ns" --to cidr:192.0.2.9/32 --for)
"${partition[@]}" 10m >"$out" 2>&1 &
bg+=($!)
check "another run has subscribed to process events" wait_until 60 grep -q armed "$out"
for _ in 1 2 3; do
	while :; do
		/bin/true
	done &
	bg+=($!)
done
like "a fault starts and ends" cleared "$(timeout 120 unshare --pid --fork --mount-proc "${partition[@]}" 100ms 2>&1)"
finish

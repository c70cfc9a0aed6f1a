#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# A delay matrix: delays between two endpoints, and among the members of one endpoint.
# shellcheck source=../lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
need_root

names=(xa$$ xb$$ xc$$) hub=xh$$ tmp=$(mktemp -d) run=''
cleanup()
{
	[ -z "$run" ] || { kill -INT "$run" && wait "$run"; } 2>/dev/null
	for ns in "${names[@]}" "$hub"; do
		ip netns del "$ns" 2>/dev/null
	done
	rm -rf "$tmp"
}
trap cleanup EXIT

add_netns "${names[@]}" "$hub" || { fail "four namespaces"; finish; }
ip -n "$hub" link add name br0 type bridge || skip_all "this kernel has no bridges"
ip -n "$hub" link set dev br0 up
for i in 0 1 2; do
	ip link add eth0 netns "${names[i]}" type veth peer name "p$i" netns "$hub"
	ip -n "$hub" link set dev "p$i" master br0 up
	ip -n "${names[i]}" link set dev lo up
	ip -n "${names[i]}" link set dev eth0 up
	ip -n "${names[i]}" addr add "192.0.2.$((i + 1))/24" dev eth0
done

# rtt ADDRESS: prints the minimum RTT from the first namespace, in whole milliseconds.
rtt()
{
	ip netns exec "${names[0]}" ping -n -q -c 3 -i 0.05 -W 30 "$1" | sed -nE 's|^rtt [^=]*= ([0-9]+).*|\1|p'
}
check "they reach each other" wait_until 60 ip netns exec "${names[0]}" ping -q -c 1 -W 1 192.0.2.3

cat >"$tmp/wan.yaml" <<EOT
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 10m
  endpoints: {eu: [{netns: ${names[0]}}, {netns: ${names[1]}}], us: {netns: ${names[2]}}}
  faults:
  - {name: wan, at: 0s, delay: {matrix: {eu: {eu: 100ms, us: 300ms}}}}
EOT
"$CHAOS" run "$tmp/wan.yaml" --out "$tmp/run" >"$tmp/log" 2>&1 &
run=$!
check "the faults are active" wait_until 60 grep -q "wan-eu-us: armed" "$tmp/log"
far=$(rtt 192.0.2.3)
# A stall of the host can make all pings late.
for attempt in 1 2; do
	near=$(rtt 192.0.2.2) own=$(rtt 127.0.0.1)
	[ "${near:-0}" -ge 600 ] || [ "${own:-0}" -ge 100 ] || break
	[ $attempt = 2 ] || flaky "the pings took $near ms within the endpoint, and $own ms to itself"
done
check "within the endpoint: 100 ms each way ($near)" test "${near:-0}" -ge 200 -a "${near:-0}" -lt 600
check "to the other endpoint: 300 ms each way ($far)" test "${far:-0}" -ge 600
check "to itself: none (${own:-?})" test "${own:-999}" -lt 100
finish

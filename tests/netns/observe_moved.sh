#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# A server returns at a new address, as a restarted container does. Requests that wait for the old one do not hold up the clients.
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pair.sh
. "$(dirname "$0")/tools/pair.sh"
command -v redis-server >/dev/null || skip_all "needs redis-server"

start_server()
{
	ip netns exec "$B" redis-server --protected-mode no --save '' --dir "$tmp" >/dev/null 2>&1 &
	bg+=($!)
	wait_until 60 ip netns exec "$B" redis-cli ping
}

# seen FILTER: succeeds if any event so far matches.
seen()
{
	jq -Rc "fromjson? | select($1)" "$tmp/run/events.jsonl" | grep -q .
}

# Packets to the old address must vanish without an error, also while no device leads to the server.
ip -n "$A" link add sink up type veth peer name sink-peer
ip -n "$A" link set sink-peer up
ip -n "$A" link set sink arp off
ip -n "$A" addr add 192.0.2.1/32 dev lo
ip -n "$A" route add default dev sink

start_server
cat >"$tmp/x.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 280s
  endpoints: {app: netns:$A, db: netns:$B}
  observe: {workloads: [{name: w, system: redis, check: register, endpoints: [app], target: db, rate: 10/s, timeout: 200s}]}
END
"$CHAOS" run "$tmp/x.yaml" --out "$tmp/run" >"$tmp/out" 2>&1 &
fault=$!
check "the clients are served" wait_until 60 seen '.type == "op" and .outcome == "ok"'

# Some requests have been acknowledged and get no response, and later ones cannot even connect.
kill -STOP "${bg[0]}"
wait_until 60 sh -c "ip netns exec $B ss -Htn state established | grep -qv '^0 '"
ip -n "$A" link del eth0
check "and then wait" wait_until 60 sh -c "ip netns exec $A ss -Htn state syn-sent | grep -q ."
{ kill -KILL "${bg[0]}" && wait "${bg[0]}"; } 2>/dev/null
ip netns del "$B"
ip netns add "$B"
ip -n "$B" link set lo up
ip link add eth0 netns "$A" up type veth peer name eth0 netns "$B"
ip -n "$A" addr add 198.51.100.1/24 dev eth0
ip -n "$B" addr add 198.51.100.2/24 dev eth0
ip -n "$B" link set eth0 up
start_server
check "they reach the new address before their timeout" \
	wait_until 60 sh -c "ip netns exec $B ss -Htn state established dst 198.51.100.1 | grep -q ." || diag "$(cat "$tmp/out")"
heal
finish

#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
#
# observe_many.sh: an endpoint with two instances (network namespaces), each with a probe and a client. One instance
# disappears and returns with the same name, in a new namespace and at a new address; its probe and client follow it.
# shellcheck source=../lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
need_root
for program in redis-server jq; do
	command -v "$program" >/dev/null || skip_all "$program is not installed"
done

a=oma$$ b=omb$$ tmp=$(mktemp -d) servers=() run=''

cleanup()
{
	kill_own KILL "$run" "${servers[@]}"
	ip netns del "$a" 2>/dev/null
	ip netns del "$b" 2>/dev/null
	rm -rf "$tmp"
}
trap cleanup EXIT

# server NAMESPACE ADDRESS: creates a namespace with one address and a server, whose pid is in $server.
server()
{
	ip netns add "$1"
	ip -n "$1" link set lo up
	ip -n "$1" link add eth0 type veth peer name eth1
	ip -n "$1" addr add "$2/24" dev eth0
	ip -n "$1" link set eth0 up
	ip netns exec "$1" redis-server --bind "$2" --port 6379 --protected-mode no --save '' --dir "$tmp" >/dev/null 2>&1 &
	server=$!
	servers+=("$server")
	wait_until 60 ip netns exec "$1" redis-cli -h "$2" ping
}

events=$tmp/run/events.jsonl

# seen JQ: succeeds if any event so far matches. The last line may be incomplete.
seen()
{
	head -c -1 "$events" | jq -Rce "fromjson? | select($1)" | head -1 | grep -q .
}
t_of()
{
	jq -Rr "fromjson? | select($1) | .t_ns" "$events" | tail -1
}

server "$a" 10.201.0.1
server "$b" 10.201.0.2

cat >"$tmp/x.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: many}
spec:
  seed: 1
  duration: 230s
  endpoints: {db: [{netns: $a}, {netns: $b}]}
  faults: [{name: cut, at: 220s, for: 1s, partition: {isolate: db}}]
  observe:
    roles: [{resource: redis, system: redis, endpoints: [db], port: 6379, every: 50ms}]
    workloads:
      - {name: set, system: redis, check: set, endpoints: [db], clients: 2, rate: 50/s, timeout: 300ms}
END
"$CHAOS" run --out "$tmp/run" "$tmp/x.yaml" >"$tmp/out" 2>&1 &
run=$!

check "the first has a probe of its own" wait_until 60 seen ".type == \"role\" and .node == \"db/$a\" and .claim"
check "so has the second" wait_until 60 seen ".type == \"role\" and .node == \"db/$b\" and .claim"
check "and a client" wait_until 60 seen ".type == \"op\" and .node == \"db/$b\" and .outcome == \"ok\""

# Probes have real-time priority so that they run on a busy host; clients do not.
if chrt -r 1 true 2>/dev/null; then
	is "only the two probes have real-time priority" 2 "$(ps -L -o cls= --ppid "$run" | awk '/RR/ { n++ } END { print n + 0 }')"
else
	skip "real-time priority" "it is not allowed here"
fi

# --- an instance leaves ---
kill -9 "$server"
ip netns del "$b"
check "its departure is recorded" wait_until 60 seen ".type == \"place\" and .place == \"db/$b\" and .event == \"left\""
left=$(t_of '.type == "place" and .event == "left"')
# The other instance's probe serves as the clock.
is_silent()
{
	jq -Rne "[inputs | fromjson? | select(.type == \"role\" or .type == \"op\")] | group_by(.node) |
		map(map(.send_ns // .invoke_ns // 0) | max) | .[0] > ([.[1], $left] | max) + 1.5e9" "$events"
}
check "the other instance continues, and nothing is sent to the departed one" wait_until 60 is_silent

# --- and returns ---
server "$b" 10.201.0.3
check "its return is recorded" wait_until 60 seen ".type == \"place\" and .place == \"db/$b\" and .event == \"joined\""
joined=$(t_of '.type == "place" and .event == "joined"')
check "with its new address" wait_until 60 seen '.type == "place" and .event == "joined" and .ip == "10.201.0.3"'
check "its probe is back" wait_until 60 seen ".type == \"role\" and .node == \"db/$b\" and .claim and .send_ns > $joined"
check "and its client" wait_until 60 seen ".type == \"op\" and .node == \"db/$b\" and .outcome == \"ok\" and (.invoke_ns // 0) > $joined"
diag "the first sample came $((($(jq -Rr "fromjson? | select(.type == \"role\" and .node == \"db/$b\" and .send_ns > $joined) |
	.send_ns" "$events" | head -1) - joined) / 1000000)) ms after it joined"
check "requests due meanwhile are recorded as not sent" wait_until 60 seen ".type == \"op\" and .invoke_ns == null and
	(.error | test(\"was gone\"))"

kill -INT "$run"
wait "$run"
is "the run ends on SIGINT" 130 $?
run=''

# --- the report ---
check "the record has the time for which probes were stalled" jq -Rne '[inputs | fromjson? | select(.type == "end")][0].recorder.held_up_ns >= 0' "$events"
is "both are instances of the endpoint" "db/$a db/$b" "$(jq -Rr 'fromjson? | select(.type == "run") | .places | map(.place) | sort |
	join(" ")' "$events")"
"$CHAOS" report "$tmp/run" >"$tmp/out" 2>&1
like "the record can be rendered" "both claimed redis" "$(tr -s '\n ' ' ' <"$tmp/out")"
is "claims of two nodes" "db/$a db/$b" "$(jq -r '[.split_brain.resources[0].claims[].node] | unique | join(" ")' "$tmp/run/summary.json")"
gone=$(jq -Rr 'fromjson? | select(.type == "place") | .t_ns' "$events" | head -2 | paste -sd' ' | awk '{print ($2 - $1) / 1e9}')
is "it could not claim while it was gone" true "$(jq "(.duration_s - .split_brain.resources[0].may_overlap_s) > $gone - 0.2" "$tmp/run/summary.json")"
is "operation numbers are unique" 0 "$(jq -Rr 'fromjson? | select(.type == "op" and .attempt == null) | .intent' "$events" |
	sort | uniq -d | wc -l)"

finish

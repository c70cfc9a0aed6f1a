#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# servers.crashed counts the processes that endpoints select, without a lab, and also without the proc connector, which
# exists only in the initial network namespace.
. "$(dirname "$0")/../lib/tap.sh"
command -v jq >/dev/null || skip_all "jq is not installed"
. "$(dirname "$0")/tools/pair.sh"

ip netns exec "$B" sleep 1000 &
server=$!
bg+=("$server")
wait_until 30 grep -qx sleep "/proc/$server/comm"

cat >"$tmp/e.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: exits}
spec:
  duration: 100ms
  endpoints: {b: {netns: $B}}
  expect: [servers.crashed == 0]
END
ip netns exec "$A" "$CHAOS" run "$tmp/e.yaml" -o "$tmp/alive" >"$tmp/out" 2>&1
is "a server that stays up has not crashed" '0 0' "$? $(jq .servers.crashed "$tmp/alive/summary.json")" || diag "$(cat "$tmp/out")"

sed -i s/100ms/100s/ "$tmp/e.yaml"
ip netns exec "$A" "$CHAOS" run "$tmp/e.yaml" -o "$tmp/dead" >"$tmp/out" 2>&1 &
fault=$!
wait_until 30 test -s "$tmp/dead/events.jsonl"
# The server is reaped while chaos is stopped, so that no load can make chaos see a zombie.
kill -STOP "$fault"
{ kill -KILL "$server" && wait "$server"; } 2>/dev/null
kill -CONT "$fault"
wait_until 30 grep -q server_exit "$tmp/dead/events.jsonl"
heal
# An older kernel does not keep the status, so the count is unknown.
expected=$(printf '6.15\n%s\n' "$(uname -r)" | sort -CV && echo 1 || echo null)
is "one that is killed has" "$expected" "$(jq .servers.crashed "$tmp/dead/summary.json")" || diag "$(cat "$tmp/out")"

# A parent that is stopped reaps its child late, like the init process of some containers.
# shellcheck disable=SC2016
sh -c 'ip netns exec "$1" sleep 1000 & echo $! >"$0"; wait' "$tmp/child" "$B" 2>/dev/null &
parent=$!
bg+=("$parent")
wait_until 30 test -s "$tmp/child"
child=$(cat "$tmp/child")
bg+=("$child")
wait_until 30 grep -qx sleep "/proc/$child/comm"
ip netns exec "$A" "$CHAOS" run "$tmp/e.yaml" -o "$tmp/zombie" >"$tmp/out" 2>&1 &
fault=$!
wait_until 30 test -s "$tmp/zombie/events.jsonl"
kill -STOP "$parent"
kill -KILL "$child"
# Nothing is to happen in this time, in which chaos polls at least twice unless the host is busy.
sleep 2.5
kill -CONT "$parent"
wait_until 30 grep -q server_exit "$tmp/zombie/events.jsonl"
heal
is "also if it is reaped late" "$expected" "$(jq .servers.crashed "$tmp/zombie/summary.json")" || diag "$(cat "$tmp/out")"

# restart: starts the same program again, as a supervisor would.
restart()
{
	ip netns exec "$B" sleep 1000 &
	server=$!
	bg+=("$server")
	wait_until 30 grep -qx sleep "/proc/$server/comm"
}
restart
ip netns exec "$A" "$CHAOS" run "$tmp/e.yaml" -o "$tmp/twice" >"$tmp/out" 2>&1 &
fault=$!
# shellcheck disable=SC2016,SC2034 # expanded by eval
for n in 1 2; do
	# chaos has a pidfd for each server that it watches.
	wait_until 30 eval 'grep -qsx "Pid:.$server" /proc/$fault/fdinfo/*'
	{ kill -KILL "$server" && wait "$server"; } 2>/dev/null
	wait_until 30 eval '[ "$(grep -c server_exit "$tmp/twice/events.jsonl")" = $n ]'
	restart
done
heal
is "a server is watched again after a restart" 2 "$(jq '.servers.exits | length' "$tmp/twice/summary.json")" || diag "$(cat "$tmp/out")"
serve "$B" 7000
wait_until 30 echoes "$A" 192.0.2.2 7000
ip netns exec "$A" "$CHAOS" run "$tmp/e.yaml" -o "$tmp/client" >"$tmp/out" 2>&1 &
fault=$!
wait_until 30 test -s "$tmp/client/events.jsonl"
{ kill -KILL "$server" && wait "$server"; } 2>/dev/null
wait_until 30 grep -q server_exit "$tmp/client/events.jsonl"
heal
is "beside a program that listens, one that does not may be a client" "null true" \
	"$(jq .servers.crashed "$tmp/client/summary.json") $(jq 'select(.type == "server_exit") | .may_be_client' "$tmp/client/events.jsonl")" ||
	diag "$(cat "$tmp/out")"
finish
